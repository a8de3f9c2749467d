package io.panal.volumes.transfer;

import io.panal.core.text.Sizes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// Whether a disk has room for a copy.
public enum Space {
    /// Another node's disk. A copy must not take the last bytes, which the daemon needs for its own files.
    OF_TARGET("the target's disk", "free some space there (docker system prune), or choose another node"),
    /// The volume's own disk.
    OF_SOURCE("the volume's disk", "free some space there (docker system prune)");

    private static final long TARGETS_RESERVE_BYTES = 16 << 20;

    private final String disk;
    private final String advice;

    Space(String disk, String advice) {
        this.disk = disk;
        this.advice = advice;
    }

    /// The bytes that a temporary copy leaves free for the services that run: a tenth of the disk, and at most 4 GiB.
    public static long reserveBeside(FileStore disk) throws IOException {
        return Math.min(disk.getTotalSpace() / 10, 4L << 30);
    }

    private long reserve(FileStore store) throws IOException {
        return this == OF_TARGET ? TARGETS_RESERVE_BYTES : reserveBeside(store);
    }

    boolean isFree(Path staging, long bytes) throws IOException {
        FileStore store = Files.getFileStore(staging);
        return bytes <= store.getUsableSpace() - reserve(store);
    }

    void require(Path staging, long bytes) throws IOException {
        if (bytes > 0 && !isFree(staging, bytes)) {
            FileStore store = Files.getFileStore(staging);
            throw new CopyRefusedException("%s has %s free, and the copy needs %s and leaves %s free: %s"
                    .formatted(
                            disk,
                            Sizes.decimal(store.getUsableSpace()),
                            Sizes.decimal(bytes),
                            Sizes.decimal(reserve(store)),
                            advice));
        }
    }

    /// Whether the words of a program, of Java or of the kernel say that a disk is full.
    static boolean isNamedIn(String complaint) {
        String words = complaint.toLowerCase(Locale.ROOT);
        return words.contains("no space left on device") || words.contains("disk quota exceeded");
    }

    CopyRefusedException usedUp() {
        return new CopyRefusedException("%s became full during the copy: %s".formatted(disk, advice));
    }
}
