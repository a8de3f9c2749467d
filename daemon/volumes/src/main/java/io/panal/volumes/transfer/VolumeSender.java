package io.panal.volumes.transfer;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Stopwatch;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;

/// Runs the source side of a volume's move or local copy. The sender caches the checksums of the files already
/// read, which shortens the last pass; a new sender is slower, but equally correct.
///
/// A thread interrupt or closing the socket cancels a pass. When a method returns or throws, all child processes
/// have exited.
public final class VolumeSender implements Closeable {
    private static final System.Logger LOG = System.getLogger(VolumeSender.class.getName());
    /// The maximum number of catch-up iterations while the service still writes to the volume.
    private static final int FIRST_PASS_ITERATIONS_MAX = 6;

    /// The file checksums that stay valid between copy passes, so that unchanged files are not read again.
    private final ChecksumCache stableChecksums = new ChecksumCache();
    /// Allows only one copy pass at a time, and makes [#close] wait for the pass.
    private final ReentrantLock passLock = new ReentrantLock();
    /// The files of the volume to copy.
    private final VolumeTree tree;
    /// The temporary directory for rsync's sandbox, which [#close] deletes.
    private final Path scratch;
    /// The optional action that makes the applications write buffered data near the end of the first copy pass.
    private final Optional<Flush> flush;
    /// The directories that did not change during the first copy pass, which the last pass may skip.
    private StableDirectories stableDirectories = StableDirectories.NONE;

    /// Makes the applications on a volume write out the data that they would otherwise write at shutdown.
    public interface Flush {
        /// Flushes the applications' buffered data to the volume, and waits for completion.
        void run() throws IOException, InterruptedException;
    }

    /// Creates a sender for a volume's data directory, without a flush command.
    ///
    /// @param scratch a dedicated directory on the volume's file system, which need not exist
    public VolumeSender(Path data, Path scratch) {
        this(data, scratch, Optional.empty());
    }

    /// Creates a sender for a volume's data directory.
    ///
    /// @param scratch a dedicated directory on the volume's file system, which need not exist
    /// @param flush the action to run before the last iteration of the first pass
    public VolumeSender(Path data, Path scratch, Optional<Flush> flush) {
        this.tree = new VolumeTree(data);
        this.scratch = scratch;
        this.flush = flush;
    }

    /// Sends a copy pass to a [VolumeReceiver], and returns when the receiver has finished the pass. A failure
    /// closes the socket.
    ///
    /// @param to a connected socket for this call only
    /// @throws CopyRefusedException if a retry is pointless
    public void send(Pass pass, Socket to) throws IOException, InterruptedException {
        send(pass, TransferConnection.over(to, TransferConnection.TIMEOUT));
    }

    /// Copies the volume on this host, into the subdirectory `_data` of a staging directory. Each call runs one
    /// pass of the copy, and leaves [DiskSpacePolicy#reserveForServices] bytes of the disk free.
    public void copyTo(Pass pass, Path staging) throws IOException, InterruptedException {
        Pipe toReceiver = Pipe.open();
        Pipe toSender = Pipe.open();
        TransferConnection target = TransferConnection.over(toReceiver.source(), toSender.sink());
        var receiving = new FutureTask<>(() -> {
            VolumeReceiver.receiveLocally(pass, target, staging);
            return staging;
        });
        // The receiver's failure arrives through the wire.
        Thread receiver = Thread.ofVirtual().name("volume-copy-local").start(receiving);
        try {
            send(pass, TransferConnection.over(toSender.source(), toReceiver.sink()));
        } finally {
            receiver.interrupt();
            SingleUseThread.awaitEnd(receiver);
            toReceiver.source().close();
            toReceiver.sink().close();
            toSender.source().close();
            toSender.sink().close();
        }
    }

