package io.panal.core.manager.volumes;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Decides whether a volume's tasks may be stopped for a move, or paused for a backup. Checks each service's
/// [DisruptionBudget], the limit on unavailable replicas.
///
/// Each reconciliation step needs a new instance.
final class VolumeDisruptions {
    /// The current turn, which supplies the cluster state and collects changes.
    private final Turn turn;
    /// Caches each service's limit of unavailable replicas, including the disruptions granted so far.
    private final Map<Id<Service>, DisruptionBudget> budgets = new TreeMap<>();

    VolumeDisruptions(Turn turn) {
        this.turn = turn;
    }

    /// Returns true if a service that mounts the volume limits the number of unavailable replicas.
    static boolean hasBudget(Volume volume, View view) {
        return view.servicesMounting(volume.name()).stream()
                .anyMatch(service -> service.spec().maxUnavailable().isPresent());
    }

    /// Returns true if all tasks that mount the volumes may stop or pause within the services' limits of
    /// unavailable replicas. If so, counts these tasks as unavailable from now on.
    boolean tryDisrupt(List<Volume> volumes) {
        boolean hasTaken = false;
        for (Task task : VolumeClaims.tasksMounting(volumes, turn.view())) {
            if (!budgetOf(task).tryDisrupt(task)) {
                if (hasTaken) {
                    budgets.clear();
                }
                return false;
            }
            hasTaken |= budgetOf(task).protects(task);
        }
        return true;
    }

    /// Returns the cached disruption budget (limit of unavailable replicas) of the task's service.
    private DisruptionBudget budgetOf(Task task) {
        return budgets.computeIfAbsent(
                task.serviceId(),
                id -> DisruptionBudget.of(turn.view().services().require(id), turn));
    }

    /// Permits running backups to pause tasks, oldest first, within the services' limits of unavailable replicas.
    /// Revokes a permission if a replica has failed since. Volumes that are paused together get the same result.
    ///
    /// @param volumes the volumes, each of which must have a running backup
    void admitBackupPauses(List<Volume> volumes) {
        Map<String, List<Volume>> byRun = volumes.stream()
                .sorted(Comparator.comparing(
                                (Volume volume) -> currentRun(volume).awaitsBudget())
                        .thenComparing(volume -> currentRun(volume).startedAt()))
                .collect(Collectors.groupingBy(
                        volume -> currentRun(volume).id(), LinkedHashMap::new, Collectors.toList()));
        for (List<Volume> together : byRun.values()) {
            boolean awaits = !tryDisrupt(together.stream()
                    .filter(volume -> volume.pausingBackup().isPresent())
                    .toList());
            for (Volume volume : together) {
                if (currentRun(volume).awaitsBudget() != awaits && turn.hasRoomFor(volume)) {
                    turn.put(volume.withBackups(
                            volume.backups().withRun(currentRun(volume).withAwaitsBudget(awaits))));
                }
            }
        }
    }

    /// Returns the volume's running backup, which must exist.
    private static Volume.Run currentRun(Volume volume) {
        return volume.backups().current().orElseThrow();
    }
}
