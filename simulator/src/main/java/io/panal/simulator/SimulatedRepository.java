package io.panal.simulator;

import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The backups that the nodes of a simulated swarm have really made.
final class SimulatedRepository {
    private final List<Snapshot> snapshots = new ArrayList<>();
    private Behaviour behaviour = Behaviour.WORKS;
    private long sizeBytes = 1000;

    /// What becomes of a backup or a check.
    enum Behaviour {
        WORKS,
        FAILS,
        HANGS
    }

    record Snapshot(String volume, Instant at, VolumeOrder.Backup order) {}

    void changeBehaviour(Behaviour next) {
        behaviour = next;
    }

    /// All later backups have this size.
    void resize(long bytes) {
        sizeBytes = bytes;
    }

    List<Snapshot> snapshots() {
        return List.copyOf(snapshots);
    }

    /// @return empty if the run never ends
    Optional<VolumeReports.OrderStatus> completeRun(String volume, String run, VolumeOrder.Own order, World world) {
        return switch (behaviour) {
            case HANGS -> Optional.empty();
            case FAILS -> Optional.of(new VolumeReports.Failed(run, "the repository is full"));
            case WORKS -> {
                order.backup().ifPresent(backup -> snapshots.add(new Snapshot(volume, world.now(), backup)));
                yield Optional.of(
                        new VolumeReports.Saved(run, run, "", order.backup().map(_ -> sizeBytes)));
            }
        };
    }
}
