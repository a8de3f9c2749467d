package io.panal.images.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the images of Java are never made of a runtime without a compiler, such as that of Panal's
/// package.
class HostJdkTest {
    private static final Path JDK = Path.of(System.getProperty("java.home"));
    private static final int FEATURE = Runtime.version().feature();

    @TempDir
    Path runtime;

    @BeforeEach
    void createARuntimeWithoutTools() throws IOException {
        Files.copy(JDK.resolve("release"), runtime.resolve("release"));
        Files.copy(
                JDK.resolve("bin/java"),
                Files.createDirectory(runtime.resolve("bin")).resolve("java"));
    }

    @Test
    void anInstalledJdkReplacesTheRuntime() throws IOException {
        assertThat(HostJdk.findAmong(List.of(runtime, JDK), FEATURE))
                .isEqualTo(new HostJdk(JDK.toRealPath(), System.getProperty("java.version")));
    }

    @Test
    void withoutAJdkOfTheSameReleaseTheErrorNamesThePackage() {
        assertThatThrownBy(() -> HostJdk.findAmong(List.of(runtime), FEATURE))
                .hasMessageContaining("openjdk-%d-jdk-headless", FEATURE);
        assertThatThrownBy(() -> HostJdk.findAmong(List.of(JDK), FEATURE + 1)).hasMessageContaining("has no JDK");
    }
}
