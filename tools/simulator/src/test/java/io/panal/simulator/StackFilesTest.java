package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the versioning of local files that `stack deploy` uploads as configs or secrets in place of a bind mount.
class StackFilesTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final Path file;
    private final Path site;

    StackFilesTest(@TempDir Path directory) {
        file = directory.resolve("compose.yaml");
        site = directory.resolve("site");
    }

    @BeforeEach
    void write() throws IOException {
        Files.writeString(file, "services: {web: {image: web, volumes: ['./site:/www:ro']}}");
        Files.writeString(Files.createDirectory(site).resolve("page"), "0");
    }

    private String stack(String command, int status) {
        int ended = client.panal("stack", command, "-f", file.toString(), "shop");
        String printed = client.takeOutput();
        assertThat(ended).as(printed).isEqualTo(status);
        return printed;
    }

    private List<String> configs() {
        return swarm.view().configs().all().stream()
                .map(config -> config.spec().name())
                .toList();
    }

    @Test
    void onlyAChangeOfContentOrModeIsAChange() throws IOException {
        assertThat(stack("diff", 1)).contains("+ config shop_web_www: a copy of ./site");
        stack("deploy", 0);
        client.takeChanges();

        Files.setLastModifiedTime(site.resolve("page"), FileTime.fromMillis(0));
        stack("deploy", 0);
        assertThat(client.takeChanges()).isEmpty();

        Files.setAttribute(site.resolve("page"), "unix:mode", 0755);
        Files.createDirectory(site.resolve("more"));
        assertThat(stack("diff", 1))
                .contains("a new version of ./site\n    + more\n    ~ page\n", "shop_web: its tasks are replaced");
    }

    @Test
    void versionsAreKeptOnlyForARollback() throws IOException {
        for (int version = 1; version < 5; version++) {
            Files.writeString(site.resolve("page"), "" + version);
            stack("deploy", 0);
        }
        assertThat(configs()).hasSize(2);

        for (String image : List.of("web:2", "web:3")) {
            Files.writeString(file, "services: {web: {image: '%s'}}".formatted(image));
            stack("deploy", 0);
        }
        assertThat(configs()).isEmpty();
    }

    @Test
    void aPrivateKeyIsNoConfigAndIsNeverShown() throws IOException {
        stack("deploy", 0);
        Files.writeString(site.resolve("key"), "-----BEGIN PRIVATE KEY-----");

        assertThat(stack("deploy", 0)).contains("Creating secret shop_web_www").doesNotContain("Creating config");
        assertThat(stack("diff", 0)).isEmpty();

        assertThat(client.panal("stack", "rm", "shop")).isZero();
        assertThat(configs()).isEmpty();
        assertThat(swarm.view().secrets().all()).isEmpty();
    }

    @Test
    void theWarningsAboutManyServicesTakeOneLineForEachCause() throws IOException {
        swarm.images().configure("lost", new ImageBehaviour.Script.PullFails("no such image"));
        swarm.images().configure("gone", new ImageBehaviour.Script.PullFails("no such image"));
        Files.writeString(file, """
                services:
                  a: {image: gone, volumes: ['./site:/www:ro,z']}
                  b: {image: lost, volumes: ['./site:/www:ro,z']}
                  c: {image: lost, volumes: ['./site:/www:ro,z']}
                """);

        assertThat(stack("diff", 1))
                .containsOnlyOnce("SELinux")
                .containsOnlyOnce("could not be accessed")
                .contains("(and 2 more like it)", "images gone:latest, lost:latest could");
    }

    @Test
    void aLargeDirectoryIsRefusedBeforeAnythingChanges() throws IOException {
        Files.write(site.resolve("film"), new byte[1_100_000]);

        assertThat(stack("deploy", 1)).contains("compose.yaml:1:", "larger than 1000KiB", "into the image");
        assertThat(client.takeChanges()).isEmpty();
    }
}