    /// Sends the volume's files over the connection, as one of the successive passes of a move or copy. Waits for
    /// any running pass to end first.
    void send(Pass pass, TransferConnection wire) throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(passLock)) {
            Stopwatch watch = Stopwatch.start();
            wire.run(() -> runPass(pass, wire));
            LOG.log(
                    Level.INFO,
                    () -> "volume copied path=%s pass=%s bytes=%d took=%s"
                            .formatted(tree.top(), pass, wire.sentBytes(), watch.elapsed()));
        }
    }

    /// Sends the initial bulk copy for a volume's new standby replica, as a first pass. Must be called inside
    /// [TransferConnection#run].
    static void seed(TransferConnection wire, Path data, Path scratch) throws IOException, InterruptedException {
        var sender = new VolumeSender(data, scratch);
        try {
            sender.runPass(Pass.FIRST, wire);
        } finally {
            sender.stableChecksums.clear();
        }
    }

    /// Runs the source's protocol for a pass, from the handshake to the final request. Must be called inside
    /// [TransferConnection#run].
    void runPass(Pass pass, TransferConnection wire) throws IOException, InterruptedException {
        Rsync.requireInstalled("source");
        if (!Files.isDirectory(tree.top())) {
            throw new CopyRefusedException("the volume's directory %s does not exist".formatted(tree.top()));
        }
        wire.out.writeInt(Request.PROTOCOL_VERSION);
        wire.out.writeUTF(pass.name());
        wire.out.flush();
        wire.in.readBoolean();
        try (var files = new FileSyncSource(wire, pass, tree, stableChecksums)) {
            switch (pass) {
                case FIRST -> runFirstPass(wire, files);
                case LAST -> runLastPass(wire, files);
            }
        }
        sendAndAwaitAck(Request.FINISH, wire);
    }

    /// Copies the live volume in iterations, as long as the iterations get shorter. Each iteration sends the
    /// changes made during the previous iteration. Then records the unchanged directories, and copies the result
    /// of the flush command.
    private void runFirstPass(TransferConnection wire, FileSyncSource files) throws IOException, InterruptedException {
        Duration before = Duration.ZERO;
        boolean isOver = false;
        for (int round = 1; !isOver || files.hasRsyncFailed(); round++) {
            Stopwatch watch = Stopwatch.start();
            boolean hasSent = files.syncOnce(false, scratch.resolve("root"));
            sendAndAwaitAck(Request.FLUSH, wire);
            Duration took = watch.elapsed();
            // The second round reads all that the first has sent, so its time says nothing.
            boolean hasStoppedShrinking = round > 2 && took.multipliedBy(4).compareTo(before.multipliedBy(3)) > 0;
            isOver |= !hasSent || hasStoppedShrinking || round == FIRST_PASS_ITERATIONS_MAX;
            before = took;
        }
        stableDirectories = files.recordStableDirectories();
        if (flush.isPresent()) {
            flush.get().run();
        }
        if (flush.isPresent() || !stableDirectories.byPath().isEmpty()) {
            files.negotiateSkippedDirectories(stableDirectories);
            do {
                files.syncOnce(false, scratch.resolve("root"));
            } while (files.hasRsyncFailed());
            sendAndAwaitAck(Request.FLUSH, wire);
        }
    }

    /// Sends the remaining changes, and verifies the copy by checksum. After a mismatch, compares all files again
    /// once.
    private void runLastPass(TransferConnection wire, FileSyncSource files) throws IOException, InterruptedException {
        files.negotiateSkippedDirectories(stableDirectories);
        files.syncOnce(false, scratch.resolve("root"));
        if (verifyCopy(wire, files)) {
            return;
        }
        files.negotiateSkippedDirectories(StableDirectories.NONE);
        LOG.log(Level.WARNING, () -> "copy of a volume differs, comparing all files again path=" + tree.top());
        files.syncOnce(true, scratch.resolve("root"));
        if (!verifyCopy(wire, files)) {
            throw new IOException(
                    "the copy differs from the volume after two attempts: check that nothing writes to %s, and that the target's file system keeps all attributes and times"
                            .formatted(tree.top()));
        }
    }

    /// Returns whether the target node's copy has the same tree checksum as the volume.
    private static boolean verifyCopy(TransferConnection wire, FileSyncSource files) throws IOException {
        Request.VERIFY.write(wire);
        wire.out.writeBoolean(true);
        wire.out.flush();
        return files.treeChecksum().equals(Checksum.read(wire.in));
    }

    /// Sends a copy command to the target node, and blocks until the command has been executed.
    private static void sendAndAwaitAck(Request request, TransferConnection wire) throws IOException {
        request.write(wire);
        wire.out.flush();
        wire.in.readBoolean();
    }

    /// Waits until a running copy pass of the volume has ended, and deletes the transfer's temporary files.
    @Override
    public void close() throws IOException {
        try (var _ = HeldLock.lock(passLock)) {
            stableChecksums.clear();
            Subvolumes.delete(scratch);
        }
    }
}
