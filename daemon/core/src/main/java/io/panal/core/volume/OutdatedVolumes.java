package io.panal.core.volume;

import io.panal.api.model.Cluster;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;

/// Prepares the records of volumes when the swarm goes on from a state that may lack the last changes. See
/// [AwaitedNodes].
public final class OutdatedVolumes {
    private OutdatedVolumes() {}

    /// Returns the volume marked as possibly outdated, without the operations that were in progress. These may have
    /// finished since, and a repeated restore would replace newer data.
    public static Volume mark(Volume volume, Instant now) {
        Volume still = volume.transfer().isEmpty()
                ? volume
                : volume.withTransferEnded(VolumeCommandText.STATE_WAS_RECOVERED.format(), now);
        Volume.Backups backups = volume.backups()
                .current()
                .map(run -> volume.backups().withRunEnded(Volume.Outcome.ofCancellation(run.id(), now, "")))
                .orElse(volume.backups());
        return still.withBackups(backups).markStateRestored();
    }

    /// Returns the tasks that were about to start on a volume, with the order to stop. Their successors wait.
    public static List<Task> stopStartingTasks(Volume volume, View view) {
        return VolumeClaims.tasksMounting(volume, view).stream()
                .filter(task -> task.isDesired()
                        && task.isAssigned()
                        && task.status().state().compareTo(TaskState.STARTING) < 0
                        && VolumeClaims.claims(task, volume, view))
                .map(task -> task.withDesiredState(TaskState.SHUTDOWN))
                .toList();
    }

    /// Returns the cluster that awaits a report from each node, if there is any volume to report.
    public static Cluster awaitAllNodes(Cluster cluster, View view) {
        return AwaitedNodes.replace(
                cluster,
                view.volumes().size() == 0
                        ? List.of()
                        : view.nodes().all().stream().map(Node::id).toList());
    }
}
