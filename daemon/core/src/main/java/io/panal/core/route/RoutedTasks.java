package io.panal.core.route;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Route;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Determines the state of task replacements behind an HTTPS route, for the nodes' proxies. For example, tells
/// whether a service without a ready task is expected to have a task soon.
public final class RoutedTasks {
    /// The states of a task that exited or failed without being stopped by the orchestrator.
    private static final Set<TaskState> UNPLANNED_END_STATES =
            EnumSet.of(TaskState.COMPLETE, TaskState.FAILED, TaskState.REJECTED);

    private RoutedTasks() {}

    /// Returns whether the proxy can soon expect a task of a service that has no ready task.
    ///
    /// A task is expected after an update, a rollback or a drain has stopped the last task, and for a service that
    /// scales up from zero on demand. No task is expected after a crash.
    public static boolean isReplacing(Service service, View view) {
        boolean wantsTasks = switch (service.spec().mode()) {
            case ServiceSpec.Mode.Replicated replicated -> replicated.count() > 0;
            case ServiceSpec.Mode.Global _ -> true;
            case ServiceSpec.Mode.ReplicatedJob _, ServiceSpec.Mode.GlobalJob _ -> false;
        };
        if (service.spec().scalePolicy().filter(ScalePolicy::maySleep).isPresent()) {
            return !service.isStopped();
        }
        boolean isUpdating = service.updateStatus()
                .map(Service.UpdateStatus::state)
                .filter(state -> state == Service.UpdateState.UPDATING || state == Service.UpdateState.ROLLBACK_STARTED)
                .isPresent();
        return wantsTasks
                && (isUpdating
                        || view.tasksOf(service.id()).stream()
                                .filter(task -> !task.isDesired()
                                        || UNPLANNED_END_STATES.contains(
                                                task.status().state()))
                                .max(Comparator.comparing(task -> task.meta().createdAt()))
                                .filter(task -> !UNPLANNED_END_STATES.contains(
                                        task.status().state()))
                                .isPresent());
    }

    /// Returns the proxy routes that keep an old task reachable while a rolling update changes the service's
    /// target port.
    ///
    /// If the update changed both the port and the container, the old task still listens on the previous port.
    ///
    /// @return the affected routes, with the previous port and without rules; empty for any other task
    public static List<Route> previousRoutes(Service service, Task task, View view) {
        if (task.origin().revision().equals(service.revision())
                || container(task.origin().revision(), view).equals(container(service.revision(), view))) {
            return List.of();
        }
        List<Route> routes = Routes.of(service.spec(), view);
        return service.previousSpec().stream()
                .flatMap(spec -> Routes.of(spec, view).stream())
                .filter(previous -> routes.stream()
                        .anyMatch(route -> route.name().equals(previous.name()) && route.port() != previous.port()))
                .map(previous -> previous.withRules(List.of()))
                .toList();
    }

    /// Returns the container spec of a stored service revision, if any.
    private static Optional<ContainerSpec> container(Id<Revision> revision, View view) {
        return view.revisions().find(revision).flatMap(stored -> stored.spec().containerSpec());
    }
}
