package io.panal.images.debian;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the copy of Debian's JDK in a substitute image does not depend on symlinks to the host's files.
class PackageStepTest {
    @Test
    void aCopyOfDebiansJdkIsSelfContained(@TempDir Path place) throws IOException {
        Path jdk = Files.createDirectory(place.resolve("jdk"));
        Path configuration = Files.writeString(place.resolve("jvm-amd64.cfg"), "-server KNOWN");
        Files.createSymbolicLink(jdk.resolve("jvm.cfg"), configuration);
        Files.createSymbolicLink(jdk.resolve("src.zip"), Path.of("../not-installed/src.zip"));

        PackageStep.copyWithLinkedFiles(jdk, place.resolve("copy"));
        Files.delete(configuration);

        assertThat(place.resolve("copy/jvm.cfg")).hasContent("-server KNOWN");
        assertThat(place.resolve("copy").toFile().list()).containsExactly("jvm.cfg");
    }
}
