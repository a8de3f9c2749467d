package io.panal.volumes.keeper;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.KeeperText;
import io.panal.containers.specification.Subvolumes;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.transfer.CopyRefusedException;
import io.panal.volumes.transfer.Pause;
import io.panal.volumes.transfer.RoundMemory;
import io.panal.volumes.transfer.RoundSender;
import io.panal.volumes.transfer.WriteTracker;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends replication rounds of this node's volumes to the nodes that keep the standby replicas. Thread-safe.
final class StandbySources {
    /// Matches another node's request for a volume replication pass: the standby ID, the pass number and an
    /// optional `FINAL`.
    private static final Pattern REQUEST = Pattern.compile("(\\w+) (\\d{1,18}) (FINAL )?ROUND");

    /// Lets the final replication from a faulty node bypass a regular replication that hangs on the disk while
    /// holding the lock. Appending this suffix to the replica's map key selects a separate lock.
    private static final String RESCUE_KEY_SUFFIX = " rescue";
    /// The time between checks while waiting for the leader's permission, or for a replication pass to end.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /// The longest wait at shutdown until the containers paused for replication are resumed.
    private static final Duration THAW_TIMEOUT = Duration.ofSeconds(5);
    /// The longest wait for the leader's authorization to reach this node, after another node has requested the
    /// replication of a volume.
    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(20);
    /// Limits how often the tasks are paused for one volume replication pass. Otherwise the replica's node could
    /// keep the tasks paused by restarting the pass.
    private static final int PAUSES_MAX = 6;

    /// Manages the volume and scratch directories on this node's disk.
    private final VolumeCopies copies;
    /// Flushes and pauses a volume's containers for a consistent copy.
    private final VolumeBackups backups;
    /// The sender's state for each remote replica of this node's volumes, by standby ID.
    private final Map<String, ReplicationState> standbys = new ConcurrentHashMap<>();
    /// Knows which blocks have changed since the last round.
    private final WriteTracker tracker = new WriteTracker();
    /// The local volumes that the leader currently allows to be replicated to other nodes.
    private volatile List<ServedVolume> served = List.of();

    /// A local volume, with the leader's permission to replicate the volume to another node.
    private record ServedVolume(VolumeOrder order, VolumeOrder.ServeStandby serve) {}

    /// The sender's state for a remote volume replica, kept between replication passes. A new connection cancels
    /// the previous connection, which the other node has abandoned.
    private static final class ReplicationState {
        /// Estimates and reserves the heap memory for the next replication pass.
        private final RoundMemory memory = new RoundMemory();
        /// Allows only one replication pass to this replica at a time.
        private final ReentrantLock roundLock = new ReentrantLock();
        /// The newest replication pass in progress, which a new connection cancels.
        private final AtomicReference<Optional<OutgoingRound>> latest = new AtomicReference<>(Optional.empty());
        /// Detects cached file checksums that predate a change of the volume's ownership. Maps each scratch
        /// directory with checksums to the ownership epoch for which the checksums are valid.
        private final Map<Path, Long> scratchEpochs = new HashMap<>();

        /// The number of the replication pass for which containers were last paused.
        private long pausedRound;
        /// Counts how often containers were paused for the same replication pass.
        private int pauses;
    }

    /// A request for one volume replication pass, from the node that keeps the standby replica.
    ///
    /// @param standby the standby's ID
    /// @param isLast whether the pass ends a handover
    record Request(String standby, long round, boolean isLast) {
        /// Parses a volume replication request, `STANDBY NUMBER ROUND` or `STANDBY NUMBER FINAL ROUND`.
        /// Returns empty for another kind of request.
        static Optional<Request> parse(String text) {
            Matcher parts = REQUEST.matcher(text);
            return parts.matches()
                    ? Optional.of(new Request(parts.group(1), Long.parseLong(parts.group(2)), parts.group(3) != null))
                    : Optional.empty();
        }

        /// Formats this volume replication request as `STANDBY NUMBER ROUND` or `STANDBY NUMBER FINAL ROUND`.
        String serialize() {
            return standby + " " + round + (isLast ? " FINAL ROUND" : " ROUND");
        }
    }

    StandbySources(VolumeCopies copies, VolumeBackups backups) {
        this.copies = copies;
        this.backups = backups;
    }

