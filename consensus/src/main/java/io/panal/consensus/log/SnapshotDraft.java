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

/// A snapshot that Ratis does not know yet. Ratis applies no entry while it takes a snapshot, so another thread writes
/// the file first, and Ratis's thread only renames it.
final class SnapshotDraft implements AutoCloseable {

    private static final String SUFFIX = ".draft";

    private final TermIndex last;
    private final ReplicatedState.Frozen state;
    private final DataKeys keys;
    private final Path target;
    private final Path path;
    private final FileChannel file;
    private volatile Optional<MD5Hash> digest = Optional.empty();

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

    /// Deletes the drafts of a process that was killed.
    static void deleteAll(Path directory) throws IOException {
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path draft : drafts) {
                Files.deleteIfExists(draft);
            }
        }
    }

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

    /// Index of the last entry that the state contains.
    long index() {
        return last.getIndex();
    }

    /// Whether the draft is complete, newer than the entry at `index`, and encrypted with the present keys.
    boolean isUsable(long index, DataKeys currentKeys) {
        return digest.isPresent() && file.isOpen() && last.getIndex() > index && keys.equals(currentKeys);
    }

    /// Gives the written file its final name, durably: the entries that it replaces are deleted next.
    SingleFileSnapshotInfo publish() throws IOException {
        MD5Hash written = digest.orElseThrow();
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        MD5FileUtil.saveMD5File(target.toFile(), written);
        try (FileChannel directory = FileChannel.open(target.getParent())) {
            directory.force(true);
        }
        return new SingleFileSnapshotInfo(new FileInfo(target, written), last);
    }

    /// Deletes the file unless it was published.
    @Override
    public void close() throws IOException {
        file.close();
        Files.deleteIfExists(path);
    }
}
