package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.mounts.DataLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Simulates the volumes that the swarm has bound to a machine. A volume's content is just a count of rows.
/// [VolumeCustody] decides each step, as in the daemon.
///
/// The volumes survive a power loss, while transfers and backups in progress end with the daemon.
final class SimulatedVolumes {
    /// The time between two comparisons of the local volumes with the desired state.
    private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(500);
    /// The probability that a volume transfer fails at random, in thousandths.
    private static final int TRANSFER_FAILURES_PER_MILLE = 30;

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// Determines whether a volume transfer can reach another machine.
    private final SimulatedNetwork network;
    /// The simulated host that stores the volumes.
    private final SimulatedMachine machine;
    /// Checks each write for lost data, and gives access to the other machines' volumes.
    private final VolumeInvariants invariants;
    /// Sends volume status reports to the leader.
    private final Consumer<VolumeReports> leader;
    /// This machine's failover replicas of other nodes' volumes.
    private final SimulatedStandbys standbys;
    /// This machine's shares, and its volumes with driver options.
    private final SimulatedStorage storage;
    /// The volumes on this machine's disk, by name.
    private final Map<String, Copy> copies = new TreeMap<>();

    /// The volume copies that were received from other nodes and verified, but are not installed yet. Keyed by
    /// volume ID followed by transfer ID.
    private final Map<String, Copy> receivedCopies = new TreeMap<>();

    /// What tests have put into volumes and host paths.
    private final Map<DataLocation, Volume.Content> contents = new LinkedHashMap<>();

    /// The running tasks that mount volumes bound to this node, by task ID.
    private final Map<Id<Task>, Assignment> running = new TreeMap<>();

    /// The results of backups and transfers; a result is empty while the job runs.
    private final Map<String, Optional<VolumeReports.OrderStatus>> jobs = new TreeMap<>();
    /// The amount of simulated data, in rows, that each volume had on arrival at this machine, by volume name.
    private final Map<String, Long> arrivedRows = new TreeMap<>();

    /// The desired state of this node's volumes, as last sent by the leader.
    private List<VolumeOrder> orders = List.of();
    /// The volume statuses last sent to the leader, to avoid sending duplicates.
    private List<VolumeReports.Report> lastReports = List.of();
    /// The storage last sent to the leader; empty if it must be sent again.
    private Optional<NodeStorage> lastStorage = Optional.of(NodeStorage.NONE);
    /// The free disk space to report to the leader; empty unless a test has set a value.
    private Optional<Long> freeBytes = Optional.empty();
    /// Records whether the next periodic reconciliation of the volumes is already scheduled.
    private boolean isReconcileScheduled;
    /// The time at which a task last wrote to a volume on this machine.
    private Instant lastWriteAt = Instant.EPOCH;

    /// The time at which this machine last became the owner of a volume.
    private Instant arrivedAt = Instant.EPOCH;

    /// A machine's copy of a simulated volume.
    ///
    /// @param epoch the ownership epoch in which the machine got the copy
    /// @param isFrozen whether tasks may not start on the copy
    /// @param data the history to which the content belongs
    /// @param rows the number of rows, which stands for the content
    record Copy(Id<Volume> volume, long epoch, boolean isFrozen, VolumeInvariants.Lineage data, long rows) {
        /// Returns this simulated volume with another frozen flag. No task may start on a frozen volume.
        Copy withFrozen(boolean frozen) {
            return new Copy(volume, epoch, frozen, data, rows);
        }
    }

    SimulatedVolumes(
            World world,
            SimulatedNetwork network,
            SimulatedMachine machine,
            VolumeInvariants invariants,
            Consumer<VolumeReports> leader) {
        this.world = world;
        this.network = network;
        this.machine = machine;
        this.invariants = invariants;
        this.leader = leader;
        standbys = new SimulatedStandbys(world, machine, invariants, this::scheduleAndReconcile);
        storage = new SimulatedStorage(machine, this::reconcile);
        invariants.add(machine.id(), this);
    }

    /// Returns this machine's shares, and its volumes with driver options.
    SimulatedStorage storage() {
        return storage;
    }

    /// Returns this machine's failover replicas of other nodes' volumes.
    SimulatedStandbys standbys() {
        return standbys;
    }

