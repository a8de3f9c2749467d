package io.panal.consensus.log;

import io.panal.api.model.Membership;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/// Checks whether a directory holds a Raft member's files, and reads or creates the member ID.
final class MemberFiles {
    /// Generates the suffix of a new Raft member ID.
    private static final SecureRandom RANDOM = new SecureRandom();

    private MemberFiles() {}

    /// Returns whether the directory contains both a Raft log and the log's encryption keys.
    static boolean exist(Path directory) {
        return Files.exists(directory.resolve("data-keys")) && Files.isDirectory(directory.resolve("log"));
    }

    /// Returns this manager's Raft member ID, which is generated and stored on the first call. A manager whose
    /// Raft log was erased therefore rejoins with a new ID.
    static String memberId(ConsensusSettings settings) throws IOException {
        var file = new DurableFile(settings.memberIdFile());
        Optional<byte[]> saved = file.load();
        if (saved.isPresent()) {
            return new String(saved.get(), StandardCharsets.UTF_8);
        }
        String id = settings.nodeId() + "." + Integer.toString(RANDOM.nextInt(1 << 30), 36);
        file.save(id.getBytes(StandardCharsets.UTF_8));
        return id;
    }

    /// Reads the member ID and generation number that identify a stored Raft log; empty if missing or unreadable.
    static Optional<Membership.LogId> readLogId(Path directory) {
        try {
            long generation = readString(directory.resolve("generation"))
                    .map(Long::parseLong)
                    .orElse(1L);
            return readString(directory.resolve("member")).map(member -> new Membership.LogId(member, generation));
        } catch (IOException reportedWhenOpened) {
            return Optional.empty();
        }
    }

    /// Reads a checksummed file as UTF-8; empty if the file does not exist.
    private static Optional<String> readString(Path file) throws IOException {
        return new DurableFile(file).load().map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }
}
