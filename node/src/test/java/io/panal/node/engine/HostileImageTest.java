package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The author of an image may be a stranger: its links and paths lead only to its own files.
@Timeout(300)
class HostileImageTest extends OnOneEngine {
    private static String must(String... words) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(words);
        assertThat(outcome.code()).as(outcome.toString()).isZero();
        return outcome.out().strip();
    }

    private static String image(String steps) throws Exception {
        Path context = Files.createTempDirectory(host.directory, "context");
        Files.writeString(context.resolve("Dockerfile"), "FROM busybox\n" + steps);
        return must("build", "-q", context.toString());
    }

    /// The names in the only volume of a new container.
    private static List<String> copied(String... create) throws Exception {
        Path volume = Path.of(must("inspect", "-f", "{{(index .Mounts 0).Source}}", must(create)));
        try (var files = Files.walk(volume)) {
            return files.skip(1)
                    .map(file -> volume.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /// The host and the image both have the directory, each with a file of its own.
    @ParameterizedTest(name = "VOLUME {0}/directory")
    @CsvSource({"/absolute", "/relative", "/../../../../../../../../../..", "/"})
    void aVolumeGetsTheFilesOfTheImageAndNoneOfTheHost(String way) throws Exception {
        Path both = Files.createDirectories(host.directory.resolve("private"));
        Files.writeString(both.resolve("of-host"), "marker");
        String links = """
                RUN ln -s / /absolute && ln -s ../../../../../../../../../.. /relative
                RUN mkdir -p %1$s && touch %1$s/of-image
                """.formatted(both);

        assertThat(copied("create", image(links + "VOLUME " + way + both))).containsExactly("of-image");
        assertThat(copied("create", "-v", "named" + way.length() + ":" + way + both, image(links)))
                .containsExactly("of-image");
    }

    @Test
    void aVolumeGetsWhatTheContainerWouldSee() throws Exception {
        String image = image("""
                RUN mkdir -p /data/replaced && touch /data/replaced/old /data/deleted && ln -s /etc /data/link
                RUN rm -r /data/replaced /data/deleted && mkdir /data/replaced && touch /data/replaced/new
                VOLUME /data
                """);

        assertThat(copied("create", image)).containsExactly("link", "replaced", "replaced/new");
    }
}