    /// Sets the disk's free space for more volumes, and reports the value to the leader.
    void reportFreeSpace(long bytes) {
        freeBytes = Optional.of(bytes);
        leader.accept(new VolumeReports(lastReports, Map.of(), freeBytes, List.of(), Optional.of(storage.describe())));
    }

    /// Discards the desired state and the running transfers and backups. The volumes' data stays.
    void onDaemonExit() {
        orders = List.of();
        jobs.clear();
        standbys.onDaemonExit();
        isReconcileScheduled = false;
    }

    /// Makes the next reconciliation resend all volume statuses to the newly connected leader.
    void onSessionOpened() {
        lastReports = List.of();
        // Only a swarm with volumes waits for an empty report.
        lastStorage = invariants.hasVolumes() ? Optional.empty() : lastStorage.filter(NodeStorage.NONE::equals);
    }

    /// Stores and applies the desired state of this node's volumes, which the leader has sent.
    void onOrders(List<VolumeOrder> next) {
        if (VolumeOrder.hasNewDeletion(orders, next)) {
            lastReports = List.of();
        }
        orders = next;
        standbys.onOrders(next);
        reconcile();
    }

    /// Returns the reason why a task cannot use its volumes on this machine, or empty if all are usable.
    Optional<String> findMountError(Assignment task) {
        if (machine.disk() != DiskState.HEALTHY) {
            return Optional.of("the disk takes no writes");
        }
        return task.volumes().stream()
                .map(Assignment.Claim::name)
                .filter(name -> orders.stream()
                                .noneMatch(order -> order.name().equals(name)
                                        && order.role() instanceof VolumeOrder.Own
                                        && VolumeCustody.next(order, inspectLocalCopy(order))
                                                == VolumeCustody.Step.KEPT)
                        || copy(name).filter(Copy::isFrozen).isPresent())
                .findFirst()
                .map("volume %s is not here"::formatted);
    }

    /// Makes a started task write rows to its pinned volumes periodically.
    ///
    /// @throws InvariantViolation if another task already writes to an unshared volume
    void onTaskStarted(Assignment task) {
        for (Assignment other : running.values()) {

            if (task.volumes().stream()
                    .anyMatch(claim -> other.volumes().contains(claim) && !invariants.isShared(claim.name()))) {
                throw new InvariantViolation("a volume never has two writers: tasks %s and %s run on %s"
                        .formatted(other.task(), task.task(), machine));
            }
        }
        if (!task.volumes().isEmpty()) {
            running.put(task.task(), task);
            writeRowsPeriodically(task);
        }
    }

    /// Stops the task's simulated writes to volumes.
    void onTaskEnded(Id<Task> task) {
        running.remove(task);
    }

    /// Appends a test row to each of the task's volumes at random intervals, until the task ends.
    private void writeRowsPeriodically(Assignment task) {
        if (running.containsKey(task.task())) {
            for (Assignment.Claim claim :
                    machine.disk() == DiskState.HEALTHY ? task.volumes() : List.<Assignment.Claim>of()) {
                Copy copy = copy(claim.name())
                        .orElseThrow(() -> new InvariantViolation("a running task keeps its volume: %s is gone from %s"
                                .formatted(claim.name(), machine)));
                invariants.recordWrite(copy.data(), copy.rows(), machine);
                lastWriteAt = world.now();
                copies.put(
                        claim.name(),
                        new Copy(copy.volume(), copy.epoch(), copy.isFrozen(), copy.data(), copy.rows() + 1));
            }
            world.schedule(world.randomDuration(20, 400), () -> writeRowsPeriodically(task));
        }
    }

    /// Returns whether this machine's disk accepts writes.
    boolean isWritable() {
        return machine.disk() == DiskState.HEALTHY;
    }

    /// Returns when a task last wrote a row on this machine.
    Instant lastWriteAt() {
        return lastWriteAt;
    }

    /// Returns the number of test rows that a volume had when moved to this machine, or 0 if never moved here.
    long arrivedRows(String name) {
        return arrivedRows.getOrDefault(name, 0L);
    }

    /// Returns this machine's copy of the named volume, if any.
    Optional<Copy> copy(String name) {
        return Optional.ofNullable(copies.get(name));
    }

    /// Sets what a manager finds in a location, in place of the rows that tasks write to pinned volumes.
    void setContent(DataLocation location, Volume.Content content) {
        contents.put(location, content);
    }

