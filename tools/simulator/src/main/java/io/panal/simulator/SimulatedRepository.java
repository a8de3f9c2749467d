package io.panal.simulator;

import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Simulates a backup repository, and records the backups that the nodes have really made.
final class SimulatedRepository {
    /// The successful backups, oldest first.
    private final List<Snapshot> snapshots = new ArrayList<>();
    /// The scripted outcome of the next backups: success, failure or a hang.
    private Behaviour behaviour = Behaviour.WORKS;
    /// The size that each simulated backup reports.
    private long sizeBytes = 1000;

    /// The scripted outcome of each backup or backup check.
    enum Behaviour {
        /// Makes each backup succeed.
        WORKS,
        /// Makes each backup fail because the repository is full.
        FAILS,
        /// Makes each backup run for ever, without a result.
        HANGS
    }

    /// A completed backup of a volume, with the completion time and the leader's order.
    record Snapshot(String volume, Instant at, VolumeOrder.Backup order) {}

    /// Sets whether later backups succeed, fail or hang.
    void changeBehaviour(Behaviour next) {
        behaviour = next;
    }

    /// Sets the size that all later backups report.
    void resize(long bytes) {
        sizeBytes = bytes;
    }

    /// Returns the successful backups, oldest first.
    List<Snapshot> snapshots() {
        return List.copyOf(snapshots);
    }

    /// Completes a backup or a check with the scripted outcome, and records a successful backup.
    ///
    /// @return the report for the leader; empty if the run hangs
    Optional<VolumeReports.OrderStatus> completeRun(String volume, String run, VolumeOrder.Own order, World world) {
        return switch (behaviour) {
            case HANGS -> Optional.empty();
            case FAILS -> Optional.of(new VolumeReports.Failed(run, "the repository is full"));
            case WORKS -> {
                order.backup().ifPresent(backup -> snapshots.add(new Snapshot(volume, world.now(), backup)));
                String snapshot =
                        order.check().map(check -> check.source().snapshot()).orElse(run);
                yield Optional.of(new VolumeReports.Saved(
                        run, snapshot, "", order.backup().map(_ -> sizeBytes)));
            }
        };
    }
}
