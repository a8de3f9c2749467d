package io.panal.simulator;

import io.panal.api.model.Condition;
import io.panal.api.model.Volume;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The health of the disk that holds a simulated machine's containers and volumes. A manager's Raft log is on
/// another, healthy disk.
enum DiskState {
    /// A disk on which reads and writes succeed.
    HEALTHY,
    /// A disk on which writes fail and reads succeed.
    READ_ONLY,
    /// A disk on which both reads and writes fail.
    UNREADABLE,
    /// A disk on which writes block, so that tasks can neither write nor stop. Reads succeed.
    FROZEN,
    /// A readable disk without free space.
    FULL,
    /// A disk that is not mounted, so that the volumes' directories are empty.
    UNMOUNTED;

    boolean isReadable() {
        return this != UNREADABLE && this != UNMOUNTED;
    }

    /// Returns the fault that the node's test write to a volume detects on such a disk, if any.
    Optional<Volume.DiskFault> fault() {
        return switch (this) {
            case READ_ONLY, UNREADABLE -> Optional.of(Volume.DiskFault.FAILED);
            case FROZEN -> Optional.of(Volume.DiskFault.STALLED);
            case HEALTHY, FULL, UNMOUNTED -> Optional.empty();
        };
    }

    /// Returns the health conditions that a simulated node reports while the node's data disk is in this state.
    List<Condition> conditions() {
        Condition critical =
                Condition.critical(Condition.Kind.DISK, "its disk is " + name().toLowerCase(Locale.ROOT), "");
        return switch (this) {
            case READ_ONLY, UNREADABLE -> List.of(critical.withSubject(Condition.UNWRITABLE));
            case FROZEN -> List.of(critical.withSubject(Condition.STALL));
            case FULL -> List.of(critical);
            case HEALTHY, UNMOUNTED -> List.of();
        };
    }
}
