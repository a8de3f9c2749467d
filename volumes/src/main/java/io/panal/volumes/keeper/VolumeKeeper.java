package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.volumes.backup.BackupTrials;
import io.panal.volumes.backup.VolumeBackups;
import io.panal.volumes.backup.VolumeRestores;
import io.panal.volumes.docker.VolumeCarrier;
import io.panal.volumes.transfer.Pass;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes this node's volumes match the leader's orders, and reports how far that has come.
///
/// One thread goes through all orders in each round. Copies and backups run beside it, and end when their orders do.
public final class VolumeKeeper implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(VolumeKeeper.class.getName());
    private static final Duration BUSY_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration IDLE_POLL_INTERVAL = Duration.ofSeconds(10);

    /// A node with many volumes pauses after each round, or constant news would keep one CPU busy with rounds.
    private static final Duration PAUSE_PER_ORDER = Duration.ofMillis(2);

    private static final int UNPACED_ORDERS = 100;
    private static final int PACED_ORDERS_MAX = 1000;
    /// How long a task waits for its volume, for example until its predecessor has stopped.
    private static final Duration TASK_TIMEOUT = Duration.ofMinutes(2);

    /// How long a target waits for this node to get the same orders.
    private static final Duration TARGET_TIMEOUT = Duration.ofSeconds(20);

    /// More steps than any order needs.
    private static final int STEPS_MAX = 4;

    /// A move copies so many volumes at once. Each copy has threads and buffers, and a group may have hundreds.
    private static final int JOBS_PER_TRANSFER_MAX = 8;

    private static final long FREE_STEP_BYTES = 16 << 20;

    private final KeeperHost host;
    private final VolumeCarrier carrier;
    private final VolumeCopies copies;
    private final IncomingTransfers incomingTransfers;
    private final OutgoingTransfers outgoingTransfers;
    private final VolumeUpkeep upkeep;
    private final BackupJobs backups;
    private final StandbyJobs standbys;
    private final StandbySources sources;
    private final VolumeDisks disks = new VolumeDisks();
    private final Semaphore wakeUps = new Semaphore(0);
    private final Map<JobKey, VolumeJob> jobs = new ConcurrentHashMap<>();
    private final AtomicLong startedCycles = new AtomicLong();
    private final AtomicBoolean needsFullReport = new AtomicBoolean();
    private volatile Optional<List<VolumeOrder>> orders = Optional.empty();
    private volatile Optional<Thread> thread = Optional.empty();
    private Optional<Long> freeBytes = Optional.empty();
    private CycleResult latest = new CycleResult(0, List.of(), Map.of());

    /// Sends a volume to the target of its move.
    public interface VolumeStream {
        void send(Socket to) throws IOException, InterruptedException;

        /// Returns this response with its memory charged to the owner of a volume.
        default VolumeStream chargedTo(String volume) {
            return to -> MemoryOwner.ofVolume(volume).call(() -> {
                send(to);
                return true;
            });
        }
    }

    /// @param id the id of a transfer
    private record JobKey(Id<Volume> volume, String id, Volume.Phase phase) {}

    /// @param owned what has become of the volumes that this node owns, by their names
    private record CycleResult(long number, List<VolumeOrder> orders, Map<String, VolumeReports.OrderStatus> owned) {}

    /// @param node this one
    public VolumeKeeper(KeeperHost host, VolumeBackups volumeBackups, Id<Node> node, BackupTrials trials, VolumeCarrier carrier) {
        this.carrier = carrier;
        this.host = host;
        this.copies = new VolumeCopies(host, node);
        VolumeRestores restores = volumeBackups.restores(trials);
        this.incomingTransfers = new IncomingTransfers(host, copies, restores);
        this.outgoingTransfers = new OutgoingTransfers(copies, volumeBackups);
        this.backups = new BackupJobs(copies, volumeBackups, restores, this::wakeUp);
        this.standbys = new StandbyJobs(host, copies, incomingTransfers, this::wakeUp);
        this.sources = new StandbySources(copies, volumeBackups);
        this.upkeep = new VolumeUpkeep(copies, this::isNeeded, this::wakeUp);
    }

    /// @param leader must not block; drops the message if no session is open
    public void start(Consumer<VolumeReports> leader) {
        host.registerKeeper(Optional.of(this));
        carrier.attachSwarm(Optional.of(new CarriedPins(copies, () -> orders, this)));
        // A round reads the files of each volume, and would hold one of the few carriers of virtual threads meanwhile.
        thread = Optional.of(LastingThreads.platform("volumes").start(() -> run(leader)));
    }

    /// The leader of a new session needs all reports again.
    public void onSessionOpened() {
        needsFullReport.set(true);
        wakeUp();
    }

    /// Call this before the agent gets the same orders. Does not block.
    public void onOrders(List<VolumeOrder> next) {
        if (!orders.equals(Optional.of(next))) {
            orders = Optional.of(next);
            wakeUp();
        }
    }

    /// A named volume was created or removed. Does not block.
    public void wakeUp() {
        wakeUps.release();
    }

    /// Call this before a task's container is removed: it may be the only sign that its own program has emptied a
    /// volume.
    public void beforeContainerRemoval(String container) {
        host.containers().find(container).ifPresent(copies::recordEmptiedVolumes);
    }

    /// Waits until a task's volumes are here with their present data.
    ///
    /// @throws IOException if one is not, with the reason for the user
    public void awaitVolumes(List<Assignment.Claim> claims) throws IOException, InterruptedException {
        Deadline end = Deadline.after(TASK_TIMEOUT);
        if (claims.isEmpty()) {
            return;
        }
        CycleResult round = awaitCycle(
                latest -> claims.stream()
                        .noneMatch(claim -> latest.owned().get(claim.name()) instanceof VolumeReports.Waiting),
                end);
        for (Assignment.Claim claim : claims) {
            String name = claim.name();
            switch (round.owned().get(name)) {
                case VolumeReports.Kept _ -> {}
                case VolumeReports.Waiting(String reason) ->
                    throw new IOException("volume %s is not ready: %s".formatted(name, reason));
                case VolumeReports.Missing _ ->
                    throw new IOException("volume %s is missing on its node".formatted(name));
                case null, default -> throw new IOException("volume %s no longer belongs to this node".formatted(name));
            }
        }
    }

    /// @param mounts those of a task, with their placeholders filled in
    /// @throws IOException if Docker still has the files of one
    public void requireCarried(List<ContainerSpec.Mount> mounts) throws IOException {
        for (ContainerSpec.Mount mount : mounts) {
            if (VolumeUse.isNamedAndLocal(mount)) {
                carrier.requireCarried(mount.source(), mount.volumeLabels());
            }
        }
    }

    /// A round's report has left when the next round ends.
    void awaitReport() throws InterruptedException {
        Deadline end = Deadline.after(TARGET_TIMEOUT);
        CycleResult _ = awaitCycle(_ -> true, end);
        CycleResult _ = awaitCycle(_ -> true, end);
    }

    /// The first round that begins after this call and meets the condition; at the deadline, the last one.
    private synchronized CycleResult awaitCycle(Predicate<CycleResult> condition, Deadline end) throws InterruptedException {
        long seen = startedCycles.get();
        wakeUp();
        while ((latest.number() <= seen || !condition.test(latest)) && !end.isOver()) {
            wait(Math.max(1, end.remaining().toMillis()));
        }
        return latest;
    }

    private synchronized void publishCycle(CycleResult round) {
        latest = round;
        notifyAll();
    }

    /// @param text the target's request
    /// @throws IOException if no order allows it
    public VolumeStream respond(Id<Node> target, String text) throws IOException, InterruptedException {
        Optional<StandbySources.Request> renewal = StandbySources.Request.parse(text);
        if (renewal.isPresent()) {
            // A volume that has vanished since the last look must not empty its standby.
            CycleResult _ = awaitCycle(_ -> true, Deadline.after(TARGET_TIMEOUT));
            return sources.respond(target, renewal.get());
        }
        OutgoingTransfers.Request request = OutgoingTransfers.Request.parse(text);
        Function<CycleResult, Optional<VolumeOrder>> allowed = round -> round.orders().stream()
                .filter(order -> order.volume().equals(request.volume())
                        && round.owned().get(order.name()) instanceof VolumeReports.Kept)
                .filter(order -> sendOrderOf(order)
                        .filter(send -> send.transfer().equals(request.transfer())
                                && send.to().equals(target)
                                && !send.isFailback())
                        .filter(send -> send.isLast() || request.pass() == Pass.FIRST)
                        .isPresent())
                .findFirst();
        Optional<VolumeOrder> found =
                allowed.apply(awaitCycle(round -> allowed.apply(round).isPresent(), Deadline.after(TARGET_TIMEOUT)));
        if (found.isEmpty()) {
            throw new IOException(
                    "the source has no order to send this volume: check its connection to the managers, and try again");
        }
        String name = found.get().name();
        return MemoryOwner.ofVolume(name)
                .call(() -> outgoingTransfers.respond(found.get(), request))
                .chargedTo(name);
    }

    private static Optional<VolumeOrder.Send> sendOrderOf(VolumeOrder order) {
        return order.role() instanceof VolumeOrder.Own ownership ? ownership.send() : Optional.empty();
    }

    private void run(Consumer<VolumeReports> leader) {
        Optional<VolumeReports> lastReports = Optional.empty();
        List<List<Object>> lastUpkeepKeys = List.of();
        Duration pause = IDLE_POLL_INTERVAL;
        try {
            while (true) {
                awaitNextCycle(pause, lastReports.map(VolumeReports::inDocker).orElse(List.of()));
                int _ = wakeUps.drainPermits();
                long number = startedCycles.incrementAndGet();
                if (orders.isEmpty()) {
                    continue;
                }
                List<VolumeOrder> currentOrders = orders.get();
                VolumeReports reports = carrier.runExclusively(() -> runCycle(number, currentOrders));
                if (needsFullReport.getAndSet(false) || !lastReports.equals(Optional.of(reports))) {
                    leader.accept(reports);
                    lastReports = Optional.of(reports);
                }
                List<List<Object>> upkeepKeys =
                        currentOrders.stream().map(VolumeKeeper::upkeepKey).toList();
                if (!upkeepKeys.equals(lastUpkeepKeys)) {
                    lastUpkeepKeys = upkeepKeys;
                    upkeep.updateVolumes(currentOrders.stream()
                            .filter(order -> order.role() instanceof VolumeOrder.Own)
                            .map(VolumeOrder::name)
                            .toList());
                }
                boolean isBusy = jobs.values().stream().anyMatch(VolumeJob::isRunning)
                        || backups.isBusy()
                        || standbys.isBusy()
                        || disks.isBusy()
                        || reports.reports().stream()
                                .anyMatch(report -> report.news() instanceof VolumeReports.Waiting);
                pause = isBusy ? BUSY_POLL_INTERVAL : IDLE_POLL_INTERVAL;
                Thread.sleep(
                        PAUSE_PER_ORDER.multipliedBy(Math.clamp(currentOrders.size() - UNPACED_ORDERS, 0, PACED_ORDERS_MAX)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Docker does not say when its volumes change, so a server that has it is looked at more often.
    private void awaitNextCycle(Duration pause, List<String> inDocker) throws InterruptedException {
        Deadline end = Deadline.after(pause);
        Duration step = carrier.hasDocker() ? BUSY_POLL_INTERVAL : pause;
        boolean isDue = false;
        while (!isDue) {
            isDue = wakeUps.tryAcquire(step.toMillis(), TimeUnit.MILLISECONDS)
                    || step.equals(pause)
                    || end.isOver()
                    || !volumesStillInDocker().equals(inDocker);
        }
    }

    private List<String> volumesStillInDocker() {
        return carrier.listUncarried().stream().limit(VolumeReports.UNCLAIMED_MAX).toList();
    }

    /// The start and the end of a standby's round are no reason to measure all volumes.
    private static List<Object> upkeepKey(VolumeOrder order) {
        Object role = switch (order.role()) {
            case VolumeOrder.KeepStandby keep -> keep.standby();
            case VolumeOrder.Own owner ->
                List.of(
                        owner.state(),
                        owner.users(),
                        owner.send(),
                        owner.backup(),
                        owner.check(),
                        owner.standby().map(VolumeOrder.ServeStandby::standby));
            case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.Receive _, VolumeOrder.DeleteStandby _ ->
                order.role();
        };
        return List.of(order.volume(), order.epoch(), order.labels(), role);
    }

    private VolumeReports runCycle(long number, List<VolumeOrder> currentOrders) {
        Map<JobKey, VolumeJob.Operation> desiredJobs = new LinkedHashMap<>();
        Map<String, VolumeReports.OrderStatus> owned = new TreeMap<>();
        List<VolumeReports.Report> reports = new ArrayList<>();
        for (VolumeOrder order : currentOrders) {
            Optional<Volume.DiskFault> diskFault = findDiskFault(order);
            Optional<VolumeReports.OrderStatus> volumeStatus = applyOrder(order, diskFault);
            if (order.role() instanceof VolumeOrder.Own) {
                volumeStatus.ifPresent(latest -> owned.put(order.name(), latest));
            }
            Optional<JobKey> jobKey = planJob(order, desiredJobs);
            Stream.concat(jobKey.map(jobs::get).flatMap(VolumeJob::status).stream(), volumeStatus.stream())
                    .forEach(status ->
                            reports.add(new VolumeReports.Report(order.volume(), order.epoch(), status, diskFault)));
        }
        sources.updateOrders(currentOrders.stream()
                .filter(order -> owned.get(order.name()) instanceof VolumeReports.Kept)
                .toList());
        publishCycle(new CycleResult(number, currentOrders, owned));
        reconcileJobs(desiredJobs);
        reports.addAll(standbys.reconcile(currentOrders));
        reports.addAll(backups.reconcile(currentOrders, order -> owned.get(order.name()) instanceof VolumeReports.Kept));
        outgoingTransfers.cancelAllExcept(currentOrders.stream()
                .flatMap(order -> sendOrderOf(order).map(send -> copies.outgoing(order.volume(), send.transfer())).stream())
                .collect(Collectors.toSet()));
        Map<String, Volume.Content> unclaimed = findUnclaimed(currentOrders, reports::add);
        return new VolumeReports(
                reports.stream().limit(VolumeReports.REPORTS_MAX).toList(), unclaimed, freeBytes(), volumesStillInDocker());
    }

    /// Follows the disk only in steps of an eighth, because each change is a report.
    private Optional<Long> freeBytes() {
        try {
            long bytes = copies.freeBytes();
            freeBytes = freeBytes
                    .filter(reported -> Math.abs(bytes - reported) <= Math.max(reported / 8, FREE_STEP_BYTES))
                    .or(() -> Optional.of(bytes));
        } catch (IOException _) {
            freeBytes = Optional.empty();
        }
        return freeBytes;
    }

    private Optional<Volume.DiskFault> findDiskFault(VolumeOrder order) {
        boolean hasCopy = order.role() instanceof VolumeOrder.Own || order.role() instanceof VolumeOrder.Hold;
        return hasCopy
                ? disks.findFault(copies.data(order.name()))
                        .or(() -> disks.findFault(host.volumes().root()))
                : Optional.empty();
    }

    /// @return empty if there is nothing to report
    private Optional<VolumeReports.OrderStatus> applyOrder(VolumeOrder order, Optional<Volume.DiskFault> diskFault) {
        Optional<String> delay = standbys.findPromotionDelay(order);
        if (delay.isPresent()) {
            return delay.map(VolumeReports.Waiting::new);
        }
        try {
            for (int steps = 0; steps < STEPS_MAX; steps++) {
                VolumeCustody.LocalState held = copies.inspectLocalCopy(order);
                VolumeCustody.Step step = VolumeCustody.next(order, held);
                switch (skipsMark(step, diskFault) ? VolumeCustody.Step.KEPT : step) {
                    case CLAIM -> {
                        carrier.requireCarried(order.name(), order.labels());
                        copies.claim(order);
                    }
                    case INSTALL -> copies.install(order, ((VolumeOrder.Own) order.role()).arrival());
                    case SET_ASIDE -> copies.setAside(order.name(), order.role().equals(new VolumeOrder.Release(true)));
                    case DELETE -> copies.delete(order.name());
                    case FREEZE -> copies.freeze(order.name());
                    case THAW -> copies.thaw(order.name());
                    case KEPT -> {
                        return Optional.of(new VolumeReports.Kept(held.epoch(), upkeep.sizeBytes(order.name()), ""));
                    }
                    case MISSING -> {
                        return Optional.of(new VolumeReports.Missing());
                    }
                    case GONE -> {
                        return Optional.of(new VolumeReports.Gone());
                    }
                    case RELEASED -> {
                        return Optional.of(new VolumeReports.Released());
                    }
                    case NOTHING -> {
                        return Optional.empty();
                    }
                }
            }
            throw new IOException("something else keeps changing the volume");
        } catch (IOException failed) {
            return Optional.of(new VolumeReports.Waiting(String.valueOf(failed.getMessage())));
        }
    }

    /// Returns whether to do without the mark that freezes a volume: a failed disk takes neither the mark nor a
    /// container's writes.
    private static boolean skipsMark(VolumeCustody.Step step, Optional<Volume.DiskFault> diskFault) {
        return diskFault.equals(Optional.of(Volume.DiskFault.FAILED))
                && (step == VolumeCustody.Step.FREEZE || step == VolumeCustody.Step.THAW);
    }

    /// Adds the long work that an order asks for to `desiredJobs`.
    private Optional<JobKey> planJob(VolumeOrder order, Map<JobKey, VolumeJob.Operation> desiredJobs) {
        if (order.role() instanceof VolumeOrder.Receive receive && receive.phase() != Volume.Phase.STOPPING) {
            var key = new JobKey(order.volume(), receive.transfer(), receive.phase());
            desiredJobs.put(
                    key,
                    progress -> MemoryOwner.ofVolume(order.name()).call(() -> incomingTransfers.receive(order, receive, progress)));
            return Optional.of(key);
        }
        return sendOrderOf(order).filter(VolumeOrder.Send::isFailback).map(send -> {
            var key = new JobKey(
                    order.volume(), send.transfer(), send.isLast() ? Volume.Phase.FINISHING : Volume.Phase.COPYING);
            desiredJobs.put(
                    key,
                    _ -> copies.isUnwritten(order, send.isLast())
                            ? new VolumeReports.Copied(key.id(), key.phase(), new Volume.Progress(0, 0, true))
                            : new VolumeReports.Failed(key.id(), "the volume was written to"));
            return key;
        });
    }

    /// Work on a volume begins only after the work before it has ended.
    private void reconcileJobs(Map<JobKey, VolumeJob.Operation> desiredJobs) {
        jobs.forEach((key, job) -> {
            if (!desiredJobs.containsKey(key)) {
                job.cancel();
            }
        });
        jobs.entrySet()
                .removeIf(entry ->
                        !desiredJobs.containsKey(entry.getKey()) && !entry.getValue().isRunning());
        Map<String, Integer> running = new HashMap<>();
        jobs.forEach((key, job) -> running.merge(key.id(), job.isRunning() ? 1 : 0, Integer::sum));
        desiredJobs.forEach((key, body) -> {
            if (!jobs.containsKey(key)
                    && running.getOrDefault(key.id(), 0) < JOBS_PER_TRANSFER_MAX
                    && jobs.keySet().stream().noneMatch(other -> other.volume().equals(key.volume()))) {
                jobs.put(key, new VolumeJob(key.id(), body, this::wakeUp));
                running.merge(key.id(), 1, Integer::sum);
            }
        });
    }

    /// @param unordered gets a report for each of them that is a copy of a pinned volume
    private Map<String, Volume.Content> findUnclaimed(List<VolumeOrder> present, Consumer<VolumeReports.Report> unordered) {
        // A restored swarm may take this node for the standby of a volume that it has taken over since.
        Set<Id<Volume>> ordered = present.stream()
                .filter(order -> !(order.role() instanceof VolumeOrder.KeepStandby
                        || order.role() instanceof VolumeOrder.DeleteStandby))
                .map(VolumeOrder::volume)
                .collect(Collectors.toSet());
        Map<String, Volume.Content> found = new TreeMap<>();
        try {
            for (String name : copies.listNamedVolumes()) {
                if (found.size() == VolumeReports.UNCLAIMED_MAX) {
                    break;
                }
                inspectIfUnclaimed(name, ordered, unordered).ifPresent(content -> found.put(name, content));
            }
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not list the volumes reason=" + failed.getMessage());
        }
        return found;
    }

    private Optional<Volume.Content> inspectIfUnclaimed(
            String name, Set<Id<Volume>> ordered, Consumer<VolumeReports.Report> unordered) {
        try {
            Optional<VolumeCopies.Claim> claim = copies.readClaim(name);
            if (claim.filter(held -> ordered.contains(held.volume())).isPresent()) {
                return Optional.empty();
            }
            claim.ifPresent(held -> unordered.accept(
                    new VolumeReports.Report(held.volume(), held.epoch(), new VolumeReports.Unordered())));
            return Optional.of(copies.content(name)).filter(content -> content != Volume.Content.NOTHING);
        } catch (IOException damaged) {
            // A task that needs it then comes here and shows the damage, instead of starting elsewhere without data.
            return Optional.of(Volume.Content.FILLED);
        }
    }

    private boolean isNeeded(Path directory) {
        if (orders.isEmpty()) {
return true;
}
boolean isUsedByTransfer = outgoingTransfers.uses(directory) || sources.uses(directory) || standbys.uses(directory);
boolean isUsedByJob = jobs.keySet().stream().anyMatch(work -> copies.incoming(work.volume(), work.id()).equals(directory));
return isUsedByTransfer || isUsedByJob || orders.get().stream().anyMatch(order -> switch (order.role()) {
                    case VolumeOrder.Own ownership ->
                        copies.incoming(order.volume(), ownership.arrival()).equals(directory);
                    case VolumeOrder.Receive receive ->
                        copies.incoming(order.volume(), receive.transfer()).equals(directory);
                    case VolumeOrder.KeepStandby keep ->
                        copies.incoming(order.volume(), keep.standby()).equals(directory);
                    case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.DeleteStandby _ -> false;
                });
    }

    /// Why a user may not remove a volume; empty if they may.
    public Optional<String> findRemovalObstacle(String name) throws IOException {
        if (orders.isEmpty()) {
            return copies.readClaim(name)
                    .map(
                            _ ->
                                    "the volume is pinned to this node, and no manager has said yet whether services use it: try again later");
        }
        return orders.get().stream()
                .filter(order -> order.name().equals(name))
                .flatMap(order -> switch (order.role()) {
                    case VolumeOrder.Own ownership
                    when !ownership.users().isEmpty() ->
                        Stream.of("volume is in use - service " + String.join(", ", ownership.users()));
                    case VolumeOrder.Own ownership ->
                        ownership.send().stream().map(_ -> "volume is in use - it is moving to another node");
                    case VolumeOrder.Hold _ ->
                        Stream.of("volume is in use - its new node has not confirmed its copy yet");
                    case VolumeOrder.Release _,
                            VolumeOrder.Receive _,
                            VolumeOrder.KeepStandby _,
                            VolumeOrder.DeleteStandby _ -> Stream.<String>empty();
                })
                .findFirst();
    }

    /// A user removes a volume on purpose.
    public void recordRemoval(String name) throws IOException {
        Optional<VolumeCopies.Claim> claim = copies.readClaim(name);
        if (claim.isPresent()) {
            copies.recordRemoval(claim.get());
        }
    }

    /// Ends all work. The next daemon continues it.
    @Override
    public void close() {
        host.registerKeeper(Optional.empty());
        carrier.attachSwarm(Optional.empty());
        thread.ifPresent(Thread::interrupt);
        upkeep.close();
        jobs.values().forEach(VolumeJob::cancel);
        backups.cancel();
        standbys.cancel();
        sources.close();
        outgoingTransfers.cancelAllExcept(Set.of());
    }
}
