package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Validates a volume's automatic failovers against the data that is really on the simulated machines.
///
/// - A failover loses no rows that waiting for the grace period would have saved, and no more than the leader
///   states, or than the label accepts.
/// - The service does not stay down while a usable copy and a suitable node exist.
final class FailoverInvariants {
    /// The grace period after a machine's announced stop, during which the leader must not start a failover that
    /// loses data.
    ///
    /// The value deliberately repeats the manual instead of using the leader's constant, so that changing that
    /// constant fails the test.
    private static final Duration PLANNED_GRACE = Duration.ofMinutes(3);

    /// The grace period after a volume's node unexpectedly becomes unreachable. A failover that loses data within
    /// this period violates the simulation's invariants.
    private static final Duration SILENCE_GRACE = Duration.ofSeconds(20);

    /// The time that a machine needs to find the leader after coming back.
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);

    /// The longest unplanned service downtime that the simulation accepts while a usable copy of the volume
    /// exists. The limit covers the slowest legitimate failovers, which wait for a frozen disk or for a server
    /// after a power cut.
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

    /// The longest service downtime that the simulation tolerates while a failover is possible, after a planned
    /// node stop or an unmounted disk.
    private static final Duration PLANNED_OUTAGE_MAX = Duration.ofSeconds(270);

    /// The maximum replication lag at which a volume's standby replica counts as usable for a failover.
    ///
    /// The value is the accepted loss of five minutes, minus the leader's safety margin for the time of the last
    /// write.
    private static final Duration USABLE_AGE = Duration.ofMinutes(4);

    /// The writes that an automatic failover may discard by default.
    private static final Duration ACCEPTED_LOSS = Duration.ofMinutes(5);

    /// The maximum virtual time between two checks for data loss and outages.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The simulated cluster under test.
    private final SimulatedSwarm swarm;
    /// The name of the volume whose failovers are checked.
    private final String volumeName;
    /// Tests whether a machine meets all requirements of the volume's service.
    private final Predicate<SimulatedMachine> meetsNeeds;
    /// The time at which each node announced a planned stop; the epoch if the leader has not confirmed the
    /// announcement.
    private final Map<Id<Node>, Instant> announcements = new TreeMap<>();
    /// The checked volume, as last seen in the cluster state.
    private Volume volume;
    /// The last time at which the volume's node was disconnected or had an unreadable disk, or at which the volume
    /// moved to another node.
    private Instant ownerFaultyAt = Instant.EPOCH;
    /// The last time at which the node that stores the volume was stable, which means connected and readable for
    /// at least [#RECONNECT_TIME].
    private Instant ownerSettledAt = Instant.EPOCH;
    /// The time since which the volume has been unavailable although a usable copy exists for a failover.
    private Instant avoidableSince;
    /// Records whether the current outage results from an announced stop or an unmounted disk. The simulation
    /// tolerates a longer downtime in these cases.
    private boolean isPlannedOutage;
    /// Records whether the volume's node could reach the leader at the previous check.
    private boolean wasOwnerConnected = true;
    /// The leader at the previous check, for detecting a change of leader.
    private Optional<SimulatedMachine> leader = Optional.empty();
    /// The machine that had the volume before its last change of owner; empty once a standby has had a round.
    private Optional<SimulatedMachine> previousOwner = Optional.empty();
    /// The time from which the previous owner's copy lacks writes.
    private Instant previousCopyAt = Instant.EPOCH;
    /// The total number of acknowledged test rows lost in failovers.
    private long discardedRows;
    /// The number of test rows lost in the latest failover, which a failback regains.
    private long lastDiscardedRows;

    /// Creates the checker for an existing volume.
    ///
    /// @param meetsNeeds whether a machine meets all requirements of the volume's service
    FailoverInvariants(SimulatedSwarm swarm, String volumeName, Predicate<SimulatedMachine> meetsNeeds) {
        this.swarm = swarm;
        this.volumeName = volumeName;
        this.meetsNeeds = meetsNeeds;
        volume = swarm.view().volumeNamed(volumeName).orElseThrow();
        avoidableSince = now();
    }

    /// Records that a machine has announced a planned stop.
    ///
    /// @param isConfirmed whether the leader confirmed the announcement; if not, the grace period is allowed but
    ///     not required
    void onAnnounced(SimulatedMachine machine, boolean isConfirmed) {
        announcements.put(machine.id(), isConfirmed ? now() : announcements.getOrDefault(machine.id(), Instant.EPOCH));
    }

    /// Returns the number of acknowledged rows that were lost in all changes of the volume's owner, and not
    /// regained by a failback.
    long discardedRows() {
        return discardedRows;
    }

    /// Advances virtual time, and checks for data loss and avoidable outages at each state change and at least
    /// once a second.
    ///
    /// @throws InvariantViolation if either invariant is violated
    void advance(Duration duration) {
        for (Instant end = now().plus(duration); now().isBefore(end); ) {
            View before = swarm.view();
            boolean _ = swarm.world()
                    .runUntil(
                            () -> swarm.view().version() != before.version(),
                            Collections.min(List.of(POLL_INTERVAL, Duration.between(now(), end))));
            Volume next = swarm.view().volumeNamed(volumeName).orElseThrow();
            if (!next.owner().equals(volume.owner())) {
                checkLoss(next);
                boolean hasData = disk(owner())
                        .copy(volumeName)
                        .filter(copy -> copy.epoch() == volume.home().epoch())
                        .isPresent();
                previousOwner = hasData ? Optional.of(owner()) : Optional.empty();
                previousCopyAt = next.home().arrival().equals(Volume.Ownership.FAILBACK)
                        ? volume.standbys()
                                .takeover()
                                .map(Standby.Failover::copiedAt)
                                .orElse(now())
                        : now();
                ownerFaultyAt = now();
                ownerSettledAt = Instant.EPOCH;
                avoidableSince = now();
            }
            volume = next;
            observeOwner();
            observePreviousOwner();
            checkOutage();
        }
    }

    /// Returns the simulation's virtual time.
    private Instant now() {
        return swarm.world().now();
    }

    private SimulatedMachine machine(Id<Node> id) {
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the machine that holds the primary copy of the checked volume.
    private SimulatedMachine owner() {
        return machine(volume.owner().orElseThrow());
    }

    /// Returns the simulated volume storage of a machine.
    private SimulatedVolumes disk(SimulatedMachine machine) {
        return swarm.volumeInvariants().diskOf(machine.id());
    }

    /// Returns whether the machine's daemon runs, is not hung, and can reach the leader.
    private boolean isConnected(SimulatedMachine machine) {
        return machine.isUp()
                && !swarm.agentOn(machine).isHung()
                && swarm.machine("leader")
                        .filter(other -> swarm.network().reaches(machine, other))
                        .isPresent();
    }

    /// Tracks when the node that stores the volume was last faulty and last stable, for validating failovers. Also
    /// discards the shutdown notices of machines that are running.
    private void observeOwner() {
        if (!isConnected(owner())) {
            ownerFaultyAt = now();
        } else if (ownerFaultyAt.plus(RECONNECT_TIME).isBefore(now())) {
            ownerSettledAt = now();
        }
        if (!owner().disk().isReadable()) {
            ownerFaultyAt = now();
            ownerSettledAt = Instant.EPOCH;
        }
        announcements.keySet().removeIf(node -> machine(node).isUp());
    }

    /// Checks that a simulated volume's failover lost no more data than the leader reported. During the grace
    /// period for the previous node, no data may be lost at all.
    private void checkLoss(Volume next) {
        SimulatedMachine target = machine(next.owner().orElseThrow());
        Optional<SimulatedStandbys.StandbyCopy> standby =
                disk(target).standbys().find(next.id(), next.home().arrival());
        long rows = disk(owner())
                .copy(volumeName)
                .filter(copy -> copy.epoch() == volume.home().epoch())
                .map(SimulatedVolumes.Copy::rows)
                .orElse(0L);
        long lost = standby.map(whole -> rows - whole.copy().rows()).orElse(0L);
        boolean isInherited = standby.filter(whole -> whole.round() == 0).isPresent();
        if (isInherited || next.home().arrival().equals(Volume.Ownership.FAILBACK)) {
            lost = Math.max(0, rows - disk(owner()).arrivedRows(volumeName));
            discardedRows -= lastDiscardedRows;
        }
        lastDiscardedRows = Math.max(0, lost);
        if (lost <= 0) {
            return;
        }
        discardedRows += lost;
        boolean isInPlannedGrace = announcements
                .getOrDefault(owner().id(), Instant.EPOCH)
                .plus(PLANNED_GRACE)
                .isAfter(now());
        boolean couldSendThem = ownerSettledAt.plus(SILENCE_GRACE).isAfter(now());
        if (isInPlannedGrace || couldSendThem) {
            throw new InvariantViolation("no row is discarded that waiting would have saved: %s loses %d from %s at %s"
                    .formatted(volumeName, lost, owner(), now()));
        }
        Duration stated =
                next.standbys().takeover().flatMap(Standby.Failover::loss).orElse(Duration.ZERO);
        if (stated.compareTo(ACCEPTED_LOSS) > 0) {
            throw new InvariantViolation(
                    "a failover loses no more than the label accepts: %s loses %s".formatted(volumeName, stated));
        }
        // The leader's figure does not cover the drift of clocks and the watcher's interval.
        Duration tolerated =
                stated.isZero() ? stated : stated.plus(stated.dividedBy(8)).plusSeconds(1);
        if (standby.filter(whole -> (isInherited ? disk(owner()).arrivedAt() : whole.capturedAt())
                        .plus(tolerated)
                        .isBefore(disk(owner()).lastWriteAt()))
                .isPresent()) {
            throw new InvariantViolation(
                    "a failover loses no more than it says: %s says %s".formatted(volumeName, stated));
        }
    }

    /// Checks that the service has not been down for too long while the volume's primary copy or a standby replica
    /// was usable.
    private void checkOutage() {
        boolean isServed = disk(owner()).lastWriteAt().plusSeconds(1).isAfter(now());
        boolean isNeeded = swarm.view().servicesMounting(volumeName).stream()
                .anyMatch(service -> service.spec().replicas() > 0);
        // A new leader starts each wait again.
        if (isServed
                || !isNeeded
                || !leader.equals(swarm.machine("leader"))
                || !(isSuitable(owner()) || hasUsableStandby() || hasUsablePreviousCopy())) {
            avoidableSince = now();
        }
        // A node that returns without its disk gets the grace for mounting it again (seed 1572).
        if (owner().disk() == DiskState.UNMOUNTED && isConnected(owner()) && !wasOwnerConnected) {
            avoidableSince = now();
        }
        wasOwnerConnected = isConnected(owner());
        leader = swarm.machine("leader");
        isPlannedOutage =
                !announcements.isEmpty() || owner().disk() == DiskState.UNMOUNTED || (isPlannedOutage && !isServed);
        if (avoidableSince
                .plus(isPlannedOutage ? PLANNED_OUTAGE_MAX : OUTAGE_MAX)
                .isBefore(now())) {
            throw new InvariantViolation("a service does not stay down beside a usable copy: down since %s with %s"
                    .formatted(avoidableSince, volume));
        }
    }

    /// Returns whether a machine could run the volume's service: connected, active, with a healthy disk and all
    /// requirements met.
    private boolean isSuitable(SimulatedMachine machine) {
        return isConnected(machine)
                && machine.disk() == DiskState.HEALTHY
                && meetsNeeds.test(machine)
                && swarm.view().nodes().require(machine.id()).spec().availability() == Node.Availability.ACTIVE;
    }

    /// Returns whether a suitable node has the previous owner's copy, and that copy is recent enough for a failover.
    /// Does not ask the leader's records, so that a leader that has given the copy up too early is found out.
    private boolean hasUsablePreviousCopy() {
        return previousOwner.filter(this::isSuitable).isPresent()
                && previousCopyAt.plus(USABLE_AGE).isAfter(now());
    }

    /// Forgets the previous owner's copy once a standby has had a round, which supersedes that copy.
    private void observePreviousOwner() {
        if (volume.standby()
                .flatMap(Standby::copy)
                .filter(copy -> !copy.isInherited())
                .isPresent()) {
            previousOwner = Optional.empty();
        }
    }

    /// Returns whether a suitable node has a replica of the volume that is recent enough for a failover.
    private boolean hasUsableStandby() {
        return volume.standbys()
                .all()
                .filter(standby -> standby.copy().isPresent() && isSuitable(machine(standby.node())))
                .flatMap(standby -> disk(machine(standby.node())).standbys().find(volume.id(), standby.id()).stream())
                .anyMatch(whole -> whole.capturedAt()
                        .plus(USABLE_AGE)
                        .isAfter(disk(owner()).lastWriteAt()));
    }
}