    /// Returns whether a location on this machine has files.
    Volume.Content contentOf(DataLocation location) {
        boolean hasRows = location.path().isEmpty()
                && copy(location.name()).filter(copy -> copy.rows() > 0).isPresent();
        return contents.getOrDefault(location, hasRows ? Volume.Content.FILLED : Volume.Content.NOTHING);
    }

    /// Returns whether a running task on this machine mounts the named volume.
    private boolean isUsed(String name) {
        return running.values().stream()
                .flatMap(task -> task.volumes().stream())
                .anyMatch(claim -> claim.name().equals(name));
    }

    /// Describes a volume's state on this machine's disk, from which [VolumeCustody] chooses the next step.
    private VolumeCustody.LocalState inspectLocalCopy(VolumeOrder order) {
        Optional<Copy> held = copy(order.name());
        return new VolumeCustody.LocalState(
                held.isPresent() ? Volume.Content.FILLED : Volume.Content.NOTHING,
                held.filter(copy -> copy.volume().equals(order.volume()))
                        .map(Copy::epoch)
                        .orElse(0L),
                held.filter(Copy::isFrozen).isPresent(),
                order.role() instanceof VolumeOrder.Own owned
                        && (receivedCopies.containsKey(order.volume() + owned.arrival())
                                || standbys.has(order.volume(), owned.arrival())),
                false,
                false);
    }

    /// Brings each local volume towards the desired state, reports changed results to the leader, and schedules
    /// the next pass.
    private void reconcile() {
        List<VolumeReports.Report> reports = new ArrayList<>();
        for (VolumeOrder order : orders) {
            Optional<VolumeReports.OrderStatus> status = switch (order.role()) {
                case VolumeOrder.Receive receive -> receive(order, receive);
                case VolumeOrder.KeepStandby keep -> standbys.reconcile(order, keep);
                case VolumeOrder.DeleteStandby(String id) -> {
                    var _ = standbys.remove(order.volume(), id);
                    yield Optional.of(new VolumeReports.NoStandby(id));
                }
                case VolumeOrder.Own _, VolumeOrder.Hold _, VolumeOrder.Release _ -> applyCustodySteps(order);
            };
            status.ifPresent(latest -> reports.add(new VolumeReports.Report(
                    order.volume(), order.epoch(), latest, machine.disk().fault())));
            checkFailback(order)
                    .ifPresent(result -> reports.add(new VolumeReports.Report(order.volume(), order.epoch(), result)));
            if (order.role() instanceof VolumeOrder.Own owner
                    && status.filter(VolumeReports.Kept.class::isInstance).isPresent()) {
                backUp(order.name(), owner)
                        .ifPresent(end -> reports.add(new VolumeReports.Report(order.volume(), order.epoch(), end)));
            }
        }
        copies.values().stream()
                .filter(copy -> orders.stream().noneMatch(order -> accountsFor(order, copy)))
                .forEach(copy -> reports.add(
                        new VolumeReports.Report(copy.volume(), copy.epoch(), new VolumeReports.Unordered())));
        if (!reports.equals(lastReports) || !lastStorage.equals(Optional.of(storage.describe()))) {
            lastReports = reports;
            lastStorage = Optional.of(storage.describe());
            leader.accept(new VolumeReports(reports, Map.of(), freeBytes, List.of(), lastStorage));
        }
        if (!isReconcileScheduled && !orders.isEmpty()) {
            isReconcileScheduled = true;
            scheduleAndReconcile(RECONCILE_INTERVAL, () -> isReconcileScheduled = false);
        }
    }

    /// Returns whether an order shows that the leader knows of a local copy.
    private static boolean accountsFor(VolumeOrder order, Copy copy) {
        return order.volume().equals(copy.volume())
                && switch (order.role()) {
                    case VolumeOrder.Own _ -> true;
                    case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.Receive _ ->
                        copy.epoch() <= order.epoch();
                    case VolumeOrder.KeepStandby _, VolumeOrder.DeleteStandby _ -> false;
                };
    }

