package io.panal.consensus.log;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.MD5FileUtil;

/// Validates a member's files before Ratis opens the log, because Ratis ignores some kinds of corruption and does
/// not name the file for others. A snapshot's content is validated later, during loading.
final class LogCheck {
    private static final System.Logger LOG = System.getLogger(LogCheck.class.getName());

    private LogCheck() {}

    /// Validates the member's key file, ID, log segments, vote and member list.
    ///
    /// @throws DamagedLogException for the first file that is damaged or missing
    static void verify(ConsensusSettings settings) throws IOException {
        for (Path path : List.of(settings.dataKeysFile(), settings.memberIdFile(), settings.generationFile())) {
            if (load(path).isEmpty()
                    && (path.equals(settings.dataKeysFile()) || path.equals(settings.memberIdFile()))) {
                throw new DamagedLogException(path, "it is missing");
            }
        }
        dropIfUnreadable(settings.addressesFile());
        if (Directories.listIfPresent(settings.logDirectory()).stream()
                        .filter(Files::isDirectory)
                        .count()
                > 1) {
            throw new DamagedLogException(
                    settings.logDirectory(),
                    "it contains two logs, as when a backup is unpacked over the directory swarm");
        }
        Path group = Generation.load(settings).directory(settings);
        Path current = group.resolve("current");
        long snapshot = newestSnapshotIndex(group.resolve("sm"));
        long term = verifySegments(current, snapshot, settings.lastEntryFile());
        verifyVote(current.resolve("raft-meta"), term);
        Path members = current.resolve("raft-meta.conf");
        verifyMembers(members, snapshot >= 0);
        // Ratis writes that file when it applies an entry.
        if (Files.exists(members) && snapshot < 0 && term < 0) {
            throw new DamagedLogException(current, "the files with the entries are missing");
        }
    }

    /// Reads a checksummed file of the Raft member; empty if missing. A read error counts as a damaged log.
    private static Optional<byte[]> load(Path file) throws DamagedLogException {
        try {
            return new DurableFile(file).load();
        } catch (IOException unreadable) {
            throw new DamagedLogException(unreadable);
        }
    }

    /// Deletes a corrupt address book. The addresses are recoverable: the member list has the initial addresses,
    /// and members announce later changes.
    private static void dropIfUnreadable(Path addresses) throws IOException {
        try {
            var _ = load(addresses);
        } catch (DamagedLogException damaged) {
            LOG.log(WARNING, () -> "learning the managers' addresses again reason=" + damaged.getMessage());
            Files.delete(addresses);
        }
    }

    /// Returns the log index of the newest snapshot, or -1 if there is none. Also repairs unreadable checksum
    /// files.
    private static long newestSnapshotIndex(Path directory) throws IOException {
        long newest = -1;
        for (Path file : Directories.listIfPresent(directory)) {
            if (SimpleStateMachineStorage.SNAPSHOT_REGEX
                    .matcher(file.getFileName().toString())
                    .matches()) {
                repairChecksumFile(file);
                newest = Math.max(
                        newest,
                        SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile())
                                .getIndex());
            }
        }
        return newest;
    }

    /// Recomputes a snapshot's MD5 file if missing or unreadable. A single bad MD5 file would make Ratis ignore
    /// all snapshots. The encryption still authenticates the snapshot's content.
    private static void repairChecksumFile(Path snapshot) throws IOException {
        boolean isReadable;
        try {
            isReadable = MD5FileUtil.readStoredMd5ForFile(snapshot.toFile()) != null;
        } catch (IOException | IllegalArgumentException _) {
            isReadable = false;
        }
        if (!isReadable) {
            MD5FileUtil.saveMD5File(snapshot.toFile(), MD5FileUtil.computeMd5ForFile(snapshot.toFile()));
        }
    }

    /// Validates that the log segments are intact, follow the snapshot without gaps, and reach the index recorded
    /// by [LogExtent].
    ///
    /// @return the term of the last entry; -1 if there is no entry
    private static long verifySegments(Path directory, long snapshot, Path extent) throws IOException {
        List<SegmentFile> segments = Directories.listIfPresent(directory).stream()
                .flatMap(file -> SegmentFile.of(file).stream())
                .sorted(Comparator.comparingLong(SegmentFile::first))
                .toList();
        long term = -1;
        long next = snapshot + 1;
        for (SegmentFile segment : segments) {
            if (segment.first() > next) {
                throw new DamagedLogException(
                        directory,
                        "the file with the entries %d to %d is missing".formatted(next, segment.first() - 1));
            }
            Optional<TermIndex> last = segment.verify();
            if (last.isPresent()) {
                term = last.get().getTerm();
                next = Math.max(next, last.get().getIndex() + 1);
            }
        }
        long noted = LogExtent.read(extent);
        if (next <= noted) {
            throw new DamagedLogException(
                    directory,
                    "the entries %d to %d are missing, which it had according to %s".formatted(next, noted, extent));
        }
        return term;
    }

    /// Validates Ratis's file with the term and vote. The file has no checksum, but the stored term is never lower
    /// than an entry's term.
    ///
    /// @param lastEntryTerm the term of the last entry; -1 if there is no entry
    private static void verifyVote(Path file, long lastEntryTerm) throws IOException {
        if (!Files.exists(file)) {
            throw new DamagedLogException(file, "it is missing");
        }
        var vote = new Properties();
        try {
            vote.load(new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)));
            if (Long.parseLong(vote.getProperty("term", "")) < lastEntryTerm || vote.getProperty("votedFor") == null) {
                throw new DamagedLogException(file, "its term or vote does not fit the log");
            }
        } catch (IllegalArgumentException _) {
            throw new DamagedLogException(file, "it contains no term");
        }
    }

    /// Validates Ratis's file with the member list. The file has no checksum, but contains each member's ID twice.
    ///
    /// @param isNeeded whether the file must exist, because the log may lack the entry that lists the members
    private static void verifyMembers(Path file, boolean isNeeded) throws IOException {
        if (!Files.exists(file)) {
            if (isNeeded) {
                throw new DamagedLogException(file, "it is missing");
            }
            return;
        }
        try {
            RaftConfigurationProto members =
                    LogEntryProto.parseFrom(Files.readAllBytes(file)).getConfigurationEntry();
            if (members.getPeersCount() == 0
                    || !members.getUnknownFields().asMap().isEmpty()
                    || !Stream.concat(members.getPeersList().stream(), members.getOldPeersList().stream())
                            .allMatch(LogCheck::addressMatchesId)) {
                throw new DamagedLogException(file, "its list of members is wrong");
            }
        } catch (InvalidProtocolBufferException _) {
            throw new DamagedLogException(file, "its list of members cannot be read");
        }
    }

    /// Returns whether a stored member's gRPC target names the member's own ID. A mismatch reveals corruption.
    private static boolean addressMatchesId(RaftPeerProto member) {
        return member.getAddress().equals(MemberNames.target(member.getId().toStringUtf8()));
    }
}
