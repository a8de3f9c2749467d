package io.panal.simulator;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Validates the automatic failovers of a fenced volume against the data that is really on the simulated machines.
///
/// - No row is discarded that waiting within the grace period would have saved, and none beyond the stated loss.
/// - The service does not stay down while a usable copy and a suitable node exist.
final class FailoverInvariants {
    /// The time after a machine's announced stop in which a failover must not lose data.
    ///
    /// These constants repeat the manual's promises, so that a change of the leader's constants violates an
    /// invariant.
    private static final Duration PLANNED_GRACE = Duration.ofMinutes(3);

    /// The time after an owner's unannounced loss of contact in which a failover must not lose data.
    private static final Duration SILENCE_GRACE = Duration.ofSeconds(20);

    /// The time that a machine needs to find the leader after coming back.
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);

    /// Limits an avoidable outage that was not announced. The longest legitimate waits are for a frozen disk, and
    /// for a server after a blackout.
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

    private static final Duration PLANNED_OUTAGE_MAX = Duration.ofSeconds(270);

    /// The maximum lag behind the owner's last write at which a standby copy counts as usable: the accepted loss
    /// of five minutes, less the margin that the leader must assume beyond the true last write.
    private static final Duration USABLE_AGE = Duration.ofMinutes(4);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final SimulatedSwarm swarm;
    private final String volumeName;
    private final Predicate<SimulatedMachine> meetsNeeds;
    /// The time at which each node announced a planned stop; the epoch if the leader has not confirmed the
    /// announcement.
    private final Map<Id<Node>, Instant> announcements = new TreeMap<>();
    private Volume volume;
    private Instant ownerFaultyAt = Instant.EPOCH;
    /// The last time at which the volume's owner had been connected and readable for [#RECONNECT_TIME].
    private Instant ownerSettledAt = Instant.EPOCH;
    /// The start of the current outage that a usable copy could have ended.
    private Instant avoidableSince;
    private boolean isPlannedOutage;
    private boolean wasOwnerConnected = true;
    private Optional<SimulatedMachine> leader = Optional.empty();
    private long discardedRows;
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
                ownerFaultyAt = now();
                ownerSettledAt = Instant.EPOCH;
                avoidableSince = now();
            }
            volume = next;
            observeOwner();
            checkOutage();
        }
    }

    private Instant now() {
        return swarm.world().now();
    }

    private SimulatedMachine machine(Id<Node> id) {
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private SimulatedMachine owner() {
        return machine(volume.owner().orElseThrow());
    }

    private SimulatedVolumes disk(SimulatedMachine machine) {
        return swarm.volumeInvariants().diskOf(machine.id());
    }

    private boolean isConnected(SimulatedMachine machine) {
        return machine.isUp()
                && !swarm.agentOn(machine).isHung()
                && swarm.machine("leader")
                        .filter(other -> swarm.network().reaches(machine, other))
                        .isPresent();
    }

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

    /// Checks that a change of the volume's owner lost no rows within a grace period, and no more than the leader
    /// stated.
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
        if (next.home().arrival().equals(Volume.Ownership.FAILBACK)) {
            lost = rows - disk(owner()).arrivedRows(volumeName);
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
        // The leader's figure does not cover the drift of clocks and the watcher's interval.
        Duration tolerated =
                stated.isZero() ? stated : stated.plus(stated.dividedBy(8)).plusSeconds(1);
        if (standby.filter(whole -> whole.capturedAt()
                        .plus(tolerated)
                        .isBefore(disk(owner()).lastWriteAt()))
                .isPresent()) {
            throw new InvariantViolation(
                    "a failover loses no more than it says: %s says %s".formatted(volumeName, stated));
        }
    }

    /// Checks that the service has not been down for too long while the owner or a standby could serve.
    private void checkOutage() {
        boolean isServed = disk(owner()).lastWriteAt().plusSeconds(1).isAfter(now());
        boolean isNeeded = swarm.view().servicesMounting(volumeName).stream()
                .anyMatch(service -> service.spec().replicas() > 0);
        // A new leader starts each wait again.
        if (isServed
                || !isNeeded
                || !leader.equals(swarm.machine("leader"))
                || !(isSuitable(owner()) || hasUsableStandby())) {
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

    private boolean isSuitable(SimulatedMachine machine) {
        return isConnected(machine)
                && machine.disk() == DiskState.HEALTHY
                && meetsNeeds.test(machine)
                && swarm.view().nodes().require(machine.id()).spec().availability() == Node.Availability.ACTIVE;
    }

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
