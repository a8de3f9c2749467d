package io.panal.images.debian;

import io.panal.images.debian.Recipe.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Defines how the images for the applications in `examples/apps` are built from Debian's packages.
final class ApplicationRecipes {
    /// The content of `apache2.conf` in the WordPress image.
    private static final String APACHE_CONFIGURATION = formatLinePerWord(
                    "LoadModule %1$s_module /usr/lib/apache2/modules/mod_%1$s.so",
                    "mpm_prefork authz_core dir mime rewrite")
            + """
            Listen 80
            ServerName localhost
            User www-data
            Group www-data
            PidFile /run/apache2.pid
            DefaultRuntimeDir /run
            ErrorLog /dev/stderr
            TypesConfig /etc/mime.types
            DocumentRoot /var/www/html
            DirectoryIndex index.php
            AddType application/x-httpd-php .php
            <Directory /var/www/html>
                AllowOverride All
            </Directory>
            """;

    private ApplicationRecipes() {}

    /// Returns the recipe of the MariaDB image, including Galera and the programs with which Galera copies a
    /// cluster member's data.
    ///
    /// @param isVersion10 whether the programs also have MySQL's names, which later public images lack
    static Recipe mariadb(boolean isVersion10) {
        List<PackageStep> steps = new ArrayList<>(Recipes.BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "mysql:x:999:999::/var/lib/mysql:/bin/sh"),
                new PackageStep.Line("etc/group", "mysql:x:999:"),
                new PackageStep.Directory("var/lib/mysql", "rwxr-xr-x"),
                new PackageStep.Owner("var/lib/mysql", 999),
                new PackageStep.Directory("run/mysqld", "trwxrwxrwx"),
                new PackageStep.Text(
                        "etc/mysql/my.cnf", "[mariadbd]\nskip-name-resolve\n!includedir /etc/mysql/conf.d/\n"),
                new PackageStep.Remove("usr/{share/perl,share/perl5,lib/*/perl,lib/*/libperl*,bin/aria_*,bin/myisam*}"),
                new PackageStep.Script("usr/local/bin/docker-entrypoint.sh", "mariadb.sh")));
        List<String> others = new ArrayList<>(Recipes.BASE_PACKAGES);
        others.addAll(List.of("util-linux", "procps", "diffutils", "mawk"));
        Run run = new Run(
                List.of("docker-entrypoint.sh"),
                List.of("mariadbd"),
                Map.of("PATH", Recipes.PATH, "LANG", "C.UTF-8"),
                List.of("3306/tcp"),
                List.of("/var/lib/mysql"),
                "",
                "");
        return new Recipe(
                "mariadb", isVersion10 ? Original.MARIADB_10 : Original.MARIADB, "mariadb-server", others, steps, run);
    }

    /// Returns the recipe of the Redis image, including Sentinel, which runs as `redis-server --sentinel`.
    static Recipe redis() {
        List<PackageStep> steps = new ArrayList<>(Recipes.BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "redis:x:999:999::/home/redis:/bin/sh"),
                new PackageStep.Line("etc/group", "redis:x:999:"),
                new PackageStep.Directory("data", "rwxr-xr-x"),
                new PackageStep.Owner("data", 999),
                new PackageStep.Move("usr/bin/redis-*", "usr/local/bin/"),
                new PackageStep.Remove("etc/redis"),
                new PackageStep.Script("usr/local/bin/docker-entrypoint.sh", "redis.sh")));
        List<String> others = new ArrayList<>(Recipes.BASE_PACKAGES);
        others.add("util-linux");
        Run run = new Run(
                List.of("docker-entrypoint.sh"),
                List.of("redis-server"),
                Map.of("PATH", Recipes.PATH, "REDIS_VERSION", "%s"),
                List.of("6379/tcp"),
                List.of("/data"),
                "",
                "/data");
        return new Recipe("redis", Original.REDIS, "redis-server", others, steps, run);
    }

    /// Returns the recipe of the WordPress image, with Apache and PHP.
    static Recipe wordpress() {
        List<PackageStep> steps = new ArrayList<>(Recipes.BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Text("etc/apache2/apache2.conf", APACHE_CONFIGURATION),
                new PackageStep.Text(
                        "usr/local/etc/php/conf.d/extensions.ini",
                        "zend_extension=opcache\ndisplay_errors=0\nlog_errors=1\n"
                                + formatLinePerWord("extension=%s", "mysqlnd mysqli ctype fileinfo gd iconv xml")),
                new PackageStep.Join("usr/share/ca-certificates/mozilla", "etc/ssl/certs/ca-certificates.crt"),
                new PackageStep.Move("usr/bin/php[0-9]*", "usr/local/bin/php"),
                new PackageStep.Remove("var/www/html/*"),
                new PackageStep.Remove("usr/{share/perl,share/perl5,lib/*/perl,lib/*/libperl*}"),
                new PackageStep.Script("usr/local/bin/docker-entrypoint.sh", "wordpress.sh"),
                new PackageStep.Link("usr/local/bin/docker-ensure-installed.sh", "docker-entrypoint.sh"),
                new PackageStep.Link("usr/local/bin/apache2-foreground", "docker-entrypoint.sh")));
        List<String> others = new ArrayList<>(Recipes.BASE_PACKAGES);
        others.addAll(List.of(
                "apache2", "libapache2-mod-php", "php-cli", "php-xml", "tar", "wordpress-theme-twentytwentythree"));
        // The public image's PHP is compiled to read this directory.
        var environment = Map.of("PATH", Recipes.PATH, "PHP_INI_SCAN_DIR", "/usr/local/etc/php/conf.d");
        Run run = new Run(
                List.of("docker-entrypoint.sh"),
                List.of("apache2-foreground"),
                environment,
                List.of("80/tcp"),
                List.of("/var/www/html"),
                "SIGWINCH",
                "/var/www/html");
        return new Recipe("wordpress", Original.WORDPRESS, "wordpress", others, steps, run);
    }

    /// Returns the recipe of the image that `examples/apps/patroni/Dockerfile` builds as `etcd`. Docker Hub has no
    /// such image.
    static Recipe etcd() {
        List<String> others = new ArrayList<>(Recipes.BASE_PACKAGES);
        others.add("etcd-client");
        Run run = Run.of(List.of("etcd"), Map.of("PATH", Recipes.PATH));
        return new Recipe("etcd", Original.PATRONI, "etcd-server", others, Recipes.BASE_STEPS, run);
    }

    /// Returns the recipe of the image that `examples/apps/patroni/Dockerfile` builds as `patroni`.
    static Recipe patroni() {
        List<PackageStep> steps = new ArrayList<>(Recipes.BASE_STEPS);
        steps.addAll(List.of(
                new PackageStep.Line("etc/passwd", "postgres:x:999:999::/var/lib/postgresql:/bin/bash"),
                new PackageStep.Line("etc/group", "postgres:x:999:"),
                new PackageStep.Directory("var/lib/postgresql", "rwxr-xr-x"),
                new PackageStep.Owner("var/lib/postgresql", 999),
                new PackageStep.Directory("run/postgresql", "trwxrwxrwx"),
                new PackageStep.Remove("usr/lib/postgresql/*/lib/{llvmjit*,bitcode}"),
                new PackageStep.Remove("usr/{share/perl,lib/*/perl,lib/*/libperl*,lib/*/libLLVM*,lib/*/libz3*}"),
                new PackageStep.LinkAll("usr/local/bin", "usr/lib/postgresql/*/bin/*")));
        List<String> others = new ArrayList<>(Recipes.BASE_PACKAGES);
        others.addAll(List.of("postgresql", "python3-etcd", "haproxy", "curl", "gunicorn"));
        Run run = Run.of(List.of("bash"), Map.of("PATH", Recipes.PATH, "LANG", "C.UTF-8"));
        return new Recipe("patroni", Original.PATRONI, "patroni", others, steps, run);
    }

    /// Applies `format` to each space-separated word, and returns the results as lines.
    private static String formatLinePerWord(String format, String words) {
        return Stream.of(words.split(" "))
                .map(word -> format.formatted(word) + "\n")
                .collect(Collectors.joining());
    }
}
