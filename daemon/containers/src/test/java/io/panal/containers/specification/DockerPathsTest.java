package io.panal.containers.specification;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that bind mounts of Docker's directories and socket are redirected to Panal's, but only on a host
/// without Docker.
class DockerPathsTest {
    @TempDir
    private Path folder;

    private Path docker;
    private DockerPaths paths;

    @BeforeEach
    void createPaths() {
        docker = folder.resolve("docker");
        paths = new DockerPaths(docker, folder.resolve("panal"), Optional.of(folder.resolve("own.sock")));
    }

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource({
        "docker/volumes,              panal/volumes",
        "docker/volumes/,             panal/volumes",
        "docker/volumes/web/_data,    panal/volumes/web/_data",
        "docker/containers,           panal/containers",
        "docker,                      panal",
        "docker/overlay2,             docker/overlay2",
        "docker/../etc,               docker/../etc",
        "dockers/volumes,             dockers/volumes",
        "data,                        data"
    })
    void dockerDirectoriesMapToPanalsOnAHostWithoutDocker(String requested, String expected) throws IOException {
        assertThat(paths.redirect(folder.resolve(requested))).isEqualTo(folder.resolve(expected));
    }

    @Test
    void emptyMountDirectoriesDoNotCountAsADockerInstallation() throws IOException {
        Files.createDirectories(docker.resolve("volumes"));
        Files.createDirectories(docker.resolve("containers"));

        assertThat(paths.redirect(docker.resolve("volumes"))).isEqualTo(folder.resolve("panal/volumes"));
    }

    @Test
    void aMissingDockerSocketMapsToPanalsSocket() throws IOException {
        Path dockers = Path.of("/run/docker.sock");
        boolean isThere = Files.exists(dockers) && !Files.isDirectory(dockers);

        assertThat(paths.redirect(dockers)).isEqualTo(isThere ? dockers : folder.resolve("own.sock"));
    }

    @Test
    void theDirectoriesOfAnInstalledDockerAreNotRedirected() throws IOException {
        Path volumes = Files.createDirectories(docker.resolve("volumes"));
        Files.createFile(volumes.resolve("metadata.db"));

        assertThat(paths.redirect(volumes)).isEqualTo(volumes);
    }
}
