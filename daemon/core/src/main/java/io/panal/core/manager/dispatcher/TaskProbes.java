package io.panal.core.manager.dispatcher;

import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.Assignment;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.Optional;

/// Decides which tasks their nodes try with a request. Each version of a routed service is asked when it
/// starts, because a stop-first update can no longer ask the old task when the new one runs.
final class TaskProbes {
    private TaskProbes() {}

    /// Returns the probe of a task that has not responded yet.
    static Optional<Assignment.Probe> of(Task task, Service service, View view) {
        boolean isDue = task.isLive()
                && !task.networksAttachments().isEmpty()
                && !task.status().hasResponded()
                && service.spec().settings().value(Label.UPDATE_PROBE);
        boolean isRequired = isDue && mustRespond(task, service, view);
        boolean isCurrent = task.origin().revision().equals(service.revision());
        if (!isRequired && (!isDue || !isCurrent || view.revisionOf(task).hasResponded())) {
            return Optional.empty();
        }
        return Routes.of(service.spec(), view).stream()
                .filter(route -> route.rules().stream().noneMatch(RouteRule.BackendTls.class::isInstance))
                .findFirst()
                .flatMap(route -> findIngressAddress(task, view)
                        .map(ip -> new Assignment.Probe(
                                ip,
                                route.port(),
                                route.matchesAnyHost()
                                        ? "localhost"
                                        : route.host().replace("*", "www"),
                                pathOf(route),
                                isRequired)));
    }

    private static Optional<String> findIngressAddress(Task task, View view) {
        return task.networksAttachments().stream()
                .filter(attachment -> Attachments.isIngress(attachment.network(), view))
                .flatMap(attachment -> attachment.addresses().stream())
                .findFirst()
                .map(address -> address.replaceFirst("/.*", ""));
    }

    /// Returns the route's path, or `/` if the task gets its requests under another path.
    private static String pathOf(Route route) {
        boolean isRewritten = route.rules().stream()
                .anyMatch(rule -> rule instanceof RouteRule.StripPrefix
                        || rule instanceof RouteRule.ReplacePrefix
                        || rule instanceof RouteRule.AddPrefix);
        return isRewritten || route.plainPath().isEmpty() ? "/" : route.plainPath();
    }

    /// Returns whether an update has created the task, and the version before it has responded well. That still
    /// holds when a further update has superseded the task.
    private static boolean mustRespond(Task task, Service service, View view) {
        boolean isUpdating = service.updateStatus()
                .map(Service.UpdateStatus::state)
                .filter(state -> state == Service.UpdateState.UPDATING || state == Service.UpdateState.PAUSED)
                .isPresent();
        return isUpdating
                && task.status().state().compareTo(TaskState.RUNNING) < 0
                && (task.origin().revision().equals(service.revision())
                        || !view.revisionOf(task).hasResponded())
                && view.revisionsOf(service.id()).stream()
                        .filter(old -> old.hasResponded()
                                && !old.id().equals(task.origin().revision()))
                        .anyMatch(old ->
                                service.previousSpec().filter(old::matches).isPresent());
    }
}
