package io.panal.images.debian;

import java.util.List;
import java.util.stream.Stream;

/// The public image that a recipe substitutes for.
///
/// Debian's packages bring programs that the public image lacks, such as `ip` with nginx. A health check that uses
/// such a program would work only until a registry responds, so a built image keeps only the programs named here.
///
/// @param source the repository and path of the public image's Dockerfile
/// @param programs the names of programs that the public image has, where a final `*` stands for any rest; the
///     list need not be complete
record Original(String source, List<String> programs) {
    /// The programs that the images of Debian 12 and 13, also the slim ones, and of Ubuntu have in common. They
    /// belong to the packages in `rootfs.manifest` of debuerreotype/docker-debian-artifacts.
    private static final String DISTRIBUTION_PROGRAMS = """
            [ arch awk b2sum base32 base64 basename basenc bash cat chgrp chmod chown chroot chrt cksum cmp comm cp
            csplit cut dash date dd df diff dir dircolors dirname dmesg dnsdomainname du echo egrep env expand expr
            factor fallocate false fgrep find findmnt flock fmt fold getconf getent getopt grep groupadd groupmod groups
            gunzip gzip head hostid hostname iconv id install ionice join ldconfig ldconfig.real ldd link ln locale
            localedef logname ls lscpu mawk md5sum mkdir mkfifo mknod mktemp more mountpoint mv namei nice nl nohup
            nproc nsenter numfmt od paste pathchk perl pidof pr printenv printf prlimit pwd readlink realpath rev rm
            rmdir run-parts runuser sed seq setpriv setsid sh sha1sum sha224sum sha256sum sha384sum sha512sum shred
            shuf sleep sort split stat stdbuf stty su sum sync tac tail tar taskset tee test timeout touch tr true
            truncate tsort tty uname unexpand uniq unlink unshare useradd usermod users wc whereis which who whoami
            xargs yes zcat
            """;

    /// The programs of procps, which Ubuntu's images have, and on which Debian's apache2 depends.
    private static final String PROCPS_PROGRAMS = "free kill pgrep pkill pmap ps sysctl top uptime vmstat watch";

    /// Docker Hub's `debian`.
    static final Original DEBIAN = of("debuerreotype/docker-debian-artifacts bookworm/slim", DISTRIBUTION_PROGRAMS);

    /// Docker Hub's `busybox`, which has each applet of Debian's busybox but the two that the recipe removes.
    static final Original BUSYBOX = of("docker-library/busybox latest/glibc/Dockerfile.builder", "*");

    /// Docker Hub's `nginx`.
    static final Original NGINX =
            of("nginx/docker-nginx mainline/debian/Dockerfile", DISTRIBUTION_PROGRAMS, "curl envsubst nginx openssl");

    /// Docker Hub's `registry`. It is based on Alpine, which has no bash, and the applets in
    /// `main/busybox/busyboxconfig` of alpinelinux/aports.
    static final Original REGISTRY = of("distribution/distribution-library-image Dockerfile", """
            [ ash awk base64 basename busybox cat chgrp chmod chown cmp cp cut date dd df diff dirname du echo egrep
            env expr false fgrep find free grep head hostname id ip kill less ln ls md5sum mkdir mktemp mv nc netstat
            nslookup pidof ping printf ps pwd readlink realpath registry rm rmdir sed seq sh sha256sum sleep sort stat
            sync tail tar tee test timeout top touch tr true uname uniq vi wc wget which whoami xargs
            """);

    /// Docker Hub's `postgres`.
    static final Original POSTGRES =
            of("docker-library/postgres Dockerfile-debian.template", DISTRIBUTION_PROGRAMS, """
            clusterdb createdb createuser docker-entrypoint.sh dropdb dropuser locale-gen openssl pg_* pgbench psql
            reindexdb unxz unzstd vacuumdb vacuumlo xz xzcat zstd zstdcat
            """);

    /// Docker Hub's `eclipse-temurin`, which has no curl since Java 22, and no wget since Java 25.
    static final Original TEMURIN =
            of("adoptium/containers docker_templates/ubuntu.Dockerfile.j2", DISTRIBUTION_PROGRAMS, "openssl");

    /// Docker Hub's `redis`.
    static final Original REDIS =
            of("redis/docker-library-redis Dockerfile.template", DISTRIBUTION_PROGRAMS, "docker-entrypoint.sh redis-*");

    /// Docker Hub's `mariadb` since version 11, with the dependencies in `debian/control` of MariaDB/server.
    static final Original MARIADB =
            of("MariaDB/mariadb-docker Dockerfile.template", DISTRIBUTION_PROGRAMS, PROCPS_PROGRAMS, """
                    docker-entrypoint.sh fuser galera_* gawk innochecksum ip killall lsof mariadb mariadb-* mariadbd
                    mariadbd-* my_print_defaults resolveip rsync socat ss wsrep_sst_*
                    """);

    /// Docker Hub's `mariadb:10`, whose programs also have MySQL's names.
    static final Original MARIADB_10 = of(MARIADB.source, String.join(" ", MARIADB.programs), "mysql*");

    /// Docker Hub's `wordpress`, which is based on `php:apache` of docker-library/php, and has no database client.
    static final Original WORDPRESS =
            of("docker-library/wordpress Dockerfile.template", DISTRIBUTION_PROGRAMS, PROCPS_PROGRAMS, """
                    a2dis* a2en* ab apache2 apache2-foreground apache2ctl apachectl docker-ensure-installed.sh
                    docker-entrypoint.sh htpasswd openssl php
                    """);

    /// The images of the Patroni example, whose Dockerfile installs the same packages as the recipes.
    static final Original PATRONI = of("examples/apps/patroni/Dockerfile", "*");

    /// Stands for no public image, and keeps all programs.
    static final Original NONE = of("", "*");

    Original {
        programs = List.copyOf(programs);
    }

    /// Creates an original from lists of programs that are separated by white space.
    private static Original of(String source, String... programs) {
        return new Original(
                source,
                Stream.of(programs)
                        .flatMap(words -> Stream.of(words.strip().split("\\s+")))
                        .toList());
    }

    /// Returns whether the public image has a program of this name.
    boolean hasProgram(String name) {
        return programs.stream()
                .anyMatch(program ->
                        program.endsWith("*") ? name.startsWith(program.replace("*", "")) : program.equals(name));
    }
}
