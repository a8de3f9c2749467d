package io.panal.simulator;

import io.panal.core.model.Condition;
import io.panal.core.model.Volume;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The state of the disk with a machine's containers and volumes. A manager's log is on another, healthy one.
enum DiskState {
    HEALTHY,
    /// Writes fail, and reads work.
    READ_ONLY,
    /// Reads fail too.
    UNREADABLE,
    /// Writes wait, so that tasks can neither write nor stop. Reads work.
    FROZEN,
    FULL,
    /// The volumes' directories are empty.
    UNMOUNTED;

    boolean isReadable() {
        return this != UNREADABLE && this != UNMOUNTED;
    }

    /// Returns what the test write in a volume finds.
    Optional<Volume.DiskFault> fault() {
        return switch (this) {
            case READ_ONLY, UNREADABLE -> Optional.of(Volume.DiskFault.FAILED);
            case FROZEN -> Optional.of(Volume.DiskFault.STALLED);
            case HEALTHY, FULL, UNMOUNTED -> Optional.empty();
        };
    }

    /// Returns what the node reports about its data root.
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
