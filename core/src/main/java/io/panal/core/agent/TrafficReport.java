package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.RequestCounts;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import java.util.List;
import java.util.Objects;

/// The counts of HTTP requests that a node's proxy has completed since the previous report, by route and by task.
public record TrafficReport(List<OfRoute> routes, List<OfTask> tasks) {
    /// Limits the routes, and separately the tasks, in a report. The node keeps the remainder for the next report.
    public static final int ENTRIES_MAX = 400;

    /// The request counts of a service's route, identified by the route's name.
    public record OfRoute(Id<Service> service, String name, RequestCounts counts) {
        public OfRoute {
            Objects.requireNonNull(service, "a route's requests need a service");
            Objects.requireNonNull(counts, "a route's requests need counts");
        }
    }

    /// The counts of the requests that the proxy forwarded to a task.
    public record OfTask(Id<Task> task, RequestCounts counts) {
        public OfTask {
            Objects.requireNonNull(task, "a task's requests need a task");
            Objects.requireNonNull(counts, "a task's requests need counts");
        }
    }

    public TrafficReport {
        routes = List.copyOf(routes);
        tasks = List.copyOf(tasks);
        if (routes.size() > ENTRIES_MAX || tasks.size() > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "a report has at most %d routes, and as many tasks".formatted(ENTRIES_MAX));
        }
    }
}