    /// Returns the status of a requested failback to the volume's previous node, if any. The failback fails if the
    /// volume was written to since the failover.
    private Optional<VolumeReports.OrderStatus> checkFailback(VolumeOrder order) {
        if (!(order.role() instanceof VolumeOrder.Own ownership)) {
            return Optional.empty();
        }
        return ownership
                .send()
                .filter(VolumeOrder.Send::isFailback)
                .map(send -> inspectLocalCopy(order).epoch() == order.epoch()
                                && copy(order.name()).orElseThrow().rows() != arrivedRows(order.name())
                        ? new VolumeReports.Failed(send.transfer(), "the volume was written to")
                        : new VolumeReports.Copied(
                                send.transfer(),
                                send.isLast() ? Volume.Phase.FINISHING : Volume.Phase.COPYING,
                                new Volume.Progress(0, 0, true)));
    }

    /// Runs an action after a delay and then reconciles the volumes, unless the daemon has exited by then.
    private void scheduleAndReconcile(Duration delay, Runnable action) {
        int incarnation = machine.incarnation();
        world.schedule(delay, () -> {
            if (machine.isRunningIncarnation(incarnation)) {
                action.run();
                reconcile();
            }
        });
    }

    /// Creates, installs, freezes or deletes a local volume, as [VolumeCustody] decides, until the volume is in
    /// the desired state. Returns the volume's status, if any.
    private Optional<VolumeReports.OrderStatus> applyCustodySteps(VolumeOrder order) {
        String name = order.name();
        VolumeCustody.LocalState held = inspectLocalCopy(order);
        VolumeCustody.Step step = VolumeCustody.next(order, held);
        if (!machine.disk().isReadable()) {
            return Optional.of(new VolumeReports.Missing());
        }
        if (machine.disk() != DiskState.HEALTHY
                && List.of(
                                VolumeCustody.Step.CLAIM,
                                VolumeCustody.Step.INSTALL,
                                VolumeCustody.Step.SET_ASIDE,
                                VolumeCustody.Step.MAKE_STANDBY)
                        .contains(step)) {
            return Optional.of(new VolumeReports.Waiting("the disk takes no writes"));
        }
        switch (step) {
            case CLAIM -> {
                VolumeInvariants.Lineage data =
                        copy(name).map(Copy::data).orElseGet(() -> invariants.startEmptyLineage(name, machine));
                if (((VolumeOrder.Own) order.role()).arrival().equals(Volume.Ownership.FAILBACK)) {
                    data = invariants.branch(copy(name).orElseThrow());
                }
                copies.put(
                        name,
                        new Copy(
                                order.volume(),
                                order.epoch(),
                                false,
                                data,
                                copy(name).map(Copy::rows).orElse(0L)));
                arrive(name);
            }
            case INSTALL -> {
                String arrival = ((VolumeOrder.Own) order.role()).arrival();
                Optional<SimulatedStandbys.StandbyCopy> standby = standbys.remove(order.volume(), arrival);
                Copy whole = standby.map(SimulatedStandbys.StandbyCopy::copy)
                        .orElseGet(() -> Objects.requireNonNull(receivedCopies.remove(order.volume() + arrival)));
                VolumeInvariants.Lineage data = standby.map(used -> invariants.onFailover(arrival, used))
                        .orElse(whole.data());
                copies.put(name, new Copy(order.volume(), order.epoch(), false, data, whole.rows()));
                arrive(name);
            }
            case SET_ASIDE, DELETE -> {
                if (isUsed(name)) {
                    return Optional.of(new VolumeReports.Waiting("a container runs with it"));
                }
                copies.remove(name);
            }
            case MAKE_STANDBY -> {
                if (isUsed(name)) {
                    return Optional.of(new VolumeReports.Waiting("a container runs with it"));
                }
                standbys.inherit(
                        ((VolumeOrder.Release) order.role()).standby(),
                        Objects.requireNonNull(copies.remove(name)),
                        world.now());
            }
            case FREEZE, THAW ->
                copies.computeIfPresent(name, (_, copy) -> copy.withFrozen(step == VolumeCustody.Step.FREEZE));
            case KEPT -> {
                return Optional.of(new VolumeReports.Kept(held.epoch(), 0, ""));
            }
            case MISSING ->
                throw new InvariantViolation(
                        "a volume's owner has its data: %s is missing on %s".formatted(name, machine));
            case GONE -> {
                return Optional.of(new VolumeReports.Gone());
            }
            case RELEASED -> {
                return Optional.of(
                        order.role() instanceof VolumeOrder.Release release
                                        && standbys.has(order.volume(), release.standby())
                                ? new VolumeReports.Inherited(release.standby())
                                : new VolumeReports.Released());
            }
            case NOTHING -> {
                return Optional.empty();
            }
        }
        return applyCustodySteps(order);
    }

