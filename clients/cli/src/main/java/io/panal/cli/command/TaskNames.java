package io.panal.cli.command;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Fetches the names by which `panal exec` finds tasks, for suggestions and shell completion.
public final class TaskNames {
    private TaskNames() {}

    /// Returns the sorted names of the running tasks: `SERVICE.SLOT`, or `SERVICE.NODE-ID` in a global service.
    public static List<String> listRunning(Session session) throws CommandFailure, IOException {
        Map<String, String> servicesById = new HashMap<>();
        for (ServiceView service : ServiceView.listOf(session.engine().list(Operation.SERVICE_LIST))) {
            servicesById.put(service.id(), service.name());
        }
        RequestPath desired = RequestPath.of(Operation.TASK_LIST).filters(Map.of("desired-state", List.of("running")));
        return TaskView.listOf(session.engine().list(desired)).stream()
                .filter(task -> task.hasState(TaskState.RUNNING))
                .filter(task -> servicesById.containsKey(task.serviceId()))
                .map(task -> servicesById.get(task.serviceId()) + "."
                        + (task.slot() == 0 ? task.nodeId() : Long.toString(task.slot())))
                .distinct()
                .sorted()
                .toList();
    }
}
