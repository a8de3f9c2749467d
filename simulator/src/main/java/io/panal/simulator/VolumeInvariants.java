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

/// The rules about pinned volumes, and what they need to know: the rows that tasks have acknowledged.
///
/// A volume's data begins when a node creates it empty, and is the same data in all its copies.
final class VolumeInvariants {
    private final Map<String, Integer> lineageCounts = new TreeMap<>();
    private final Map<String, Integer> acceptedLosses = new TreeMap<>();
    private final Map<Lineage, Long> acknowledgedRows =
            new TreeMap<>(Comparator.comparing(Lineage::volume).thenComparingInt(Lineage::number));
    private final Map<Id<Node>, SimulatedVolumes> disks = new TreeMap<>();

    /// By the standbys that have taken over.
    private final Map<String, Instant> captureTimes = new TreeMap<>();
    /// For each fenced volume, the number of the newest data to which a task has written.
    private final Map<String, Integer> newestWrittenLineage = new TreeMap<>();

    private final Set<String> shared = new TreeSet<>();
    private final SimulatedRepository repository = new SimulatedRepository();

    /// @param number how many times the volume has begun empty or from a standby, including this time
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

    /// A user has let several services write to a volume.
    void markShared(String volume) {
        shared.add(volume);
    }

    boolean isShared(String volume) {
        return shared.contains(volume);
    }

    /// A user asks to give a volume's data up.
    void acceptDataLoss(String volume) {
        acceptedLosses.merge(volume, 1, Integer::sum);
    }

    Lineage startEmptyLineage(String volume, SimulatedMachine machine) {
        int number = lineageCounts.merge(volume, 1, Integer::sum);
        if (number > 1 + acceptedLosses.getOrDefault(volume, 0)) {
            throw new InvariantViolation(
                    "a volume never starts empty in silence: %s does on %s".formatted(volume, machine));
        }
        return new Lineage(volume, number);
    }

    /// All tasks of this volume are fenced.
    void markFenced(String volume) {
        newestWrittenLineage.put(volume, 0);
    }

    /// The rows of a standby become new data, because the previous owner has others.
    Lineage onFailover(String standby, SimulatedStandbys.StandbyCopy standbyCopy) {
        Lineage previous = standbyCopy.copy().data();
        if (!captureTimes.computeIfAbsent(standby, _ -> standbyCopy.capturedAt()).equals(standbyCopy.capturedAt())) {
            throw new InvariantViolation(
                    "a task's volumes are of one moment: %s is of another".formatted(previous.volume()));
        }
        return branch(standbyCopy.copy());
    }

    /// Makes the rows of a copy the newest data of their volume.
    Lineage branch(SimulatedVolumes.Copy copy) {
        String volume = copy.data().volume();
        acceptDataLoss(volume);
        var next = new Lineage(volume, lineageCounts.merge(volume, 1, Integer::sum));
        acknowledgedRows.put(next, copy.rows());
        return next;
    }

    /// The true moments of the standbys that have taken over, by their ids.
    Map<String, Instant> captureTimes() {
        return Collections.unmodifiableMap(captureTimes);
    }

    /// A task appends a row to a copy. A second writer on another copy breaks this rule too, with its next row.
    ///
    /// @param rows the rows in that copy before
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

    /// The acknowledged rows of all volumes.
    long rows() {
        return acknowledgedRows.values().stream().mapToLong(Long::longValue).sum();
    }
}
