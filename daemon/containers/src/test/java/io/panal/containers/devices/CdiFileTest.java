package io.panal.containers.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that Panal rejects the same Container Device Interface (CDI) files as Docker Engine 28.5.
class CdiFileTest {
    private CdiFile read(Path directory, String text) throws IOException {
        return CdiFile.read(Files.writeString(directory.resolve("a.yaml"), text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cdiVersion: 2.0.0, kind: a.com/b, devices: [{name: x, containerEdits: {env: [A=1]}}]    | invalid version
            cdiVersion: 0.6.0, kind: b, devices: [{name: x, containerEdits: {env: [A=1]}}]          | invalid kind
            cdiVersion: 0.6.0, kind: a.com/b, devices: []                                           | the file describes no devices
            cdiVersion: 0.6.0, kind: a.com/b, devices: [{name: x, containerEdits: {}}]              | it changes nothing
            cdiVersion: 0.6.0, kind: a.com/b, devices: [{name: x, containerEdits: {env: [A]}}]      | invalid environment variable
            cdiVersion: 0.6.0, kind: a.com/b, devices: [{name: x, containerEdits: {netDevices: []}}]| unknown field
            cdiVersion: 0.6.0, kind: a.com/b, devices: [{name: x, containerEdits: {additionalGids: [4]}}] | at least v0.7.0
            cdiVersion: 0.5.0, kind: a.com/b.c, devices: [{name: x, containerEdits: {env: [A=1]}}]  | at least v0.6.0
            cdiVersion: 0.4.0, kind: a.com/b, devices: [{name: 1, containerEdits: {env: [A=1]}}]    | at least v0.5.0
            cdiVersion: 0.3.0, kind: a.com/b, devices: [{name: x, containerEdits: {mounts: [{hostPath: /a, containerPath: /b, type: bind}]}}] | at least v0.4.0
            """)
    void anInvalidFileIsRejected(String text, String reason, @TempDir Path directory) {
        assertThatThrownBy(() -> read(directory, "{" + text + "}")).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"0.3.0", "v0.8.0", "1.0.0"})
    void eachVersionIsRead(String version, @TempDir Path directory) throws IOException {
        assertThat(read(directory, """
                        {"cdiVersion": "%s", "kind": "a.com/b", "devices": [{"name": "x", "containerEdits": {"env": ["A=1"]}}]}
                        """.formatted(version)).devices()).containsOnlyKeys("x");
    }
}
