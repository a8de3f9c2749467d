package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.containers.plan.Owner;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.model.Id;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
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

    private final VolumeCopies copies;
    private final VolumeBackups backups;
    private final Map<Path, Transfer> transfers = new ConcurrentHashMap<>();

    /// A target node's request for a copy pass of a volume, sent as `VOLUME TRANSFER PASS`.
    record Request(Id<Volume> volume, String transfer, Pass pass) {
        private static final Pattern FORM = Pattern.compile("(\\w+) (\\w+) (FIRST|LAST)");

        static Request parse(String text) throws IOException {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw new IOException("the request for a volume cannot be read: do all nodes run the same version?");
            }
            return new Request(new Id<>(parts.group(1)), parts.group(2), Pass.valueOf(parts.group(3)));
        }

        String serialize() {
            return "%s %s %s".formatted(volume, transfer, pass);
        }
    }

    /// The sending side of a single volume's move, across passes and retries. A new connection closes the previous
    /// connection, which the target has abandoned.
    private static final class Transfer {
        private final VolumeSender sender;
        private final ReentrantLock passLock = new ReentrantLock();
        private final AtomicReference<Optional<Socket>> latestSocket = new AtomicReference<>(Optional.empty());

        Transfer(VolumeSender sender) {
            this.sender = sender;
        }

        void send(Pass pass, Socket to) throws IOException, InterruptedException {
            latestSocket.getAndSet(Optional.of(to)).ifPresent(Acceptor::closeQuietly);
            try (var _ = HeldLock.lockInterruptibly(passLock)) {
                sender.send(pass, to);
            }
        }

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

    /// Prepares the requested copy pass, and returns the action that streams the pass to the target.
    ///
    /// @param order the leader's order that allows the request
    /// @throws IOException if a standalone container, which would not follow the volume, runs with the volume; for
    ///     the last pass, if any container does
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
