package io.panal.images.debian;

import static io.panal.images.debian.DebianImagesTest.cachedImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.layout.OciLayout;
import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Compares each substitute image with the facts in the Dockerfile of the public image, which [Original] names.
@RequiresRoot
class OriginalsTest {
    @ParameterizedTest(name = "{0}:{1}")
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
            busybox         | latest | ''                      | sh                              | ''       | ''                       | ''       | ''
            debian          | latest | ''                      | bash                            | ''       | ''                       | ''       | ''
            nginx           | latest | /docker-entrypoint.sh   | nginx -g daemon off;            | 80/tcp   | ''                       | SIGQUIT  | ''
            registry        | 2      | /entrypoint.sh          | /etc/docker/registry/config.yml | 5000/tcp | /var/lib/registry        | ''       | ''
            registry        | latest | /entrypoint.sh          | /etc/distribution/config.yml    | 5000/tcp | /var/lib/registry        | ''       | ''
            postgres        | 15     | docker-entrypoint.sh    | postgres                        | 5432/tcp | /var/lib/postgresql/data | SIGINT   | ''
            postgres        | latest | docker-entrypoint.sh    | postgres                        | 5432/tcp | /var/lib/postgresql      | SIGINT   | ''
            eclipse-temurin | 25     | /__cacert_entrypoint.sh | jshell                          | ''       | ''                       | ''       | ''
            eclipse-temurin | 25-jre | /__cacert_entrypoint.sh | ''                              | ''       | ''                       | ''       | ''
            redis           | latest | docker-entrypoint.sh    | redis-server                    | 6379/tcp | /data                    | ''       | /data
            mariadb         | latest | docker-entrypoint.sh    | mariadbd                        | 3306/tcp | /var/lib/mysql           | ''       | ''
            wordpress       | latest | docker-entrypoint.sh    | apache2-foreground              | 80/tcp   | /var/www/html            | SIGWINCH | /var/www/html
            """)
    void aContainerStartsAsFromThePublicImage(
            String name,
            String tag,
            String entrypoint,
            String command,
            String ports,
            String volumes,
            String stopSignal,
            String directory)
            throws Exception {
        JsonNode config = DebianImagesTest.config(cachedImage(name, tag)).path("config");

        assertThat(joinWords(config.path("Entrypoint"))).isEqualTo(entrypoint);
        assertThat(joinWords(config.path("Cmd"))).isEqualTo(command);
        assertThat(String.join(" ", config.path("ExposedPorts").propertyNames()))
                .isEqualTo(ports);
        assertThat(String.join(" ", config.path("Volumes").propertyNames())).isEqualTo(volumes);
        assertThat(config.path("StopSignal").asString("")).isEqualTo(stopSignal);
        assertThat(config.path("WorkingDir").asString("")).isEqualTo(directory);
        // Each public image starts as root.
        assertThat(config.has("User")).isFalse();
    }

    /// Compares the programs of a substitute with those of the public image.
    ///
    /// @param present paths of programs that the public image has, and that users rely on
    /// @param absent programs that the public image lacks, although Debian's packages bring them
    @ParameterizedTest(name = "{0}:{1}")
    @CsvSource(delimiter = '|', textBlock = """
            busybox         | latest | bin/httpd bin/wget usr/bin/env                     | bash curl nuke uncompress
            debian          | latest | usr/bin/bash usr/bin/which                         | curl wget ps ip ping busybox
            nginx           | latest | usr/sbin/nginx usr/bin/curl usr/bin/envsubst       | wget ps ip ss tc setcap
            registry        | 2      | usr/bin/registry usr/bin/wget                      | bash curl docker-registry httpd perl
            postgres        | latest | usr/bin/pg_isready usr/bin/psql                    | curl wget ps ip python3
            eclipse-temurin | 25     | opt/java/openjdk/bin/javac usr/bin/bash            | curl wget nc
            eclipse-temurin | 25-jre | opt/java/openjdk/bin/java usr/bin/bash             | curl wget nc javac jar jshell jcmd
            redis           | latest | usr/local/bin/redis-server usr/local/bin/redis-cli | curl wget ps adduser
            mariadb         | latest | usr/sbin/mariadbd usr/bin/mariadb usr/bin/rsync    | curl wget mysql mysqladmin mysqldump
            wordpress       | latest | usr/local/bin/php usr/sbin/apache2                 | wget mysql mariadb phpenmod killall
            """)
    void anImageHasNoProgramThatThePublicImageLacks(String name, String tag, String present, String absent)
            throws Exception {
        Original original = Recipes.find("library/" + name, tag).orElseThrow().original();
        List<String> paths = listPrograms(cachedImage(name, tag));
        List<String> programs =
                paths.stream().map(path -> path.replaceFirst(".*/", "")).toList();

        assertThat(original.source()).matches("[\\w-]+/[\\w-]+ \\S+");
        assertThat(paths).contains(present.split(" "));
        assertThat(programs).doesNotContain(absent.split(" "));
        assertThat(paths)
                .filteredOn(path -> !path.startsWith("opt/java/"))
                .allMatch(path -> original.hasProgram(path.replaceFirst(".*/", "")));
    }

    private static String joinWords(JsonNode words) {
        return words.valueStream().map(JsonNode::asString).collect(Collectors.joining(" "));
    }

    /// Lists the paths of the image's files in the directories of `PATH`, without PostgreSQL's own.
    private static List<String> listPrograms(OciLayout image) throws Exception {
        Path layer = image.directory()
                .resolve("blobs/sha256")
                .resolve(image.image().layers().getFirst().digest().hex());
        return HostProgram.of("tar", "-tzf", layer.toString())
                .output()
                .lines()
                .map(path -> path.substring("./".length()))
                .filter(path -> path.matches("(usr/|usr/local/|opt/java/openjdk/)?s?bin/[^/]+"))
                .toList();
    }
}
