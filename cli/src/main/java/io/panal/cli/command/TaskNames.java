package io.panal.cli.command;

import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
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
        for (JsonObject service : session.engine().list(Operation.SERVICE_LIST)) {
            servicesById.put(service.text("ID"), service.text("Spec.Name"));
        }
        RequestPath desired = RequestPath.of(Operation.TASK_LIST).filters(Map.of("desired-state", List.of("running")));
        return session.engine().list(desired).stream()
                .filter(task -> task.text("Status.State").equals("running"))
                .filter(task -> servicesById.containsKey(task.text("ServiceID")))
                .map(task -> servicesById.get(task.text("ServiceID")) + "."
                        + (task.number("Slot") == 0 ? task.text("NodeID") : Long.toString(task.number("Slot"))))
                .distinct()
                .sorted()
                .toList();
    }
}
