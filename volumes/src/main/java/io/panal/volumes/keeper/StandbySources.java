package io.panal.volumes.keeper;

import io.panal.containers.specification.Subvolumes;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.VolumeSettings;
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
    private static final Pattern REQUEST = Pattern.compile("(\\w+) (\\d{1,18}) (FINAL )?ROUND");

    /// The suffix of the map key under which a rescue round, the final round from a faulty node, has a lock
    /// separate from the regular rounds.
    private static final String RESCUE_KEY_SUFFIX = " rescue";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration THAW_TIMEOUT = Duration.ofSeconds(5);
    /// The time for which a standby's request waits until this node has received the matching orders.
    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(20);
    /// Limits the pauses of the tasks for a single round, so that a standby's node cannot keep the tasks paused by
    /// restarting the round.
    private static final int PAUSES_MAX = 6;

    private final VolumeCopies copies;
    private final VolumeBackups backups;
    private final Map<String, ReplicationState> standbys = new ConcurrentHashMap<>();
    private volatile List<ServedVolume> served = List.of();

    /// A local volume whose order allows replication to a standby.
    private record ServedVolume(VolumeOrder order, VolumeOrder.ServeStandby serve) {}

    /// The source's state for a standby that lasts between rounds. A new connection cancels the previous
    /// connection, which the other node has abandoned.
    private static final class ReplicationState {
        private final RoundMemory memory = new RoundMemory();
        private final ReentrantLock roundLock = new ReentrantLock();
        private final AtomicReference<Optional<OutgoingRound>> latest = new AtomicReference<>(Optional.empty());
        /// The volume epoch of the cached checksums in each scratch directory that this daemon has filled.
        private final Map<Path, Long> scratchEpochs = new HashMap<>();

        private long pausedRound;
        private int pauses;
    }

    /// A request from a standby's node for a replication round.
    ///
    /// @param standby the standby's ID
    /// @param isLast whether the round ends a handover
    record Request(String standby, long round, boolean isLast) {
        /// Parses `STANDBY NUMBER ROUND` or `STANDBY NUMBER FINAL ROUND`, and returns empty for another kind
        /// of request.
        static Optional<Request> parse(String text) {
            Matcher parts = REQUEST.matcher(text);
            return parts.matches()
                    ? Optional.of(new Request(parts.group(1), Long.parseLong(parts.group(2)), parts.group(3) != null))
                    : Optional.empty();
        }

        String serialize() {
            return standby + " " + round + (isLast ? " FINAL ROUND" : " ROUND");
        }
    }

    StandbySources(VolumeCopies copies, VolumeBackups backups) {
        this.copies = copies;
        this.backups = backups;
    }

    /// Adopts new orders, and cancels the replication rounds that the orders do not allow, without waiting.
    ///
    /// @param readyOrders the orders of the volumes that are ready on this node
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
    }

    /// Cancels all rounds, and waits up to 5 s for paused tasks to be resumed, because the next daemon may not
    /// start soon.
    void close() {
        updateOrders(List.of());
        Deadline end = Deadline.after(THAW_TIMEOUT);
        Interrupts.runOrReturn(() -> {
            while (!end.isOver() && standbys.values().stream().anyMatch(standby -> standby.roundLock.isLocked())) {
                Thread.sleep(POLL_INTERVAL);
            }
        });
    }

    boolean uses(Path scratch) {
        return served.stream().anyMatch(volume -> scratch(volume).equals(scratch));
    }

    private Path scratch(ServedVolume volume) {
        return copies.outgoing(volume.order().volume(), volume.serve().standby());
    }

    /// Waits for an order that allows a standby's request, and returns the action that streams the replication
    /// round.
    ///
    /// @throws IOException if no order allows the request in time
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

    /// Returns whether a request is for the final round from a faulty node, which must not write to the local
    /// disk.
    private static boolean isRescue(ServedVolume volume, Request request) {
        return request.isLast() && volume.serve().handover().equals(Optional.of(VolumeOrder.HandoverRound.RESCUE));
    }

    private ServedVolume awaitOrder(Predicate<ServedVolume> test) throws IOException, InterruptedException {
        for (Deadline end = Deadline.after(ORDER_TIMEOUT); !end.isOver(); Thread.sleep(POLL_INTERVAL)) {
            Optional<ServedVolume> found = served.stream().filter(test).findFirst();
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new IOException(
                "the volume's node lacks the volume, or the order to send it: check its connection to the managers");
    }

    /// Supplies a [RoundSender] with volumes, memory and pauses for a single replication round, as far as the
    /// current orders allow.
    private final class OutgoingRound implements RoundSender.Source {
        private final List<VolumeOrder> volumes = new CopyOnWriteArrayList<>();
        private final ReplicationState standby;
        private final Predicate<ServedVolume> isRequested;
        private final long round;
        private final Request request;
        private final List<Path> offDiskScratches = new CopyOnWriteArrayList<>();
        private final Socket socket;
        private final MemoryAccount.Claim memory = MemoryAccount.claim("a standby round");

        OutgoingRound(ReplicationState standby, Predicate<ServedVolume> isRequested, Request request, Socket socket) {
            this.standby = standby;
            this.isRequested = isRequested;
            this.request = request;
            this.round = request.round();
            this.socket = socket;
        }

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
        public boolean isStopped() {
            return request.isLast();
        }

        boolean isAllowed() {
            return served.stream().anyMatch(isRequested) && areAllVolumesServed(_ -> true);
        }

        /// Returns whether each volume of this round still has an order with the same epoch that passes the
        /// test.
        private boolean areAllVolumesServed(Predicate<ServedVolume> test) {
            return volumes.stream()
                    .allMatch(order -> served.stream()
                            .filter(isRequested.and(test))
                            .anyMatch(candidate -> candidate.order().volume().equals(order.volume())
                                    && candidate.order().epoch() == order.epoch()));
        }

        /// Cancels the round by closing the socket on another thread, because closing may block on a writer.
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
                throw new CopyRefusedException("the tasks were paused %d times for this round".formatted(PAUSES_MAX));
            }
            return backups.runWhileFrozen(data, work);
        }
    }
}
