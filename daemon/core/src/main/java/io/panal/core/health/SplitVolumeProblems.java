package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.manager.mounts.SplitVolume;
import io.panal.core.store.View;
import java.util.List;

/// Reports the services whose replicas write to one volume name and do not share its files. Panal's commands refuse
/// these, so they come from the stock client or from an earlier release.
final class SplitVolumeProblems {
    private SplitVolumeProblems() {}

    /// Returns a problem for each such volume of each service.
    static List<Problem> of(Observation observation) {
        View view = observation.view();
        if (view.nodes().size() < 2) {
            return List.of();
        }
        return view.services().all().stream()
                .flatMap(service ->
                        SplitVolume.findNames(service, view).stream().map(name -> describe(service, name, observation)))
                .toList();
    }

    /// Returns a warning if the volume's users run on several nodes, and otherwise a note that they may.
    private static Problem describe(Service service, String volume, Observation observation) {
        View view = observation.view();
        boolean isSplit = view.mounts().usersOf(volume).stream()
                        .flatMap(user -> view.tasksOf(user.service()).stream())
                        .filter(Task::isLive)
                        .flatMap(task -> task.nodeId().stream())
                        .distinct()
                        .limit(2)
                        .count()
                > 1;
        String name = service.spec().name();
        Finding condition = isSplit
                ? Finding.warning(Condition.Kind.VOLUMES, SplitVolume.describe(name, volume), SplitVolume.REMEDY)
                : Finding.note(Condition.Kind.VOLUMES, SplitVolume.predict(name, volume), SplitVolume.REMEDY);
        return Problem.of(
                Problem.Subject.of(service),
                condition
                        .withSubject("split/" + volume)
                        .withSince(observation.toWallClock(service.meta().createdAt())));
    }
}
