package io.panal.images.debian;

import io.panal.images.debian.Recipe.Run;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
    /// @param tag the image's tag, which only selects between the JDK and the JRE image
    static Optional<Recipe> find(String path, String tag) {
        return switch (path) {
            case "library/nginx" -> Optional.of(nginx());
            case "library/busybox" -> Optional.of(busybox());
            case "library/debian" -> Optional.of(debian());
            case "library/registry" -> Optional.of(registry());
            case "library/postgres" -> Optional.of(postgres());
            case "library/eclipse-temurin" -> Optional.of(java(!tag.contains("jre")));
            case "library/redis" -> Optional.of(ApplicationRecipes.redis());
            case "library/mariadb" -> Optional.of(ApplicationRecipes.mariadb());
            case "library/wordpress" -> Optional.of(ApplicationRecipes.wordpress());
            case "library/etcd" -> Optional.of(ApplicationRecipes.etcd());
            case "library/patroni" -> Optional.of(ApplicationRecipes.patroni());
            default -> Optional.empty();
        };
    }

    /// Returns the recipe of a Debian image with a shell and basic tools. The image lacks apt: if no registry is
    /// reachable, a package server probably is not either.
    private static Recipe debian() {
        Run run = new Run(List.of(), List.of("bash"), Map.of("PATH", PATH), List.of(), List.of(), "");
        return new Recipe("debian", "base-files", BASE_PACKAGES, INSTALL_ONLY_PACKAGES, BASE_STEPS, run);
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
                new PackageStep.Link("usr/bin/vi", "vim.tiny"),
                new PackageStep.Link("usr/bin/which", "which.debianutils")));
        for (String name : List.of("iptables", "ip6tables")) {
            for (String action : List.of("", "-save", "-restore")) {
                steps.add(new PackageStep.Link("usr/sbin/" + name + action, "xtables-nft-multi"));
            }
        }
        // Git needs Perl only for rare commands.
        steps.add(new PackageStep.Remove("usr/{share/perl,share/perl5,lib/*/perl,lib/*/libperl*}"));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.addAll(packages);
        Run run = new Run(List.of(), List.of("bash"), Map.of("PATH", PATH), List.of(), List.of(), "");
        return new Recipe("system", "base-files", others, INSTALL_ONLY_PACKAGES, steps, run);
    }

    /// Returns the recipe that substitutes for the public image `registry:2`. The program is available as both
    /// `registry` and `docker-registry`.
    private static Recipe registry() {
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Link("usr/bin/registry", "docker-registry"),
                new PackageStep.Script("entrypoint.sh", "registry.sh"),
                new PackageStep.Text("etc/docker/registry/config.yml", """
                        version: 0.1
                        log:
                          fields:
                            service: registry
                        storage:
                          filesystem:
                            rootdirectory: /var/lib/registry
                          delete:
                            enabled: true
                        http:
                          addr: :5000
                          headers:
                            X-Content-Type-Options: [nosniff]
                        health:
                          storagedriver:
                            enabled: true
                            interval: 10s
                            threshold: 3
                        """)));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.add("ca-certificates");
        Run run = new Run(
                List.of("/entrypoint.sh"),
                List.of("/etc/docker/registry/config.yml"),
                Map.of("PATH", PATH),
                List.of("5000/tcp"),
                List.of("/var/lib/registry"),
                "");
        return new Recipe("registry", "docker-registry", others, INSTALL_ONLY_PACKAGES, steps, run);
    }

    /// Returns the recipe that builds a substitute for the `postgres` image from Debian's packages.
    private static Recipe postgres() {
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "postgres:x:999:999::/var/lib/postgresql:/bin/bash"),
                new PackageStep.Line("etc/group", "postgres:x:999:"),
                new PackageStep.Directory("docker-entrypoint-initdb.d", "rwxr-xr-x"),
                new PackageStep.Directory("var/lib/postgresql/data", "rwxrwxrwx"),
                new PackageStep.Owner("var/lib/postgresql/data", 999),
                new PackageStep.Directory("run/postgresql", "trwxrwxrwx"),
                // The JIT compiler for queries is almost half of the image, which every node unpacks. Without the
                // compiler, PostgreSQL interprets queries.
                new PackageStep.Remove("usr/lib/postgresql/*/lib/{llvmjit*,bitcode}"),
                new PackageStep.Remove("usr/lib/*/{libLLVM*,libz3*}"),
                new PackageStep.Script("usr/local/bin/docker-entrypoint.sh", "postgres.sh")));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.addAll(List.of("postgresql-client", "util-linux", "gzip", "xz-utils", "zstd", "libc-l10n"));
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("PATH", PATH + ":/usr/lib/postgresql/%2$s/bin");
        environment.put("LANG", "C.UTF-8");
        environment.put("PG_VERSION", "%s");
        environment.put("PGDATA", "/var/lib/postgresql/data");
        List<String> volumes = List.of("/var/lib/postgresql/data");
        Run run = new Run(
                List.of("docker-entrypoint.sh"),
                List.of("postgres"),
                environment,
                List.of("5432/tcp"),
                volumes,
                "SIGINT");
        return new Recipe("postgres", "postgresql", others, INSTALL_ONLY_PACKAGES, steps, run);
    }

    /// Returns the recipe that substitutes for `eclipse-temurin` with the Java runtime that runs Panal.
    ///
    /// @param isWhole whether to include the whole JDK instead of a JRE
    private static Recipe java(boolean isWhole) {
        String version = System.getProperty("java.version");
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.add(new PackageStep.Java("opt/java/openjdk", isWhole));
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        // Debian's JDK uses the system's libraries.
        others.addAll(List.of("ca-certificates", "curl", "zlib1g", "libstdc++6"));
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("JAVA_HOME", "/opt/java/openjdk");
        environment.put("PATH", "/opt/java/openjdk/bin:" + PATH);
        environment.put("LANG", "C.UTF-8");
        environment.put("JAVA_VERSION", "jdk-" + version);
        Run run = new Run(
                List.of(), isWhole ? List.of("jshell") : List.of("bash"), environment, List.of(), List.of(), "");
        String name = isWhole ? "eclipse-temurin" : "eclipse-temurin-jre";
        return new Recipe(name, "base-files", others, INSTALL_ONLY_PACKAGES, steps, run, version);
    }

    /// Returns the recipe of Debian's nginx with the welcome page.
    ///
    /// The logs, the port, the stop signal and the site's file `conf.d/default.conf` match the official image,
    /// because users replace that file.
    static Recipe nginx() {
        List<String> others = new ArrayList<>(BASE_PACKAGES);
        others.add("curl");
        List<PackageStep> steps = new ArrayList<>(BASE_STEPS);
        steps.addAll(List.of(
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
                new PackageStep.Directory("var/log/nginx", "rwxr-xr-x"),
                new PackageStep.Link("var/log/nginx/access.log", "/dev/stdout"),
                new PackageStep.Link("var/log/nginx/error.log", "/dev/stderr")));
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("PATH", PATH);
        environment.put("NGINX_VERSION", "%s");
        Run run = new Run(
                List.of(), List.of("nginx", "-g", "daemon off;"), environment, List.of("80/tcp"), List.of(), "SIGQUIT");
        return new Recipe("nginx", "nginx", others, INSTALL_ONLY_PACKAGES, steps, run);
    }

    /// Returns the recipe of an image with the static busybox executable and a symlink for each applet.
    static Recipe busybox() {
        List<PackageStep> steps = List.of(
                new PackageStep.Applets(),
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
                        nogroup:x:65534:
                        """),
                new PackageStep.Directory("root", "rwx------"),
                new PackageStep.Directory("home", "rwxr-xr-x"),
                new PackageStep.Directory("etc", "rwxr-xr-x"),
                new PackageStep.Directory("dev", "rwxr-xr-x"),
                new PackageStep.Directory("proc", "rwxr-xr-x"),
                new PackageStep.Directory("sys", "rwxr-xr-x"),
                new PackageStep.Directory("run", "rwxr-xr-x"),
                new PackageStep.Directory("var/www", "rwxr-xr-x"),
                new PackageStep.Link("var/run", "/run"),
                new PackageStep.Directory("tmp", "trwxrwxrwx"));
        Run run = new Run(List.of(), List.of("sh"), Map.of("PATH", PATH), List.of(), List.of(), "");
        return new Recipe("busybox", "busybox-static", List.of(), List.of(), steps, run);
    }
}