    /// Records the rows and the time with which this machine has become the owner of a volume.
    private void arrive(String name) {
        arrivedRows.put(name, copy(name).orElseThrow().rows());
        arrivedAt = world.now();
    }

    /// Returns when this machine last became the owner of a volume.
    Instant arrivedAt() {
        return arrivedAt;
    }

    /// Starts the ordered backup or backup check, if any, and returns the result once finished.
    private Optional<VolumeReports.OrderStatus> backUp(String name, VolumeOrder.Own order) {
        String run = order.backup()
                .map(VolumeOrder.Backup::run)
                .or(() -> order.check().map(VolumeOrder.Check::run))
                .orElse("");
        boolean waits = order.backup().filter(VolumeOrder.Backup::awaitsBudget).isPresent();
        if (!run.isEmpty() && !waits && jobs.putIfAbsent(name + run, Optional.empty()) == null) {
            scheduleAndReconcile(
                    world.randomDuration(300, 3000).multipliedBy(machine.slowness()),
                    () -> invariants
                            .repository()
                            .completeRun(name, run, order, world)
                            .ifPresent(end -> jobs.put(name + run, Optional.of(end))));
        }
        return jobs.getOrDefault(name + run, Optional.empty());
    }

    /// Starts a simulated transfer of a volume from another node, and returns the result once finished.
    private Optional<VolumeReports.OrderStatus> receive(VolumeOrder order, VolumeOrder.Receive receive) {
        if (receive.phase() == Volume.Phase.STOPPING || !(receive.source() instanceof VolumeOrder.FromNode source)) {
            return Optional.empty();
        }
        String key = order.volume() + receive.transfer();
        String job = key + receive.phase();
        if (jobs.putIfAbsent(job, Optional.empty()) == null) {
            scheduleAndReconcile(world.randomDuration(300, 3000).multipliedBy(machine.slowness()), () -> {
                boolean isLast = receive.phase() == Volume.Phase.FINISHING;
                Optional<Copy> sent = Optional.ofNullable(receivedCopies.get(key))
                        .or(() -> invariants
                                .diskOf(source.node())
                                .send(order.name(), ownership -> allows(ownership, receive), machine));
                if (isLast) {
                    sent.ifPresent(whole -> receivedCopies.put(key, whole));
                }
                jobs.put(
                        job,
                        Optional.of(
                                sent.isPresent()
                                        ? new VolumeReports.Copied(
                                                receive.transfer(), receive.phase(), new Volume.Progress(0, 0, true))
                                        : new VolumeReports.Failed(receive.transfer(), "the copy broke off")));
            });
        }
        return jobs.getOrDefault(job, Optional.empty());
    }

    /// Returns whether the leader has authorized the source node to send a volume for the receiver's transfer and
    /// phase.
    private static boolean allows(VolumeOrder.Own ownership, VolumeOrder.Receive receive) {
        return ownership
                .send()
                .filter(send -> send.transfer().equals(receive.transfer())
                        && (send.isLast() || receive.phase() != Volume.Phase.FINISHING))
                .isPresent();
    }

    /// Returns a volume's data for a transfer to another machine, or empty if no order allows the transfer or a
    /// fault occurs.
    ///
    /// Unlike the daemon, this method does not check for running containers, so that the invariants catch a wrong
    /// decision of the leader.
    Optional<Copy> send(String name, Predicate<VolumeOrder.Own> allows, SimulatedMachine to) {
        boolean isOrdered = orders.stream()
                .anyMatch(order -> order.name().equals(name)
                        && order.role() instanceof VolumeOrder.Own ownership
                        && allows.test(ownership));
        boolean arrives = copy(name).isPresent()
                && isOrdered
                && machine.disk().isReadable()
                && to.disk() == DiskState.HEALTHY
                && network.reaches(to, machine)
                && !world.happens(TRANSFER_FAILURES_PER_MILLE);
        return arrives ? copy(name) : Optional.empty();
    }
}
