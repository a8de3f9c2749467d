package io.panal.images.debian;

import io.panal.images.debian.Recipe.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Defines the recipes of the images that Panal can build from Debian's packages.
final class Recipes {
    /// The default `PATH` environment variable of the built images.
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// The packages that provide a shell, basic tools, and the users and libraries that all Debian packages need.
    static final List<String> BASE_PACKAGES = List.of(
            "base-files",
            "base-passwd",
            "bash",
            "dash",
            "coreutils",
            "findutils",
            "sed",
            "grep",
            "hostname",
            "libc-bin");

    /// The packages that are omitted from images, because only dpkg and maintainer scripts need these packages.
    static final List<String> INSTALL_ONLY_PACKAGES = List.of("dpkg", "debconf", "libdebconfclient0");

    /// The steps that replace the maintainer scripts of the base packages.
    static final List<PackageStep> BASE_STEPS = List.of(
            new PackageStep.Copy("usr/share/base-passwd/passwd.master", "etc/passwd"),
            new PackageStep.Copy("usr/share/base-passwd/group.master", "etc/group"),
            new PackageStep.Copy("usr/share/libc-bin/nsswitch.conf", "etc/nsswitch.conf"),
            new PackageStep.Copy("usr/share/base-files/nsswitch.conf", "etc/nsswitch.conf"),
            new PackageStep.Copy("usr/share/base-files/profile", "etc/profile"),
            new PackageStep.Copy("usr/share/base-files/dot.profile", "root/.profile"),
            new PackageStep.Copy("usr/share/base-files/dot.bashrc", "root/.bashrc"),
            new PackageStep.Link("var/run", "/run"),
            new PackageStep.Link("var/lock", "/run/lock"),
            new PackageStep.Link("usr/bin/awk", "mawk"),
            new PackageStep.Link("usr/bin/which", "which.debianutils"),
            new PackageStep.Directory("run/lock", "trwxrwxrwx"),
            new PackageStep.Directory("tmp", "trwxrwxrwx"),
            new PackageStep.Directory("var/tmp", "trwxrwxrwx"),
            new PackageStep.Directory("mnt", "rwxr-xr-x"),
            new PackageStep.Directory("srv", "rwxr-xr-x"),
            new PackageStep.Directory("opt", "rwxr-xr-x"),
            new PackageStep.Directory("media", "rwxr-xr-x"));

    private Recipes() {}

    /// Returns the recipe that substitutes for an image of Docker Hub, if any.
    ///
    /// @param path the repository's path, such as `library/nginx`
    /// @param tag the image's tag, which selects among public images that differ in more than the version
    /// @throws IOException if the image needs a JDK, and this host has none
    static Optional<Recipe> find(String path, String tag) throws IOException {
        return switch (path) {
            case "library/nginx" -> Optional.of(nginx());
            case "library/busybox" -> Optional.of(busybox());
            case "library/debian" -> Optional.of(debian());
            case "library/registry" -> Optional.of(registry(tag.startsWith("2")));
            case "library/postgres" -> Optional.of(postgres(tag.matches("1[0-7]\\b.*")));
            case "library/eclipse-temurin" -> Optional.of(java(HostJdk.find(), !tag.contains("jre")));
            case "library/redis" -> Optional.of(ApplicationRecipes.redis());
            case "library/mariadb" -> Optional.of(ApplicationRecipes.mariadb(tag.startsWith("10")));
            case "library/wordpress" -> Optional.of(ApplicationRecipes.wordpress());
            case "library/etcd" -> Optional.of(ApplicationRecipes.etcd());
            case "library/patroni" -> Optional.of(ApplicationRecipes.patroni());
            default -> Optional.empty();
        };
    }

    /// Returns the recipe of a Debian image with a shell and basic tools. The image lacks apt: if no registry is
    /// reachable, a package server probably is not either.
    private static Recipe debian() {
        Run run = Run.of(List.of("bash"), Map.of("PATH", PATH));
        return new Recipe("debian", Original.DEBIAN, "base-files", BASE_PACKAGES, BASE_STEPS, run);
    }

