package io.panal.containers.logs;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.util.List;
import java.util.Optional;

/// Selects kept logs of a node.
///
/// @param names ids or names of services, or ids of tasks; empty for all
/// @param except the tasks that the manager still lists, and reads one by one
/// @param lines its `tail` counts over all selected logs together; if empty, the node only names one task of each
///     service and stack
public record KeptQuery(List<String> names, List<Id<Task>> except, Optional<LogQuery> lines) {
    public KeptQuery {
        names = List.copyOf(names);
        except = List.copyOf(except);
    }

    /// Only a search goes by names: anybody may name a service as another's id.
    public boolean selects(KeptTask task) {
        return names.isEmpty()
                || names.contains(task.service().value())
                || names.contains(task.id().value())
                || (lines.isEmpty() && names.contains(task.serviceName()));
    }
}
