package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.text.Printable;
import java.util.List;
import java.util.Objects;

/// The counts of HTTP requests that a node's proxy has completed since the previous report, by route and by task.
///
/// @param closedPorts all ports of routes on which the node's ready tasks do not listen now. An older leader
///     ignores them
public record TrafficReport(List<OfRoute> routes, List<OfTask> tasks, List<ClosedPort> closedPorts) {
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

    /// A route's port on which a ready task does not listen.
    ///
    /// @param listensElsewhere whether the task listens on another port, and so has probably finished starting
    /// @param message the description for users
    public record ClosedPort(Id<Task> task, int port, boolean listensElsewhere, String message) {
        public ClosedPort {
            Objects.requireNonNull(task, "a closed port needs a task");
            // A worker must not suggest commands to an administrator.
            message = Printable.line(message, 300).replace('`', '"');
        }
    }

    /// Creates a report without closed ports.
    public TrafficReport(List<OfRoute> routes, List<OfTask> tasks) {
        this(routes, tasks, List.of());
    }

    public TrafficReport {
        closedPorts = closedPorts.stream()
                .limit(ENTRIES_MAX)
                .map(Objects::requireNonNull)
                .toList();
        routes = List.copyOf(routes);
        tasks = List.copyOf(tasks);
        if (routes.size() > ENTRIES_MAX || tasks.size() > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "a report has at most %d routes, and as many tasks".formatted(ENTRIES_MAX));
        }
    }
}