    /// Returns the recipe of a Debian system that can host Panal's local machines. The trusted CAs are Debian's,
    /// never the CAs of the building host.
    ///
    /// @param packages the packages to add, which must include ca-certificates, iptables, less, nano and vim-tiny
    static Recipe system(List<String> packages) {
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Join("usr/share/ca-certificates/mozilla", "etc/ssl/certs/ca-certificates.crt"),
                new PackageStep.Link("usr/lib/ssl/cert.pem", "/etc/ssl/certs/ca-certificates.crt"),
                new PackageStep.Link("usr/bin/editor", "nano"),
                new PackageStep.Link("usr/bin/pager", "less"),
                new PackageStep.Link("usr/bin/vi", "vim.tiny")));
        for (String name : List.of("iptables", "ip6tables")) {
            for (String action : List.of("", "-save", "-restore")) {
                steps.add(new PackageStep.Link("usr/sbin/" + name + action, "xtables-nft-multi"));
            }
        }
        // Git needs Perl only for rare commands.
        steps.add(new PackageStep.Remove("usr/{share/perl,share/perl5,lib/*/perl,lib/*/libperl*}"));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.addAll(packages);
        Run run = Run.of(List.of("bash"), Map.of("PATH", PATH));
        return new Recipe("system", Original.NONE, "base-files", others, steps, run);
    }

    /// Returns the recipe that substitutes for `registry`, with busybox as in Alpine.
    ///
    /// @param isVersion2 whether to read the configuration where version 2 does, instead of version 3
    private static Recipe registry(boolean isVersion2) {
        String configuration = """
                version: 0.1
                log:
                  fields:
                    service: registry
                storage:
                  filesystem:
                    rootdirectory: /var/lib/registry
                http:
                  addr: :5000
                  headers:
                    X-Content-Type-Options: [nosniff]
                health:
                  storagedriver:
                    enabled: true
                    interval: 10s
                    threshold: 3
                """;
        List<PackageStep> steps = List.of(
                new PackageStep.Move("usr/bin/docker-registry", "usr/bin/registry"),
                new PackageStep.Applets(false),
                new PackageStep.Script("entrypoint.sh", "registry.sh"),
                new PackageStep.Text("etc/passwd", "root:x:0:0:root:/root:/bin/sh\n"),
                new PackageStep.Text("etc/group", "root:x:0:\n"),
                new PackageStep.Directory("tmp", "trwxrwxrwx"),
                new PackageStep.Join("usr/share/ca-certificates/mozilla", "etc/ssl/certs/ca-certificates.crt"),
                new PackageStep.Text("etc/docker/registry/config.yml", configuration),
                new PackageStep.Text("etc/distribution/config.yml", configuration));
        Run run = new Run(
                List.of("/entrypoint.sh"),
                List.of(isVersion2 ? "/etc/docker/registry/config.yml" : "/etc/distribution/config.yml"),
                Map.of("PATH", PATH),
                List.of("5000/tcp"),
                List.of("/var/lib/registry"),
                "",
                "");
        List<String> others = List.of("busybox-static", "ca-certificates");
        return new Recipe("registry", Original.REGISTRY, "docker-registry", others, steps, run);
    }

    /// Returns the recipe that substitutes for `postgres`.
    ///
    /// @param isBefore18 whether the data is in `/var/lib/postgresql/data`, as in the public images up to version
    ///     17. Later ones, and so `latest`, have a directory for each version in the volume `/var/lib/postgresql`
    private static Recipe postgres(boolean isBefore18) {
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "postgres:x:999:999::/var/lib/postgresql:/bin/bash"),
                new PackageStep.Line("etc/group", "postgres:x:999:"),
                new PackageStep.Directory("docker-entrypoint-initdb.d", "rwxr-xr-x"),
                new PackageStep.Directory("var/lib/postgresql", "trwxrwxrwx"),
                new PackageStep.Owner("var/lib/postgresql", 999),
                new PackageStep.Directory("var/lib/postgresql/data", "trwxrwxrwx"),
                new PackageStep.Owner("var/lib/postgresql/data", 999),
                new PackageStep.Directory("run/postgresql", "trwxrwxrwx"),
                // The JIT compiler for queries is almost half of the image, which every node unpacks. Without the
                // compiler, PostgreSQL interprets queries.
                new PackageStep.Remove("usr/lib/postgresql/*/lib/{llvmjit*,bitcode}"),
                new PackageStep.Remove("usr/lib/*/{libLLVM*,libz3*}"),
                new PackageStep.Script("usr/local/bin/docker-entrypoint.sh", "postgres.sh")));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.addAll(List.of("postgresql-client", "util-linux", "gzip", "xz-utils", "zstd", "libc-l10n"));
        Map<String, String> environment = new HashMap<>();
        environment.put("PATH", PATH + ":/usr/lib/postgresql/%2$s/bin");
        // The public image has en_US, which only a program of the image could compile.
        environment.put("LANG", "C.UTF-8");
        environment.put("PG_MAJOR", "%2$s");
        environment.put("PG_VERSION", "%s");
        environment.put("PGDATA", isBefore18 ? "/var/lib/postgresql/data" : "/var/lib/postgresql/%2$s/docker");
        Run run = new Run(
                List.of("docker-entrypoint.sh"),
                List.of("postgres"),
                environment,
                List.of("5432/tcp"),
                List.of(isBefore18 ? "/var/lib/postgresql/data" : "/var/lib/postgresql"),
                "SIGINT",
                "");
        return new Recipe("postgres", Original.POSTGRES, "postgresql", others, steps, run);
    }

    /// Returns the recipe that substitutes for `eclipse-temurin` with a JDK of this host.
    ///
    /// @param isWhole whether to include the whole JDK instead of a JRE
    private static Recipe java(HostJdk jdk, boolean isWhole) {
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.add(new PackageStep.Java("opt/java/openjdk", jdk, isWhole));
        steps.add(new PackageStep.Script("__cacert_entrypoint.sh", "temurin.sh"));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        // Debian's JDK uses the system's libraries.
        others.addAll(List.of("ca-certificates", "zlib1g", "libstdc++6"));
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_HOME", "/opt/java/openjdk");
        environment.put("PATH", "/opt/java/openjdk/bin:" + PATH);
        environment.put("LANG", "C.UTF-8");
        environment.put("JAVA_VERSION", "jdk-%s");
        List<String> command = isWhole ? List.of("jshell") : List.of();
        Run run = new Run(List.of("/__cacert_entrypoint.sh"), command, environment, List.of(), List.of(), "", "");
        String name = isWhole ? "eclipse-temurin" : "eclipse-temurin-jre";
        return new Recipe(
                name, Original.TEMURIN, "base-files", others, INSTALL_ONLY_PACKAGES, steps, run, jdk.version());
    }

    /// Returns the recipe of Debian's nginx with the welcome page.
    ///
    /// The user, the logs and the directories match the public image, which lacks Debian's further configuration
    /// files.
    static Recipe nginx() {
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.addAll(List.of("curl", "gettext-base"));
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "nginx:x:101:101:nginx user:/nonexistent:/bin/false"),
                new PackageStep.Line("etc/group", "nginx:x:101:"),
                new PackageStep.Remove("etc/nginx/{sites-*,modules-*,snippets,proxy_params,fastcgi.conf,koi-*,win-*}"),
                new PackageStep.Remove("var/{www,lib/nginx}"),
                new PackageStep.Text("etc/nginx/nginx.conf", """
                        user nginx;
                        worker_processes auto;
                        error_log /var/log/nginx/error.log;
                        pid /run/nginx.pid;

                        events {
                            worker_connections 1024;
                        }

                        http {
                            include /etc/nginx/mime.types;
                            default_type application/octet-stream;
                            types_hash_max_size 2048;
                            access_log /var/log/nginx/access.log;
                            sendfile on;
                            include /etc/nginx/conf.d/*.conf;
                        }
                        """),
                new PackageStep.Text("etc/nginx/conf.d/default.conf", """
                        server {
                            listen 80;
                            listen [::]:80;
                            server_name localhost;

                            location / {
                                root /usr/share/nginx/html;
                                index index.html index.htm;
                            }
                        }
                        """),
                new PackageStep.Directory("var/cache/nginx", "rwxr-xr-x"),
                new PackageStep.Link("var/lib/nginx", "/var/cache/nginx"),
                new PackageStep.Directory("var/log/nginx", "rwxr-xr-x"),
                new PackageStep.Link("var/log/nginx/access.log", "/dev/stdout"),
                new PackageStep.Link("var/log/nginx/error.log", "/dev/stderr"),
                new PackageStep.Directory("docker-entrypoint.d", "rwxr-xr-x"),
                new PackageStep.Script("docker-entrypoint.sh", "nginx.sh")));
        Run run = new Run(
                List.of("/docker-entrypoint.sh"),
                List.of("nginx", "-g", "daemon off;"),
                Map.of("PATH", PATH, "NGINX_VERSION", "%s"),
                List.of("80/tcp"),
                List.of(),
                "SIGQUIT",
                "");
        return new Recipe("nginx", Original.NGINX, "nginx", others, steps, run);
    }

    /// Returns the recipe of an image with the static busybox executable and a symlink for each applet. As in the
    /// public image, they are all in `/bin`, and `/usr/bin` has only `env`.
    static Recipe busybox() {
        List<PackageStep> steps = List.of(
                new PackageStep.Remove("{bin,sbin,lib,lib64}"),
                new PackageStep.Move("usr/bin/busybox", "bin/"),
                new PackageStep.Applets(true),
                new PackageStep.Remove("bin/{nuke,uncompress}"),
                new PackageStep.Link("usr/bin/env", "/bin/env"),
                new PackageStep.Text("etc/passwd", """
                        root:x:0:0:root:/root:/bin/sh
                        daemon:x:1:1:daemon:/usr/sbin:/bin/false
                        www-data:x:33:33:www-data:/var/www:/bin/false
                        nobody:x:65534:65534:nobody:/home:/bin/false
                        """),
                new PackageStep.Text("etc/group", """
                        root:x:0:
                        daemon:x:1:
                        www-data:x:33:
                        nobody:x:65534:
                        """),
                new PackageStep.Directory("root", "rwx------"),
                new PackageStep.Directory("home", "rwxr-xr-x"),
                new PackageStep.Directory("etc", "rwxr-xr-x"),
                new PackageStep.Directory("dev", "rwxr-xr-x"),
                new PackageStep.Directory("var/www", "rwxr-xr-x"),
                new PackageStep.Directory("tmp", "trwxrwxrwx"));
        Run run = Run.of(List.of("sh"), Map.of("PATH", PATH));
        return new Recipe("busybox", Original.BUSYBOX, "busybox-static", List.of(), steps, run);
    }
}
