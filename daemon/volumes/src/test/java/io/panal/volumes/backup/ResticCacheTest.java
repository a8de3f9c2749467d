package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that restic's cache is private and bounded, and does not outlive its command.
class ResticCacheTest {
    private static final long PACK_BYTES = 16 << 20;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "with {0} MiB free, {1} of 200 packs stay")
    @CsvSource({"1000000, 128", "800, 25", "0, 20"})
    void theOldestFilesGoWhenTheCacheOutgrowsItsShareOfTheDisk(long freeMebibytes, int kept) throws IOException {
        try (ResticCache cache = ResticCache.createIn(directory)) {
            Path data = Files.createDirectories(cache.path().resolve("repository/data/00"));
            Path unfinished = createPack(data.resolve("tmp-1"), 0);
            List<Path> packs = new ArrayList<>();
            for (int number = 1; number <= 200; number++) {
                packs.add(createPack(data.resolve("%064x".formatted(number)), number));
            }

            cache.trimFor(freeMebibytes << 20);

            assertThat(packs.stream().filter(Files::exists)).isEqualTo(packs.subList(200 - kept, 200));
            assertThat(unfinished).exists();
        }
    }

    @Test
    void aCacheIsPrivateAndEndsWithItsCommandOrAtTheDaemonsNextStart() throws IOException {
        var setup = Restic.Setup.standard(directory.resolve("run"), directory);
        ResticCache closed = ResticCache.createIn(setup.caches());
        ResticCache left = ResticCache.createIn(setup.caches());
        createPack(left.path().resolve("pack"), 0);
        assertThat(Files.getPosixFilePermissions(left.path())).isEqualTo(PosixFilePermissions.fromString("rwx------"));

        closed.close();
        assertThat(closed.path()).doesNotExist();
        setup.clear();
        assertThat(left.path()).doesNotExist();
    }

    private static Path createPack(Path file, int second) throws IOException {
        try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(PACK_BYTES);
        }
        return Files.setLastModifiedTime(file, FileTime.fromMillis(second * 1000L));
    }
}
