package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.RequestCounts;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import java.util.List;
import java.util.Objects;

/// The requests that have ended at one node's proxy since its last report.
public record TrafficReport(List<OfRoute> routes, List<OfTask> tasks) {
    /// For each list. A node keeps the rest for its next report.
    public static final int ENTRIES_MAX = 400;

    public record OfRoute(Id<Service> service, String name, RequestCounts counts) {
        public OfRoute {
            Objects.requireNonNull(service, "a route's requests need a service");
            Objects.requireNonNull(counts, "a route's requests need counts");
        }
    }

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
