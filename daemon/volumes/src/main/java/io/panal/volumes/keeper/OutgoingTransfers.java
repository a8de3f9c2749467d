package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.KeeperText;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.system.HeldLock;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.transfer.Pass;
import io.panal.volumes.transfer.VolumeSender;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sends this node's volumes to the target nodes of volume moves. Thread-safe.
final class OutgoingTransfers {
    private static final System.Logger LOG = System.getLogger(OutgoingTransfers.class.getName());

    /// Manages the volume and scratch directories on this node's disk.
    private final VolumeCopies copies;
    /// Creates the senders that copy a volume to another node. A sender also runs the volume's flush command,
    /// which makes the application write out its data.
    private final VolumeBackups backups;
    /// The volume moves from this node that are in progress, by scratch directory.
    private final Map<Path, Transfer> transfers = new ConcurrentHashMap<>();

    /// A target node's request for a copy pass of a volume, sent as `VOLUME TRANSFER PASS`.
    record Request(Id<Volume> volume, String transfer, Pass pass) {
        /// Matches a serialized copy request: the volume ID, the transfer ID, and `FIRST` or `LAST`.
        private static final Pattern FORM = Pattern.compile("(\\w+) (\\w+) (FIRST|LAST)");

        /// Parses another node's request for a volume copy, in the form `VOLUME TRANSFER PASS`.
        static Request parse(String text) throws IOException {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw new IOException(KeeperText.VOLUME_REQUEST_UNREADABLE.format());
            }
            return new Request(new Id<>(parts.group(1)), parts.group(2), Pass.valueOf(parts.group(3)));
        }

        /// Formats this request for a volume copy as `VOLUME TRANSFER PASS`.
        String serialize() {
            return "%s %s %s".formatted(volume, transfer, pass);
        }
    }

    /// The sending side of a single volume's move, across passes and retries. A new connection closes the previous
    /// connection, which the target has abandoned.
    private static final class Transfer {
        /// Streams the volume's files to the target node, and keeps checksums between passes.
        private final VolumeSender sender;
        /// Allows only one copy pass of the volume at a time.
        private final ReentrantLock passLock = new ReentrantLock();
        /// The target node's newest connection, which is closed when the target reconnects.
        private final AtomicReference<Optional<Socket>> latestSocket = new AtomicReference<>(Optional.empty());

        Transfer(VolumeSender sender) {
            this.sender = sender;
        }

        /// Streams one copy pass of the volume to the target node, after closing the target's previous
        /// connection.
        void send(Pass pass, Socket to) throws IOException, InterruptedException {
            latestSocket.getAndSet(Optional.of(to)).ifPresent(Acceptor::closeQuietly);
            try (var _ = HeldLock.lockInterruptibly(passLock)) {
                sender.send(pass, to);
            }
        }

        /// Aborts any running copy pass, and deletes the move's temporary files.
        void close() {
            latestSocket.get().ifPresent(Acceptor::closeQuietly);
            passLock.lock();
            try {
                sender.close();
            } catch (IOException failed) {
                LOG.log(WARNING, "could not remove the temporary files of a move", failed);
            } finally {
                passLock.unlock();
            }
        }
    }

    OutgoingTransfers(VolumeCopies copies, VolumeBackups backups) {
        this.backups = backups;
        this.copies = copies;
    }

    /// Prepares the requested copy pass of a volume, and returns the action that streams the pass to the target
    /// node.
    ///
    /// @param order the leader's instruction that allows the request
    /// @throws IOException if a standalone container runs with the volume, because such a container would not
    ///     follow the volume; for the last pass, if any container runs with the volume
    VolumeKeeper.VolumeStream respond(VolumeOrder order, Request request) throws IOException {
        String name = order.name();
        copies.requireNoRunningContainer(
                name,
                container ->
                        request.pass() == Pass.LAST || container.plan().origin().owner() instanceof Owner.User);
        boolean hasFailedDisk = copies.findWriteFailure().isPresent();
        Transfer sending = transfers.computeIfAbsent(
                copies.outgoing(request.volume(), request.transfer()),
                scratch -> new Transfer(backups.sender(
                        copies.data(name),
                        VolumeSettings.of(hasFailedDisk ? Map.of() : order.labels()),
                        hasFailedDisk ? copies.offDisk(scratch) : scratch)));
        return socket -> sending.send(request.pass(), socket);
    }

    /// Returns whether a volume move in progress needs the scratch directory.
    boolean uses(Path scratch) {
        return transfers.containsKey(scratch);
    }

    /// Ends all moves that are no longer desired, without waiting.
    ///
    /// @param desired the scratch directories of the moves to keep, from [VolumeCopies#outgoing]
    void cancelAllExcept(Set<Path> desired) {
        transfers.forEach((scratch, sending) -> {
            if (!desired.contains(scratch) && transfers.remove(scratch, sending)) {
                Thread _ = Thread.ofVirtual().name("volume-sent").start(sending::close);
            }
        });
    }
}
