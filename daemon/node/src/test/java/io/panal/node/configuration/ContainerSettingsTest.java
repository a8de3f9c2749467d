package io.panal.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.plan.ContainerDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the container runtimes and the CDI directories are read from `daemon.json`.
class ContainerSettingsTest {
    @TempDir
    private Path folder;

    private ContainerDefaults read(String json) throws IOException {
        Path file = Files.writeString(folder.resolve("daemon.json"), json);
        Configuration configuration = new Configuration.CommandLine(Map.of(), Optional.of(file)).read();
        return ContainerSettings.defaults(configuration, Path.of("/etc/resolv.conf"));
    }

    /// Verifies that a runtime can be configured by a program's path or by a containerd shim's type. The first
    /// entry is exactly as NVIDIA's tool writes the entry for Docker.
    @Test
    void runtimesAreProgramsOrShims() throws IOException {
        ContainerDefaults defaults = read("""
                {"runtimes": {"nvidia": {"args": [], "path": "nvidia-container-runtime"},
                              "gvisor": {"runtimeType": "io.containerd.runsc.v1"}},
                 "default-runtime": "nvidia"}""");

        assertThat(defaults.runtimes().configured())
                .isEqualTo(Map.of("nvidia", "nvidia-container-runtime", "gvisor", "io.containerd.runsc.v1"));
        assertThat(defaults.runtimes().defaultName()).isEqualTo("nvidia");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"default-runtime": "none"}                                       | this host has no runtime none
            {"runtimes": {"runc": {"path": "/usr/bin/runc"}}}                 | the name runc is reserved
            {"runtimes": {"one": {}}}                                         | one needs either the path of a program, or a runtimeType
            {"runtimes": {"one": {"path": "/a", "runtimeType": "b"}}}         | one needs either the path of a program, or a runtimeType
            {"runtimes": {"one": {"path": "/a", "runtimeArgs": ["--debug"]}}} | one: runtimeArgs is not supported: name a script
            """)
    void anInvalidRuntimeIsRefused(String json, String expectedMessage) {
        assertThatThrownBy(() -> read(json)).isInstanceOf(IOException.class).hasMessageContaining(expectedMessage);
    }

    @Test
    void cdiSpecsAreReadFromTheDefaultOrTheConfiguredDirectories() throws IOException {
        assertThat(read("{}").deviceDirectories()).containsExactly(Path.of("/etc/cdi"), Path.of("/var/run/cdi"));
        assertThat(read("{\"cdi-spec-dirs\": [\"/srv/cdi\"]}").deviceDirectories())
                .containsExactly(Path.of("/srv/cdi"));
        assertThat(read("{\"cdi-spec-dirs\": [\"\"]}").deviceDirectories()).isEmpty();
    }
}
