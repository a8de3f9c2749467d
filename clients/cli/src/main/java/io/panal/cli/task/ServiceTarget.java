package io.panal.cli.task;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.StackPatch;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The service that a user has named as in the compose file, or by its full name.
record ServiceTarget(ServiceView service) {
    /// Finds a service in the stack of [StackNames#OPTIONS], or else by its full name.
    static ServiceTarget find(String name, Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean hasStack = arguments.has("stack") || arguments.has("environment");
        Optional<ServiceView> exact = hasStack || !name.contains("_") ? Optional.empty() : fetch(name, session);
        if (exact.isPresent()) {
            return new ServiceTarget(exact.get());
        }
        String stack;
        try {
            stack = StackNames.resolveOptions(arguments, session);
        } catch (CommandFailure noStack) {
            return new ServiceTarget(
                    (hasStack ? Optional.<ServiceView>empty() : fetch(name, session)).orElseThrow(() -> noStack));
        }
        List<ServiceView> services = StackPatch.listServices(session.engine(), stack);
        if (services.isEmpty()) {
            throw CommandFailure.because("nothing found in stack: " + stack);
        }
        return new ServiceTarget(services.stream()
                .filter(service -> service.name().equals(name)
                        || service.spec().nameInStack().equals(name.replace('.', '-')))
                .findFirst()
                .orElseThrow(() -> CommandFailure.because("stack %s has no service or job %s: it has %s"
                        .formatted(
                                stack,
                                name,
                                services.stream()
                                        .map(service -> service.spec().nameInStack())
                                        .sorted()
                                        .collect(Collectors.joining(", "))))));
    }

    private static Optional<ServiceView> fetch(String name, Session session) throws CommandFailure, IOException {
        return ServiceView.listOf(session.engine()
                        .list(RequestPath.of(Operation.SERVICE_LIST).filter("name", name)))
                .stream()
                .filter(service -> service.name().equals(name))
                .findFirst();
    }

    /// Fetches the name of a running task, as the API's paths for containers take it.
    ///
    /// @param slot the task's slot; 0 for the lowest one that runs
    String findRunningTask(EngineClient engine, long slot) throws IOException {
        return TaskView.listOf(engine.list(RequestPath.of(Operation.TASK_LIST).filter("service", service.id())))
                .stream()
                .filter(task -> task.hasState(TaskState.RUNNING) && (slot == 0 || task.slot() == slot))
                .min(Comparator.comparing(
                                (TaskView task) -> !task.desiredStateWord().equals(TaskState.RUNNING.word()))
                        .thenComparingLong(TaskView::slot))
                .map(task -> "%s.%s.%s"
                        .formatted(
                                service.name(),
                                service.spec().mode().isGlobal() ? task.nodeId() : task.slot(),
                                task.id()))
                .orElseThrow(() -> new IOException("service %1$s has no running task%2$s: see `panal service ps %1$s`"
                        .formatted(service.name(), slot == 0 ? "" : " in slot " + slot)));
    }
}