    /// Updates which volumes may be replicated to other nodes, and cancels the passes that are no longer allowed,
    /// without waiting.
    ///
    /// @param readyOrders the leader's instructions for the volumes that are ready on this node
    void updateOrders(List<VolumeOrder> readyOrders) {
        served = readyOrders.stream()
                .flatMap(order -> order.role() instanceof VolumeOrder.Own ownership
                        ? ownership.standby().map(serve -> new ServedVolume(order, serve)).stream()
                        : Stream.<ServedVolume>empty())
                .toList();
        standbys.forEach((id, standby) -> {
            standby.latest.get().filter(sending -> !sending.isAllowed()).ifPresent(OutgoingRound::cancel);
            if (!standby.roundLock.isLocked()
                    && served.stream()
                            .noneMatch(volume -> id.startsWith(volume.serve().standby()))) {
                standbys.remove(id);
            }
        });
        if (tracker.hasUnused(this::uses)) {
            Thread _ = Thread.ofVirtual().name("standby-untrack").start(() -> tracker.retain(this::uses));
        }
    }

    /// Cancels all volume replication, and waits up to 5 s for paused tasks to be resumed, because the next daemon
    /// may not start soon.
    void close() {
        updateOrders(List.of());
        Deadline end = Deadline.after(THAW_TIMEOUT);
        Interrupts.runOrReturn(() -> {
            while (!end.isOver() && standbys.values().stream().anyMatch(standby -> standby.roundLock.isLocked())) {
                Thread.sleep(POLL_INTERVAL);
            }
            while (!end.isOver() && tracker.isTracing()) {
                Thread.sleep(POLL_INTERVAL);
            }
        });
    }

    /// Returns whether the replication of a local volume needs the scratch directory.
    boolean uses(Path scratch) {
        return served.stream().anyMatch(volume -> scratch(volume).equals(scratch));
    }

    /// Returns the directory for the checksums and temporary files of a volume's replication.
    private Path scratch(ServedVolume volume) {
        return copies.outgoing(volume.order().volume(), volume.serve().standby());
    }

    /// Waits until the leader allows another node's replication request, and returns the action that streams the
    /// volumes' changes.
    ///
    /// @throws IOException if no permission arrives in time
    VolumeKeeper.VolumeStream respond(Id<Node> target, Request request) throws IOException, InterruptedException {
        Predicate<ServedVolume> isRequested = volume -> volume.serve().standby().equals(request.standby())
                && volume.serve().to().equals(target)
                && (!request.isLast()
                        || (volume.serve().isLast() && volume.serve().round() == request.round()));
        ServedVolume first = awaitOrder(isRequested);
        boolean isRescue = isRescue(first, request);
        VolumeKeeper.VolumeStream response = socket -> {
            // A regular round may hang on the disk, with its lock.
            ReplicationState standby = standbys.computeIfAbsent(
                    request.standby() + (isRescue ? RESCUE_KEY_SUFFIX : ""), _ -> new ReplicationState());
            var sending = new OutgoingRound(standby, isRequested, request, socket);
            standby.latest.getAndSet(Optional.of(sending)).ifPresent(OutgoingRound::cancel);
            try (var _ = HeldLock.lockInterruptibly(standby.roundLock)) {
                sending.run();
            } finally {
                standby.latest.updateAndGet(latest -> latest.filter(other -> !other.equals(sending)));
            }
        };
        return response.chargedTo(first.order().name());
    }

    /// Returns whether a request is for the final replication pass from a faulty node. Such a pass must not write
    /// to the local disk.
    private static boolean isRescue(ServedVolume volume, Request request) {
        return request.isLast() && volume.serve().handover().equals(Optional.of(VolumeOrder.HandoverRound.RESCUE));
    }

