package io.panal.containers.logs;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import java.util.List;
import java.util.Optional;

/// A manager's query for the logs of removed tasks that a node retains.
///
/// @param names the IDs or names of services, or the IDs of tasks; empty for all
/// @param except the tasks to skip, which the manager still lists and reads individually
/// @param lines the selection of lines, whose `tail` counts over all logs together; if empty, the node only names
///     one task of each service and stack
public record KeptQuery(List<String> names, List<Id<Task>> except, Optional<LogQuery> lines) {
    public KeptQuery {
        names = List.copyOf(names);
        except = List.copyOf(except);
    }

    /// Returns whether this log query matches a removed task, by service ID or task ID.
    ///
    /// Matching by service name is allowed only if the query requests no log lines, because anybody may name a
    /// service after another service's ID.
    public boolean selects(KeptTask task) {
        return names.isEmpty()
                || names.contains(task.service().value())
                || names.contains(task.id().value())
                || (lines.isEmpty() && names.contains(task.serviceName()));
    }
}
