package io.panal.consensus.log;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/// A snapshot in a temporary file that is not yet published to Ratis. Ratis applies no entry while taking a
/// snapshot, so another thread writes the file first, and Ratis's thread only renames the file.
final class SnapshotDraft implements AutoCloseable {

    /// The file name suffix of an unfinished snapshot.
    private static final String SUFFIX = ".draft";

    /// The last Raft entry that the snapshot contains.
    private final TermIndex last;
    /// The immutable cluster state to write.
    private final ReplicatedState.Frozen state;
    /// The encryption keys, which both encrypt the snapshot and are stored in the snapshot.
    private final DataKeys keys;
    /// The snapshot's final path, to which the temporary file is renamed.
    private final Path target;
    /// The temporary file to which the snapshot is written.
    private final Path path;
    /// The open channel to the temporary snapshot file.
    private final FileChannel file;
    /// The checksum of the snapshot file; empty until completely written.
    private volatile Optional<MD5Hash> digest = Optional.empty();

    /// Creates an empty temporary file for a snapshot of the given state.
    ///
    /// @param last the last entry that the state contains
    /// @param target the finished snapshot's file
    SnapshotDraft(TermIndex last, ReplicatedState.Frozen state, DataKeys keys, Path target) throws IOException {
        this.last = last;
        this.state = state;
        this.keys = keys;
        this.target = target;
        path = Files.createTempFile(target.getParent(), "next-", SUFFIX);
        file = FileChannel.open(path, StandardOpenOption.WRITE);
    }

    /// Deletes the unfinished snapshot files that a killed process has left in the directory.
    static void deleteAll(Path directory) throws IOException {
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path draft : drafts) {
                Files.deleteIfExists(draft);
            }
        }
    }

    /// Writes the data keys and the state to the encrypted temporary file, fsyncs, and computes the checksum.
    ///
    /// @throws IOException also if another thread closes the draft
    void write() throws IOException {
        var sealed = new SealedOutput(keys, new BufferedOutputStream(Channels.newOutputStream(file)));
        byte[] encoded = keys.encode();
        sealed.write(ByteBuffer.allocate(Integer.BYTES).putInt(encoded.length).array());
        sealed.write(encoded);
        state.write(sealed);
        sealed.finish();
        file.force(true);
        digest = Optional.of(MD5FileUtil.computeMd5ForFile(path.toFile()));
    }

    /// Returns the log index of the last entry that the snapshot contains.
    long index() {
        return last.getIndex();
    }

    /// Returns whether this prepared Raft snapshot may be published. The snapshot must be completely written,
    /// newer than the log entry at `index`, and encrypted with the current keys.
    boolean isUsable(long index, DataKeys currentKeys) {
        return digest.isPresent() && file.isOpen() && last.getIndex() > index && keys.equals(currentKeys);
    }

    /// Renames the written file to the final snapshot name. Fsyncs the directory, because the replaced log entries
    /// are deleted next.
    SingleFileSnapshotInfo publish() throws IOException {
        MD5Hash written = digest.orElseThrow();
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        MD5FileUtil.saveMD5File(target.toFile(), written);
        try (FileChannel directory = FileChannel.open(target.getParent())) {
            directory.force(true);
        }
        return new SingleFileSnapshotInfo(new FileInfo(target, written), last);
    }

    /// Closes the draft, and deletes the temporary file unless the snapshot was published.
    @Override
    public void close() throws IOException {
        file.close();
        Files.deleteIfExists(path);
    }
}
