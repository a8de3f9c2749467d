package io.panal.images.mirror;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the registry mirror rejects an image that exceeds the size limit or would fill the disk.
class MirrorDiskLimitsTest {
    @TempDir
    private Path disk;

    @Test
    void anImageThatIsTooLargeOrFillsTheDiskIsNotFetched() {
        assertThatCode(() -> new MirrorDiskLimits(disk, 5 << 20, 0).requireSpace(5 << 20))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> new MirrorDiskLimits(disk, 5 << 20, 0).requireSpace(6 << 20))
                .hasMessage("it has 6 MiB, the mirror accepts at most 5 MiB");
        assertThatThrownBy(() -> new MirrorDiskLimits(disk, 5 << 20, Long.MAX_VALUE).requireSpace(1 << 20))
                .hasMessageStartingWith("it has 1 MiB, but of ");
    }
}
