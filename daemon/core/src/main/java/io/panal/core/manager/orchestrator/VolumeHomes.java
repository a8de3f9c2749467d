package io.panal.core.manager.orchestrator;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeHome;
import io.panal.core.decision.Decision;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps each service's [VolumeHome] up to date with the reports of its tasks, and records the files that stay
/// behind.
final class VolumeHomes {
    /// Limits the events for one task's volumes, because an image may declare hundreds.
    private static final int EVENTS_MAX = 8;

    private VolumeHomes() {}

    /// Plans the change of a service's record. Must run before the service's ended tasks are deleted.
    static Plan reconcile(Service service, Turn turn) {
        View view = turn.view();
        if (!AnonymousVolumes.mayKeep(service)) {
            return delete(service.id(), turn);
        }
        Optional<VolumeHome> stored = AnonymousVolumes.findHome(service.id(), view);
        if (stored.isEmpty() && service.spec().replicas() != 1) {
            return Plan.NOTHING;
        }
        Optional<VolumeHome> home = stored.map(known -> refresh(known, view));
        Optional<Task> holder = findHolder(service, home, view);
        Plan.Builder plan = turn.newPlan();
        Optional<VolumeHome> next = (home.isEmpty()
                        ? holder.filter(task ->
                                        !task.status().anonymousVolumes().isEmpty())
                                .map(VolumeHome::of)
                        : home)
                .map(known -> known.withGeneration(AnonymousVolumes.generationOf(service, view)));
        boolean isHandedOver = next.isPresent()
                && holder.isPresent()
                && !holder.get().id().equals(next.get().holder().task())
                && !mustWait(service, next.get(), holder.get(), view);
        if ((isHandedOver || !next.equals(stored)) && plan.hasRoom()) {
            plan.put(
                    isHandedOver
                            ? handOver(service, next.orElseThrow(), holder.orElseThrow(), turn)
                            : next.orElseThrow());
        }
        return plan.build();
    }

    /// Plans the deletion of a service's record, if it has one.
    static Plan delete(Id<Service> service, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        AnonymousVolumes.findHome(service, turn.view()).ifPresent(home -> plan.delete(Kind.VOLUME_HOME, home.id()));
        return plan.build();
    }

    /// Returns the record with the last report of its holder.
    private static VolumeHome refresh(VolumeHome home, View view) {
        return view.tasks()
                .find(home.holder().task())
                .filter(task -> !task.status().anonymousVolumes().isEmpty())
                .map(task -> home.heldBy(task, home.previousNodes()))
                .orElse(home);
    }

    /// Returns the task that has the service's files: the oldest that has started and still should run. Without
    /// one, a task that ended before it was seen running counts too, unless it has other files than the record.
    private static Optional<Task> findHolder(Service service, Optional<VolumeHome> home, View view) {
        Collection<Task> tasks = home.isEmpty() || service.spec().replicas() == 1
                ? view.tasksOf(service.id())
                : view.tasksIn(service.id(), home.get().holder().slot(), "");
        List<Task> started = tasks.stream()
                .filter(task -> task.status().state().compareTo(TaskState.STARTING) >= 0
                        && task.status().containerStatus().isPresent()
                        && AnonymousVolumes.areKeptBy(task, view))
                .sorted(Comparator.comparing(task -> task.meta().createdAt()))
                .toList();
        return started.stream()
                .filter(Task::isLive)
                .findFirst()
                .or(() -> started.reversed().stream()
                        .findFirst()
                        .filter(task -> task.isEnded()
                                && !task.status().anonymousVolumes().isEmpty()
                                && home.filter(known ->
                                                !findLeft(known, task, view).isEmpty())
                                        .isEmpty()));
    }

    /// Returns whether the record must still name the previous task. That task may write until it ends, and a
    /// running update may be rolled back to its files.
    private static boolean mustWait(Service service, VolumeHome home, Task next, View view) {
        boolean isUpdating = service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.UPDATING)
                .isPresent();
        boolean isReachable = view.nodes()
                .find(home.holder().node())
                .filter(node -> !node.isDown())
                .isPresent();
        return isReachable
                && (mayStillWrite(home, view)
                        || (isUpdating && !findLeft(home, next, view).isEmpty()));
    }

    /// Returns whether the record's task has not reported its end.
    private static boolean mayStillWrite(VolumeHome home, View view) {
        return view.tasks()
                .find(home.holder().task())
                .filter(task -> !task.isEnded())
                .isPresent();
    }

    /// Returns the record's volumes that may have data, and that the next task lacks. A task that has not reported
    /// its end may have written since its last report.
    private static List<AnonymousVolume> findLeft(VolumeHome home, Task next, View view) {
        boolean isUncertain = mayStillWrite(home, view);
        return home.volumes().stream()
                .filter(volume -> isUncertain ? !AnonymousVolume.isScratch(volume.path()) : volume.hasData())
                .filter(volume -> !next.status().hasAnonymousVolume(volume.name()))
                .toList();
    }

    /// Returns the record with another holder, and records an event for each volume that stays behind.
    private static VolumeHome handOver(Service service, VolumeHome home, Task next, Turn turn) {
        View view = turn.view();
        Id<Node> from = home.holder().node();
        Id<Node> to = next.nodeId().orElseThrow();
        findLeft(home, next, view).stream()
                .limit(EVENTS_MAX)
                .forEach(volume ->
                        turn.decide(new Decision.FilesLeft(service, volume, hostname(from, view), hostname(to, view))));
        List<Id<Node>> previous = Stream.concat(home.previousNodes().stream(), Stream.of(from))
                .filter(node -> !node.equals(to) && view.nodes().find(node).isPresent())
                .toList();
        return home.heldBy(next, previous);
    }

    private static String hostname(Id<Node> node, View view) {
        return view.nodes().find(node).map(Node::hostname).orElse(node.value());
    }
}
