package io.panal.simulator;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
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
    private final Map<String, Integer> beginnings = new TreeMap<>();
    private final Map<String, Integer> losses = new TreeMap<>();
    private final Map<Data, Long> acknowledged =
            new TreeMap<>(Comparator.comparing(Data::volume).thenComparingInt(Data::number));
    private final Map<Id<Node>, SimulatedVolumes> disks = new TreeMap<>();

    private final Set<String> shared = new TreeSet<>();
    private final SimulatedRepository repository = new SimulatedRepository();

    /// @param number how many times the volume has begun empty, including this time
    record Data(String volume, int number) {}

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
    void share(String volume) {
        shared.add(volume);
    }

    boolean isShared(String volume) {
        return shared.contains(volume);
    }

    /// A user asks to give a volume's data up.
    void givenUp(String volume) {
        losses.merge(volume, 1, Integer::sum);
    }

    Data begun(String volume, SimulatedMachine where) {
        int number = beginnings.merge(volume, 1, Integer::sum);
        if (number > 1 + losses.getOrDefault(volume, 0)) {
            throw new InvariantViolation(
                    "a volume never starts empty in silence: %s does on %s".formatted(volume, where));
        }
        return new Data(volume, number);
    }

    /// A task appends a row to a copy. A second writer on another copy breaks this rule too, with its next row.
    ///
    /// @param rows the rows in that copy before
    void written(Data data, long rows, SimulatedMachine where) {
        long all = acknowledged.getOrDefault(data, 0L);
        if (rows != all) {
            throw new InvariantViolation("a task finds every acknowledged row: %s on %s has %d of %d"
                    .formatted(data.volume(), where, rows, all));
        }
        acknowledged.put(data, all + 1);
    }

    /// The acknowledged rows of all volumes.
    long rows() {
        return acknowledged.values().stream().mapToLong(Long::longValue).sum();
    }
}
