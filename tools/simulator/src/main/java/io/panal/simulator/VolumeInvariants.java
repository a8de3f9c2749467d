package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that simulated volumes lose no data, by tracking the rows that tasks have written and acknowledged.
///
/// A lineage (history of the data) begins when a node creates a volume empty. All copies of that volume share the
/// lineage.
final class VolumeInvariants {
    /// Counts how often each volume has started empty or from an older copy, by volume name.
    private final Map<String, Integer> lineageCounts = new TreeMap<>();
    /// The number of permitted data losses, through a user's consent or a failover, by volume name.
    private final Map<String, Integer> acceptedLosses = new TreeMap<>();
    /// The number of written test rows that each volume must not lose. Counted anew whenever the volume starts
    /// empty or from an older copy.
    private final Map<Lineage, Long> acknowledgedRows =
            new TreeMap<>(Comparator.comparing(Lineage::volume).thenComparingInt(Lineage::number));
    /// The simulated volume storage of each node.
    private final Map<Id<Node>, SimulatedVolumes> disks = new TreeMap<>();

    /// The time at which the data of each promoted volume replica was read from the source, by standby ID.
    private final Map<String, Instant> captureTimes = new TreeMap<>();
    /// Detects split brain, in which a task writes to an old copy of a protected volume after a failover. Maps
    /// each volume name to the newest generation (lineage number) of the data to which a task has written.
    private final Map<String, Integer> newestWrittenLineage = new TreeMap<>();

    /// The names of the volumes that may have concurrent writers.
    private final Set<String> shared = new TreeSet<>();
    /// The simulated backup repository that all nodes use.
    private final SimulatedRepository repository = new SimulatedRepository();

    /// Identifies a period in which a volume must lose no data, across all copies. A new period begins whenever
    /// the volume starts empty or from a standby replica.
    ///
    /// @param number the period's sequence number, from 1
    record Lineage(String volume, int number) {}

    /// Registers a node's simulated volume storage, so that other nodes can copy from there.
    void add(Id<Node> node, SimulatedVolumes disk) {
        disks.put(node, disk);
    }

    /// Returns the simulated backup repository that all nodes use.
    SimulatedRepository repository() {
        return repository;
    }

    /// Returns a node's simulated volume storage.
    SimulatedVolumes diskOf(Id<Node> node) {
        return Objects.requireNonNull(disks.get(node));
    }

    /// Records that a user has allowed several services to write to a volume, so that concurrent writers are no
    /// violation.
    void markShared(String volume) {
        shared.add(volume);
    }

    /// Returns whether the volume may have concurrent writers.
    boolean isShared(String volume) {
        return shared.contains(volume);
    }

    /// Records that a user has agreed to discard a volume's data, so that the volume may start empty once more.
    void acceptDataLoss(String volume) {
        acceptedLosses.merge(volume, 1, Integer::sum);
    }

    /// Starts a new data history for a volume that a machine has created empty.
    ///
    /// @throws InvariantViolation if that replaces data without a user's consent
    Lineage startEmptyLineage(String volume, SimulatedMachine machine) {
        int number = lineageCounts.merge(volume, 1, Integer::sum);
        if (number > 1 + acceptedLosses.getOrDefault(volume, 0)) {
            throw new InvariantViolation(
                    "a volume never starts empty in silence: %s does on %s".formatted(volume, machine));
        }
        return new Lineage(volume, number);
    }

    /// Records that all tasks of a volume have split-brain protection, so that a write to the old copy after a
    /// failover is a violation.
    void markFenced(String volume) {
        newestWrittenLineage.put(volume, 0);
    }

    /// Makes a promoted standby replica's content the new baseline for the data loss checks. That content may
    /// differ from the data on the volume's previous node.
    ///
    /// @throws InvariantViolation if the standby's volumes were captured at different times
    Lineage onFailover(String standby, SimulatedStandbys.StandbyCopy standbyCopy) {
        Lineage previous = standbyCopy.copy().data();
        if (!captureTimes
                .computeIfAbsent(standby, _ -> standbyCopy.capturedAt())
                .equals(standbyCopy.capturedAt())) {
            throw new InvariantViolation(
                    "a task's volumes are of one moment: %s is of another".formatted(previous.volume()));
        }
        return branch(standbyCopy.copy());
    }

    /// Makes the given copy's content the new baseline for a volume's data loss checks. Exactly the rows of that
    /// copy then count as acknowledged writes.
    Lineage branch(SimulatedVolumes.Copy copy) {
        String volume = copy.data().volume();
        acceptDataLoss(volume);
        var next = new Lineage(volume, lineageCounts.merge(volume, 1, Integer::sum));
        acknowledgedRows.put(next, copy.rows());
        return next;
    }

    /// Returns how recent the data of each failover was: the time at which the promoted replica was copied from
    /// the source, by standby ID.
    Map<String, Instant> captureTimes() {
        return Collections.unmodifiableMap(captureTimes);
    }

    /// Records a simulated write of one row to a copy of a volume, and checks that the copy has lost no
    /// acknowledged row. The check also detects a second writer on another copy, at the next write.
    ///
    /// @param rows the number of rows in the copy before the write
    /// @throws InvariantViolation if the copy lacks rows, or has split-brain protection and was replaced by a
    ///     standby replica
    void recordWrite(Lineage data, long rows, SimulatedMachine machine) {
        long expectedRows = acknowledgedRows.getOrDefault(data, 0L);
        if (rows != expectedRows) {
            throw new InvariantViolation("a task finds every acknowledged row: %s on %s has %d of %d"
                    .formatted(data.volume(), machine, rows, expectedRows));
        }
        if (data.number() < newestWrittenLineage.getOrDefault(data.volume(), 0)) {
            throw new InvariantViolation("no task writes to a copy that a standby has replaced: one does to %s on %s"
                    .formatted(data.volume(), machine));
        }
        newestWrittenLineage.replace(data.volume(), data.number());
        acknowledgedRows.put(data, expectedRows + 1);
    }

    /// Returns whether any volume has been created.
    boolean hasVolumes() {
        return !lineageCounts.isEmpty();
    }

    /// Returns the total number of acknowledged rows in all volumes.
    long rows() {
        return acknowledgedRows.values().stream().mapToLong(Long::longValue).sum();
    }
}
