package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.VolumeText;
import io.panal.core.store.View;
import io.panal.core.volume.PremadeVolumes;
import io.panal.core.volume.VolumeClaims;
import java.util.List;
import java.util.Optional;

/// Reports tasks that run on a plain volume, although other nodes mount a share under its name. Such a task began
/// before the leader knew of the share, and is not stopped unasked.
final class ShareProblems {
    private ShareProblems() {}

    /// Returns at most one problem for each service.
    static List<Problem> of(Observation observation) {
        View view = observation.view();
        if (view.nodesWithStorage().isEmpty()) {
            return List.of();
        }
        return view.services().all().stream()
                .filter(service -> !service.isConfined()
                        && view.mounts().namesOf(service.id()).anyMatch(name -> PremadeVolumes.isShare(name, view)))
                .flatMap(service -> view.tasksOf(service.id()).stream()
                        .filter(task -> task.isLive() && task.status().state() == TaskState.RUNNING)
                        .flatMap(task -> findPlainVolume(service, task, observation).stream())
                        .limit(1))
                .toList();
    }

    private static Optional<Problem> findPlainVolume(Service service, Task task, Observation observation) {
        View view = observation.view();
        Optional<Node> node = task.nodeId().flatMap(view.nodes()::find);
        if (node.isEmpty()) {
            return Optional.empty();
        }
        return VolumeClaims.uses(task, view).stream()
                .filter(use -> VolumeUse.allowsPinning(use.labels())
                        && PremadeVolumes.isShare(use.name(), view)
                        && !node.get().storage().volumes().containsKey(use.name()))
                .findFirst()
                .map(use -> Finding.warning(
                                Condition.Kind.SERVICES,
                                VolumeText.LOCAL_VOLUME_FOR_SHARE.with(
                                        service.spec().name(),
                                        use.name(),
                                        node.get().hostname()),
                                VolumeText.RECREATE_AS_SHARE.with())
                        .withSince(observation.toWallClock(task.status().timestamp()))
                        .withSubject("share"))
                .map(condition -> Problem.of(Problem.Subject.of(service), condition));
    }
}
