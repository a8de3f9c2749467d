package io.panal.volumes.transfer;

import io.panal.core.text.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// Whether the target's disk has room for a copy.
final class Space {
    /// A copy must not take the last bytes, which the daemon needs for its own files.
    private static final long RESERVE_BYTES = 16 << 20;

    private static final String ADVICE = "free some space there (docker system prune), or choose another node";

    private Space() {}

    static boolean isFree(Path staging, long bytes) throws IOException {
        return bytes <= Files.getFileStore(staging).getUsableSpace() - RESERVE_BYTES;
    }

    static void require(Path staging, long bytes) throws IOException {
        if (bytes > 0 && !isFree(staging, bytes)) {
            long free = Files.getFileStore(staging).getUsableSpace();
            throw new CopyRefusedException("the target's disk has %s free, and the copy needs %s: %s"
                    .formatted(Sizes.decimal(free), Sizes.decimal(bytes + RESERVE_BYTES), ADVICE));
        }
    }

    /// Whether the words of a program, of Java or of the kernel say that a disk is full.
    static boolean isNamedIn(String complaint) {
        String words = complaint.toLowerCase(Locale.ROOT);
        return words.contains("no space left on device") || words.contains("disk quota exceeded");
    }

    static CopyRefusedException usedUp() {
        return new CopyRefusedException("the target's disk became full during the copy: " + ADVICE);
    }
}
