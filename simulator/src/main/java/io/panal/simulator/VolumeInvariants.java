package io.panal.simulator;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that pinned volumes lose no data, by tracking the rows that simulated tasks have acknowledged.
///
/// A lineage of data begins when a node creates a volume empty, and all copies of that volume share the lineage.
final class VolumeInvariants {
    private final Map<String, Integer> lineageCounts = new TreeMap<>();
    private final Map<String, Integer> acceptedLosses = new TreeMap<>();
    private final Map<Lineage, Long> acknowledgedRows =
            new TreeMap<>(Comparator.comparing(Lineage::volume).thenComparingInt(Lineage::number));
    private final Map<Id<Node>, SimulatedVolumes> disks = new TreeMap<>();

    /// The true capture time of each standby that was promoted in a failover, by standby ID.
    private final Map<String, Instant> captureTimes = new TreeMap<>();
    /// The number of the newest lineage to which a task has written, for each fenced volume.
    private final Map<String, Integer> newestWrittenLineage = new TreeMap<>();

    private final Set<String> shared = new TreeSet<>();
    private final SimulatedRepository repository = new SimulatedRepository();

    /// Identifies an unbroken history of a volume's content, across all copies.
    ///
    /// @param number the count of times that the volume has started empty or from a standby, including this time
    record Lineage(String volume, int number) {}

    void add(Id<Node> node, SimulatedVolumes disk) {
        disks.put(node, disk);
    }

    SimulatedRepository repository() {
        return repository;
    }

    SimulatedVolumes diskOf(Id<Node> node) {
        return Objects.requireNonNull(disks.get(node));
    }

    /// Records that a user has allowed several services to write to a volume, so that concurrent writers are no
    /// violation.
    void markShared(String volume) {
        shared.add(volume);
    }

    boolean isShared(String volume) {
        return shared.contains(volume);
    }

    /// Records that a user has agreed to discard a volume's data, so that the volume may start empty once more.
    void acceptDataLoss(String volume) {
        acceptedLosses.merge(volume, 1, Integer::sum);
    }

    /// Returns a new lineage for a volume that a machine has created empty.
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

    /// Records that all tasks of a volume are fenced, so that a write to a replaced copy is a violation.
    void markFenced(String volume) {
        newestWrittenLineage.put(volume, 0);
    }

    /// Starts a new lineage from a promoted standby's rows, which may differ from the previous owner's rows.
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

    /// Starts a new lineage of a volume, in which exactly the rows of the given copy count as acknowledged.
    Lineage branch(SimulatedVolumes.Copy copy) {
        String volume = copy.data().volume();
        acceptDataLoss(volume);
        var next = new Lineage(volume, lineageCounts.merge(volume, 1, Integer::sum));
        acknowledgedRows.put(next, copy.rows());
        return next;
    }

    /// Returns the true capture time of each standby that was promoted in a failover, by standby ID.
    Map<String, Instant> captureTimes() {
        return Collections.unmodifiableMap(captureTimes);
    }

    /// Records that a task appends a row to a copy, which must contain every acknowledged row. A second writer on
    /// another copy violates this rule with the next row.
    ///
    /// @param rows the number of rows in the copy before the write
    /// @throws InvariantViolation if the copy lacks rows, or is fenced and was replaced by a standby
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

    /// Returns the total number of acknowledged rows in all volumes.
    long rows() {
        return acknowledgedRows.values().stream().mapToLong(Long::longValue).sum();
    }
}
