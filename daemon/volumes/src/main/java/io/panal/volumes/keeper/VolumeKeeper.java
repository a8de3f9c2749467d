package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.KeeperText;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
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

/// Reconciles the volumes bound to this node with the desired state from the leader, and reports the progress.
///
/// A single thread processes all volumes in each pass. Transfers and backups run as background jobs, and are
/// cancelled when no longer desired.
public final class VolumeKeeper implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(VolumeKeeper.class.getName());
    /// The time between volume reconciliation passes while a job runs or a volume is not ready.
    private static final Duration BUSY_POLL_INTERVAL = Duration.ofSeconds(1);
    /// The time between volume reconciliation passes while nothing is in progress.
    private static final Duration IDLE_POLL_INTERVAL = Duration.ofSeconds(10);

    /// Throttles reconciliation on a node with many volumes, where constant wake-ups would keep a CPU busy. After
    /// each pass, the thread sleeps this long for every volume beyond [#UNPACED_ORDERS].
    private static final Duration PAUSE_PER_ORDER = Duration.ofMillis(2);

    /// The threshold for throttling: a node with more volumes than this pauses between reconciliation passes.
    private static final int UNPACED_ORDERS = 100;
    /// Caps the pause between volume reconciliation passes. The pause grows with the number of volumes, counting
    /// at most this many.
    private static final int PACED_ORDERS_MAX = 1000;
    /// The time for which a task waits for a volume, for example until the previous task has stopped.
    private static final Duration TASK_TIMEOUT = Duration.ofMinutes(2);

    /// The longest wait for the leader's authorization to arrive, after another node has requested a volume's data
    /// from this node.
    private static final Duration TARGET_TIMEOUT = Duration.ofSeconds(20);

    /// Limits the disk operations on one volume in a reconciliation pass, to prevent an endless loop. No regular
    /// change needs this many.
    private static final int STEPS_MAX = 4;

    /// Limits the volumes that a move copies concurrently. Each copy has threads and buffers, and a group may have
    /// hundreds of volumes.
    private static final int JOBS_PER_TRANSFER_MAX = 8;

    /// The smallest change of the free disk space that is reported to the leader.
    private static final long FREE_STEP_BYTES = 16 << 20;

    /// Gives access to the daemon's volumes, containers and connections to other nodes.
    private final KeeperHost host;
    /// Moves volumes between Docker and Panal, and finds the volumes whose files are still in Docker.
    private final VolumeCarrier carrier;
    /// Manages the volume directories and ownership markers on this node's disk.
    private final VolumeCopies copies;
    /// Copies volumes to this node, from other nodes or from backups.
    private final IncomingTransfers incomingTransfers;
    /// Sends the volumes that are moving to other nodes.
    private final OutgoingTransfers outgoingTransfers;
    /// Measures volume sizes and deletes expired copies in the background.
    private final VolumeUpkeep upkeep;
    /// Runs the backups and backup checks that the leader requests.
    private final BackupJobs backups;
    /// Maintains this node's failover replicas of other nodes' volumes.
    private final StandbyJobs standbys;
    /// Replicates this node's volumes to the failover replicas on other nodes.
    private final StandbySources sources;
    /// Detects failed or hung volume disks by test writes.
    private final VolumeDisks disks = new VolumeDisks();
    /// Wakes the reconciliation thread before the poll interval ends.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The background jobs for incoming volume transfers and failback checks.
    private final Map<JobKey, VolumeJob> jobs = new ConcurrentHashMap<>();
    /// Counts the started reconciliation passes, so that a caller can wait for a fresh pass.
    private final AtomicLong startedCycles = new AtomicLong();
    /// Forces the next status report to the leader even without a change, as after a reconnect.
    private final AtomicBoolean needsFullReport = new AtomicBoolean();
    /// The desired state of this node's volumes; empty until a leader has sent that state.
    private volatile Optional<List<VolumeOrder>> orders = Optional.empty();
    /// The reconciliation thread; empty before [#start].
    private volatile Optional<Thread> thread = Optional.empty();
    /// The free disk space last reported to the leader; empty if unknown.
    private Optional<Long> freeBytes = Optional.empty();
    /// The result of the most recent reconciliation pass.
    private CycleResult latest = new CycleResult(0, List.of(), Map.of());

    /// Streams a volume's data to another node, for a move of the volume or to update a standby replica.
    public interface VolumeStream {
        /// Sends the volume's data over the requesting node's connection, and blocks until the copy or
        /// replication pass has ended.
        void send(Socket to) throws IOException, InterruptedException;

        /// Returns a wrapper that charges the memory of the transfer to the account of a volume's owner.
        default VolumeStream chargedTo(String volume) {
            return to -> MemoryOwner.ofVolume(volume).call(() -> {
                send(to);
                return true;
            });
        }
    }

    /// Identifies the background job for a phase of a volume's transfer.
    ///
    /// @param id the transfer's ID
    private record JobKey(Id<Volume> volume, String id, Volume.Phase phase) {}

    /// The outcome of a cycle of the reconciliation loop.
    ///
    /// @param owned the status of each volume that this node owns, by name
    private record CycleResult(long number, List<VolumeOrder> orders, Map<String, VolumeReports.OrderStatus> owned) {}

    /// Creates this node's volume reconciler, and starts the background size measurement and cleanup. The leader's
    /// desired state is applied only after [#start].
    ///
    /// @param node the ID of this node
    public VolumeKeeper(
            KeeperHost host, VolumeBackups volumeBackups, Id<Node> node, BackupTrials trials, VolumeCarrier carrier) {
        this.carrier = carrier;
        this.host = host;
        this.copies = new VolumeCopies(host, node);
        VolumeRestores restores = volumeBackups.restores(trials);
        this.incomingTransfers = new IncomingTransfers(host, copies, restores, volumeBackups);
        this.outgoingTransfers = new OutgoingTransfers(copies, volumeBackups);
        this.backups = new BackupJobs(copies, volumeBackups, restores, this::wakeUp);
        this.standbys = new StandbyJobs(host, copies, incomingTransfers, this::wakeUp);
        this.sources = new StandbySources(copies, volumeBackups);
        this.upkeep = new VolumeUpkeep(copies, this::isNeeded, this::wakeUp);
    }

    /// Starts the reconciliation thread, and begins to serve other nodes' requests for volumes.
    ///
    /// @param leader the sender of reports, which must not block, and drops a report if no session is open
    public void start(Consumer<VolumeReports> leader) {
        host.registerKeeper(Optional.of(this));
        carrier.attachSwarm(Optional.of(new CarriedPins(copies, () -> orders, this)));
        // A cycle reads files of each volume, which would block one of the few carrier threads of virtual threads.
        thread = Optional.of(LastingThreads.platform("volumes").start(() -> run(leader)));
    }

    /// Makes the next reconciliation pass resend all volume statuses, after a new connection to the leader.
    public void onSessionOpened() {
        needsFullReport.set(true);
        wakeUp();
    }

    /// Stores the leader's desired state for this node's volumes, without blocking. Call this method before the
    /// agent gets the same update.
    public void onOrders(List<VolumeOrder> next) {
        if (!orders.equals(Optional.of(next))) {
            orders = Optional.of(next);
            wakeUp();
        }
    }

    /// Triggers a reconciliation cycle without blocking, for example after a named volume was created or removed.
    public void wakeUp() {
        wakeUps.release();
    }

    /// Records whether a task's container has emptied a pinned volume. Call this method before removing the
    /// container, which may be the only evidence that the application itself deleted the files.
    public void beforeContainerRemoval(String container) {
        host.containers().find(container).ifPresent(copies::recordEmptiedVolumes);
    }

    /// Waits up to two minutes until a task's volumes are on this node with their current data.
    ///
    /// @throws IOException if a volume is not ready, with a message for the user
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
                    throw new IOException(KeeperText.VOLUME_NOT_READY_HERE.format(name, reason));
                case VolumeReports.Missing _ -> throw new IOException(KeeperText.VOLUME_MISSING_HERE.format(name));
                case null, default -> throw new IOException(KeeperText.VOLUME_DISOWNED.format(name));
            }
        }
    }

    /// Checks that none of a task's named local volumes still has to be handed over from Docker.
    ///
    /// @param mounts the task's mounts, with templates expanded
    /// @throws IOException if Docker still has the files of a volume
    public void requireCarried(List<ContainerSpec.Mount> mounts) throws IOException {
        for (ContainerSpec.Mount mount : mounts) {
            if (VolumeUse.isNamedAndLocal(mount)) {
                carrier.requireCarried(mount.source(), mount.volumeLabels());
            }
        }
    }

    /// Waits up to 20 s until the volumes' current status has been sent to the leader.
    ///
    /// Waits for two reconciliation passes, because a pass's report is only certain to be sent when the next pass
    /// ends.
    void awaitReport() throws InterruptedException {
        Deadline end = Deadline.after(TARGET_TIMEOUT);
        CycleResult _ = awaitCycle(_ -> true, end);
        CycleResult _ = awaitCycle(_ -> true, end);
    }

    /// Triggers reconciliation, and waits for a new pass whose result satisfies the condition. Returns that
    /// result, or the latest result at the deadline.
    private synchronized CycleResult awaitCycle(Predicate<CycleResult> condition, Deadline end)
            throws InterruptedException {
        long seen = startedCycles.get();
        wakeUp();
        while ((latest.number() <= seen || !condition.test(latest)) && !end.isOver()) {
            wait(Math.max(1, end.remaining().toMillis()));
        }
        return latest;
    }

    /// Stores the result of a reconciliation pass, and wakes the waiting threads.
    private synchronized void publishCycle(CycleResult round) {
        latest = round;
        notifyAll();
    }

    /// Authorizes another node's request for a copy pass or a replication round, and returns the action that
    /// streams the data.
    ///
    /// @param text the target node's serialized request
    /// @throws IOException if the request is malformed, or no order allows the request in time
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
            throw new IOException(KeeperText.SOURCE_LACKS_ORDER.format());
        }
        String name = found.get().name();
        return MemoryOwner.ofVolume(name)
                .call(() -> outgoingTransfers.respond(found.get(), request))
                .chargedTo(name);
    }

    /// Returns the leader's instruction to move this volume to another node, if any.
    private static Optional<VolumeOrder.Send> sendOrderOf(VolumeOrder order) {
        return order.role() instanceof VolumeOrder.Own ownership ? ownership.send() : Optional.empty();
    }

    /// Reconciles the volumes in a loop until interrupted, and sends changed status reports to `leader`.
    private void run(Consumer<VolumeReports> leader) {
        Optional<VolumeReports> lastReports = Optional.empty();
        List<List<Object>> lastUpkeepKeys = List.of();
        List<VolumeOrder> lastOrders = List.of();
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
                boolean hasNewDeletion = VolumeOrder.hasNewDeletion(lastOrders, currentOrders);
                lastOrders = currentOrders;
                if (needsFullReport.getAndSet(false) || hasNewDeletion || !lastReports.equals(Optional.of(reports))) {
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
                Thread.sleep(PAUSE_PER_ORDER.multipliedBy(
                        Math.clamp(currentOrders.size() - UNPACED_ORDERS, 0, PACED_ORDERS_MAX)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Blocks until the next reconciliation pass is due: after a wake-up, after `pause`, or when the list of
    /// volumes still in Docker changes.
    ///
    /// Docker sends no notification, so a server with Docker is polled every second.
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

    /// Returns the names of the volumes that have files in this server's Docker and none in Panal, up to the
    /// report's limit.
    private List<String> volumesStillInDocker() {
        return carrier.listUncarried().stream()
                .limit(VolumeReports.UNCLAIMED_MAX)
                .toList();
    }

    /// Returns the parts of a volume's desired state whose change triggers a new measurement of all volume sizes.
    ///
    /// The current replication pass is omitted, because a pass's start or end is no reason to measure.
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

    /// Runs one reconciliation pass: applies each volume's desired state, starts and cancels background jobs, and
    /// returns the reports for the leader.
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
        reports.addAll(
                backups.reconcile(currentOrders, order -> owned.get(order.name()) instanceof VolumeReports.Kept));
        outgoingTransfers.cancelAllExcept(currentOrders.stream()
                .flatMap(order ->
                        sendOrderOf(order).map(send -> copies.outgoing(order.volume(), send.transfer())).stream())
                .collect(Collectors.toSet()));
        Map<String, Volume.Content> unclaimed = findUnclaimed(currentOrders, reports::add);
        return new VolumeReports(
                reports.stream().limit(VolumeReports.REPORTS_MAX).toList(),
                unclaimed,
                freeBytes(),
                volumesStillInDocker(),
                copies.surveyStorage(unclaimed));
    }

    /// Returns the free disk space to report, or empty if unknown. The value changes only in steps of an eighth,
    /// because each change causes a report.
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

    /// Returns whether writes fail or hang on a volume's disk; empty if the disk is healthy or this node does not
    /// hold the volume.
    private Optional<Volume.DiskFault> findDiskFault(VolumeOrder order) {
        boolean hasCopy = order.role() instanceof VolumeOrder.Own || order.role() instanceof VolumeOrder.Hold;
        return hasCopy
                ? disks.findFault(copies.data(order.name()))
                        .or(() -> disks.findFault(host.volumes().root()))
                : Optional.empty();
    }

    /// Brings one local volume to the leader's desired state, by the steps that [VolumeCustody] chooses. A failure
    /// becomes the status `Waiting`.
    ///
    /// @return the volume's status; empty if there is nothing to report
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
                    case SET_ASIDE ->
                        copies.setAside(
                                order.name(), order.role() instanceof VolumeOrder.Release release && release.isMoved());
                    case MAKE_STANDBY -> copies.makeStandby(order, (VolumeOrder.Release) order.role());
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
                        return Optional.of(standbys.findInheritance(order).orElseGet(VolumeReports.Released::new));
                    }
                    case NOTHING -> {
                        return Optional.empty();
                    }
                }
            }
            throw new IOException(KeeperText.VOLUME_KEEPS_CHANGING.format());
        } catch (IOException failed) {
            return Optional.of(new VolumeReports.Waiting(String.valueOf(failed.getMessage())));
        }
    }

    /// Returns whether locking or unlocking a volume for containers is skipped because the disk has failed. A
    /// failed disk accepts neither the lock's marker file nor a container's writes.
    private static boolean skipsMark(VolumeCustody.Step step, Optional<Volume.DiskFault> diskFault) {
        return diskFault.equals(Optional.of(Volume.DiskFault.FAILED))
                && (step == VolumeCustody.Step.FREEZE || step == VolumeCustody.Step.THAW);
    }

    /// Plans a volume's background job, if any: receiving the volume from another node, or checking before a
    /// failback that the volume was not written to. Adds the job to `desiredJobs`, and returns the job's key.
    private Optional<JobKey> planJob(VolumeOrder order, Map<JobKey, VolumeJob.Operation> desiredJobs) {
        if (order.role() instanceof VolumeOrder.Receive receive && receive.phase() != Volume.Phase.STOPPING) {
            var key = new JobKey(order.volume(), receive.transfer(), receive.phase());
            desiredJobs.put(
                    key,
                    progress -> MemoryOwner.ofVolume(order.name())
                            .call(() -> incomingTransfers.receive(order, receive, progress)));
            return Optional.of(key);
        }
        return sendOrderOf(order).filter(VolumeOrder.Send::isFailback).map(send -> {
            var key = new JobKey(
                    order.volume(), send.transfer(), send.isLast() ? Volume.Phase.FINISHING : Volume.Phase.COPYING);
            desiredJobs.put(
                    key,
                    _ -> copies.isUnwritten(order, send.isLast())
                            ? new VolumeReports.Copied(key.id(), key.phase(), new Volume.Progress(0, 0, true))
                            : new VolumeReports.Failed(key.id(), KeeperText.VOLUME_WAS_WRITTEN.format()));
            return key;
        });
    }

    /// Starts the desired background jobs, and cancels all others. A volume's job starts only after the volume's
    /// previous job has ended.
    private void reconcileJobs(Map<JobKey, VolumeJob.Operation> desiredJobs) {
        jobs.forEach((key, job) -> {
            if (!desiredJobs.containsKey(key)) {
                job.cancel();
            }
        });
        jobs.entrySet()
                .removeIf(entry -> !desiredJobs.containsKey(entry.getKey())
                        && !entry.getValue().isRunning());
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

    /// Finds the local named volumes that the leader's desired state omits, and returns by name whether each has
    /// files.
    ///
    /// @param unordered the callback that gets a report for each such volume with a swarm ownership record
    private Map<String, Volume.Content> findUnclaimed(
            List<VolumeOrder> present, Consumer<VolumeReports.Report> unordered) {
        // A restored swarm may take this node for the standby of a volume that it has taken over since.
        // It may also take this node for a previous owner, although the volume has returned since.
        Map<Id<Volume>, Long> ordered = present.stream()
                .filter(order -> !(order.role() instanceof VolumeOrder.KeepStandby
                        || order.role() instanceof VolumeOrder.DeleteStandby))
                .collect(Collectors.toMap(
                        VolumeOrder::volume,
                        order -> order.role() instanceof VolumeOrder.Own ? Long.MAX_VALUE : order.epoch(),
                        Math::max));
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

    /// Checks whether a local volume that the leader has not assigned to this node contains files. Returns empty
    /// for the assigned volumes. An unreadable volume counts as having files.
    ///
    /// @param ordered the highest epoch of a local copy that the orders account for, by volume
    /// @param unordered the callback that gets a report if the volume has a swarm ownership record
    private Optional<Volume.Content> inspectIfUnclaimed(
            String name, Map<Id<Volume>, Long> ordered, Consumer<VolumeReports.Report> unordered) {
        try {
            Optional<VolumeCopies.Claim> claim = copies.readClaim(name);
            if (claim.filter(held -> held.epoch() <= ordered.getOrDefault(held.volume(), -1L))
                    .isPresent()) {
                return Optional.empty();
            }
            claim.ifPresent(held -> unordered.accept(
                    new VolumeReports.Report(held.volume(), held.epoch(), new VolumeReports.Unordered())));
            return Optional.of(copies.content(name)).filter(content -> content != Volume.Content.NOTHING);
        } catch (IOException damaged) {
            // Report an unreadable volume as filled, so that a task is scheduled here and shows the damage,
            // instead of starting elsewhere without data.
            return Optional.of(Volume.Content.FILLED);
        }
    }

    /// Returns whether a volume transfer or replica still needs a staging or scratch directory. Returns true until
    /// the leader has sent the desired state.
    private boolean isNeeded(Path directory) {
        if (orders.isEmpty()) {
            return true;
        }
        boolean isUsedByTransfer =
                outgoingTransfers.uses(directory) || sources.uses(directory) || standbys.uses(directory);
        boolean isUsedByJob = jobs.keySet().stream()
                .anyMatch(work -> copies.incoming(work.volume(), work.id()).equals(directory));
        return isUsedByTransfer
                || isUsedByJob
                || orders.get().stream().anyMatch(order -> switch (order.role()) {
                    case VolumeOrder.Own ownership ->
                        copies.incoming(order.volume(), ownership.arrival()).equals(directory);
                    case VolumeOrder.Receive receive ->
                        copies.incoming(order.volume(), receive.transfer()).equals(directory);
                    case VolumeOrder.KeepStandby keep ->
                        copies.incoming(order.volume(), keep.standby()).equals(directory);
                    case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.DeleteStandby _ -> false;
                });
    }

    /// Returns the reason why a user may not remove a local volume, or empty if the swarm has no objection.
    public Optional<String> findRemovalObstacle(String name) throws IOException {
        if (orders.isEmpty()) {
            return copies.readClaim(name).map(_ -> KeeperText.USERS_UNKNOWN.format());
        }
        return orders.get().stream()
                .filter(order -> order.name().equals(name))
                .flatMap(order -> switch (order.role()) {
                    case VolumeOrder.Own ownership
                    when !ownership.users().isEmpty() ->
                        Stream.of(KeeperText.IN_USE_BY_SERVICE.format(String.join(", ", ownership.users())));
                    case VolumeOrder.Own ownership ->
                        ownership.send().stream().map(_ -> KeeperText.IN_USE_BY_MOVE.format());
                    case VolumeOrder.Hold(boolean isSpare)
                    when !isSpare -> Stream.of(KeeperText.IN_USE_UNTIL_CONFIRMED.format());
                    case VolumeOrder.Hold _,
                            VolumeOrder.Release _,
                            VolumeOrder.Receive _,
                            VolumeOrder.KeepStandby _,
                            VolumeOrder.DeleteStandby _ -> Stream.<String>empty();
                })
                .findFirst();
    }

    /// Records that a user is removing a volume on purpose, so that a pinned volume's absence is not reported as
    /// data loss.
    public void recordRemoval(String name) throws IOException {
        Optional<VolumeCopies.Claim> claim = copies.readClaim(name);
        if (claim.isPresent()) {
            copies.recordRemoval(claim.get());
        }
    }

    /// Stops reconciling, and cancels all transfers, backups and replication rounds. The next daemon resumes the
    /// work.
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
