package io.panal.consensus.log;

import io.panal.kernel.disk.DurableFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Stream;

/// A member's files as a whole: whether they exist, their size, and the member's name.
final class MemberFiles {
    private static final SecureRandom RANDOM = new SecureRandom();

    private MemberFiles() {}

    static boolean exist(Path directory) {
        return Files.exists(directory.resolve("data-keys")) && Files.isDirectory(directory.resolve("log"));
    }

    /// The size of all files below a directory. Files that Ratis moves or deletes meanwhile count as empty.
    static long bytes(File place) {
        File[] inside = place.listFiles();
        return inside == null
                ? place.length()
                : Stream.of(inside).mapToLong(MemberFiles::bytes).sum();
    }

    /// Returns the member's name; creates it on the first call. An emptied log never returns under its former name.
    static String memberId(ConsensusSettings settings) throws IOException {
        var file = new DurableFile(settings.memberName());
        Optional<byte[]> saved = file.load();
        if (saved.isPresent()) {
            return new String(saved.get(), StandardCharsets.UTF_8);
        }
        String id = settings.nodeId() + "." + Integer.toString(RANDOM.nextInt(1 << 30), 36);
        file.save(id.getBytes(StandardCharsets.UTF_8));
        return id;
    }
}