    /// Waits for the leader's instruction to replicate a volume that matches the predicate `test`, and returns
    /// that volume. Throws after [#ORDER_TIMEOUT].
    private ServedVolume awaitOrder(Predicate<ServedVolume> test) throws IOException, InterruptedException {
        for (Deadline end = Deadline.after(ORDER_TIMEOUT); !end.isOver(); Thread.sleep(POLL_INTERVAL)) {
            Optional<ServedVolume> found = served.stream().filter(test).findFirst();
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new IOException(KeeperText.OWNER_LACKS_ORDER.format());
    }

    /// One outgoing replication pass of this node's volumes. Gives the [RoundSender] volume paths, memory and
    /// container pauses, as far as the leader allows.
    private final class OutgoingRound implements RoundSender.Source {
        /// The volumes that this replication pass has opened so far.
        private final List<VolumeOrder> volumes = new CopyOnWriteArrayList<>();
        /// The state that is kept between replication passes to the same replica.
        private final ReplicationState standby;
        /// Selects the local volumes that the requesting node may replicate in this pass.
        private final Predicate<ServedVolume> isRequested;
        /// The sequence number of this replication pass.
        private final long round;
        /// The other node's request that has started this replication pass.
        private final Request request;
        /// The temporary directories to delete after this replication pass. They were created on another disk,
        /// because the volume's disk is faulty.
        private final List<Path> offDiskScratches = new CopyOnWriteArrayList<>();
        /// The connection to the node that keeps the volumes' replicas.
        private final Socket socket;
        /// The heap memory reserved for this replication pass.
        private final MemoryAccount.Claim memory = MemoryAccount.claim("a standby round");

        OutgoingRound(ReplicationState standby, Predicate<ServedVolume> isRequested, Request request, Socket socket) {
            this.standby = standby;
            this.isRequested = isRequested;
            this.request = request;
            this.round = request.round();
            this.socket = socket;
        }

        /// Streams one replication pass to the replica's node, and then releases the memory and temporary
        /// directories.
        void run() throws IOException, InterruptedException {
            boolean hasSucceeded = false;
            try (memory) {
                RoundSender.send(socket, this);
                hasSucceeded = true;
            } finally {
                standby.memory.recordRound(memory, hasSucceeded);
                for (Path scratch : offDiskScratches) {
                    FileTrees.delete(scratch);
                }
            }
        }

        @Override
        public MemoryAccount.Claim reserveMemory() throws IOException, InterruptedException {
            List<Path> data = served.stream()
                    .filter(isRequested)
                    .map(volume -> copies.data(volume.order().name()))
                    .toList();
            standby.memory.reserve(memory, data, request.isLast());
            return memory;
        }

        @Override
        public WriteTracker tracker() {
            return tracker;
        }

        @Override
        public boolean isStopped() {
            return request.isLast();
        }

        /// Returns whether the leader still permits this replication pass for all volumes.
        boolean isAllowed() {
            return served.stream().anyMatch(isRequested) && areAllVolumesServed(_ -> true);
        }

        /// Returns whether the leader still permits replicating each volume of this pass, with an unchanged
        /// ownership epoch. Each permission must also satisfy `test`.
        private boolean areAllVolumesServed(Predicate<ServedVolume> test) {
            return volumes.stream()
                    .allMatch(order -> served.stream()
                            .filter(isRequested.and(test))
                            .anyMatch(candidate -> candidate.order().volume().equals(order.volume())
                                    && candidate.order().epoch() == order.epoch()));
        }

        /// Aborts this replication pass by closing the socket on another thread, because closing may block on
        /// a writer.
        void cancel() {
            Thread _ = Thread.ofVirtual().name("standby-cancel").start(() -> Acceptor.closeQuietly(socket));
        }

        @Override
        public RoundSender.VolumePaths find(String volume) throws IOException, InterruptedException {
            ServedVolume found = awaitOrder(isRequested.and(
                    candidate -> candidate.order().volume().value().equals(volume)));
            String name = found.order().name();
            boolean isRescue = isRescue(found, request);
            if (request.isLast()) {
                // A faulty node may not notice the end of a task that its fence has killed.
                copies.requireNoRunningContainer(name, container -> !(isRescue && container.isOfTask()));
            } else if (found.serve().handover().isPresent()) {
                backups.flush(copies.data(name), VolumeSettings.of(found.order().labels()));
            }
            Path scratch = isRescue ? copies.offDisk(scratch(found)) : scratch(found);
            if (isRescue) {
                FileTrees.delete(scratch);
                offDiskScratches.add(scratch);
            } else if (standby.scratchEpochs.getOrDefault(scratch, 0L)
                    != found.order().epoch()) {
                Subvolumes.delete(scratch);
                standby.scratchEpochs.put(scratch, found.order().epoch());
            }
            volumes.add(found.order());
            return new RoundSender.VolumePaths(copies.data(found.order().name()), scratch);
        }

        @Override
        public void awaitPausePermission() throws InterruptedException {
            while (round == 0 || !areAllVolumesServed(volume -> volume.serve().round() == round)) {
                Thread.sleep(POLL_INTERVAL);
            }
        }

        @Override
        public Pause runWhileFrozen(List<Path> data, Pause.Action work) throws IOException, InterruptedException {
            standby.pauses = standby.pausedRound == round ? standby.pauses + 1 : 1;
            standby.pausedRound = round;
            if (standby.pauses > PAUSES_MAX) {
                throw new CopyRefusedException(KeeperText.PAUSED_TOO_OFTEN.format(PAUSES_MAX));
            }
            return backups.runWhileFrozen(data, work);
        }
    }
}
