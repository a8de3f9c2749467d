package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.NodeLeases;
import io.panal.core.agent.Report;
import io.panal.core.fence.LeaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A simulated node of a [FakeCluster]. Each step advances each assigned task by a single state.
///
/// The prefix of the image name selects the behaviour: `bad` fails after the start, `done` completes, `slow` stays
/// in `preparing`, and `none` cannot be prepared.
final class FakeNode {
    final Id<Node> id;
    final String session;
    final Node.Description description;
    final String address;
    Optional<Assignments> lastOrders = Optional.empty();
    boolean isUp = true;
    boolean acknowledges = true;
    /// Controls whether the node stops tasks when the leader orders a shutdown. False simulates tasks that hang.
    boolean stopsTasks = true;
    /// The image digest that the node reports for running tasks; empty for no digest.
    String imageDigest = "";
    /// Whether the node reports that image as made from Debian's packages.
    boolean hasSubstitutes;
    /// The stack for which the tasks' image was built.
    String imageStack = "";
    private final Map<Id<Task>, TaskStatus> tasks = new TreeMap<>();

    FakeNode(Id<Node> id, String session, String address, Node.Description description) {
        this.id = id;
        this.session = session;
        this.address = address;
        this.description = description;
    }

    static Node.Description description(String hostname, Map<String, String> engineLabels) {
        return new Node.Description(
                hostname,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(4_000_000_000L, 8L << 30, List.of()),
                new Node.Engine("28.0.0", engineLabels, List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
    }

    FakeNode withSession(String nextSession) {
        FakeNode next = new FakeNode(id, nextSession, address, description);
        next.tasks.putAll(tasks);
        next.acknowledges = acknowledges;
        return next;
    }

    void onOrders(Assignments assignments) {
        if (lastOrders
                .filter(previous -> previous.generation() >= assignments.generation())
                .isPresent()) {
            throw new IllegalStateException("generation %d after %s".formatted(assignments.generation(), lastOrders));
        }
        lastOrders = Optional.of(assignments);
    }

    /// Advances each assigned task by a single state, and returns status reports for the tasks that have changed.
    List<Report> step(Instant now) {
        List<Report> reports = new ArrayList<>();
        List<Assignment> desired = lastOrders.map(Assignments::tasks).orElse(List.of());
        tasks.keySet()
                .removeIf(
                        task -> desired.stream().noneMatch(order -> order.task().equals(task)));
        for (Assignment assignment : desired) {
            TaskState from = Optional.ofNullable(tasks.get(assignment.task()))
                    .map(TaskStatus::state)
                    .orElse(TaskState.ASSIGNED);
            if (!stopsTasks && assignment.desired().compareTo(TaskState.RUNNING) > 0) {
                continue;
            }
            nextState(assignment, from).ifPresent(state -> {
                TaskStatus status = TaskStatus.of(now, state, state.word());
                if (state == TaskState.STARTING && image(assignment).startsWith("warming")) {
                    status = status.withContainer(new TaskStatus.ContainerStatus("container", 7, 0));
                }
                if (state == TaskState.RUNNING && !imageDigest.isEmpty()) {
                    status = status.withContainer(new TaskStatus.ContainerStatus(
                            "container", 7, 0, imageDigest, false, hasSubstitutes, List.of(), imageStack, false));
                }
                tasks.put(assignment.task(), status);
                reports.add(new Report(assignment.task(), status));
            });
        }
        return reports;
    }

    /// Returns status reports for all tasks, as a node sends at the beginning of a session.
    List<Report> allReports() {
        return tasks.entrySet().stream()
                .map(entry -> new Report(entry.getKey(), entry.getValue()))
                .toList();
    }

    Optional<LeaseRequest> leaseRequest() {
        var leases = new NodeLeases();
        lastOrders.ifPresent(orders -> leases.onOrders(orders.tasks(), Duration.ZERO));
        return leases.request(Duration.ZERO, _ -> true);
    }

    void crashTask(Id<Task> task, Instant now) {
        tasks.put(
                task,
                TaskStatus.of(now, TaskState.FAILED, "started")
                        .withError(TaskStatus.Reason.OTHER, "task: non-zero exit (1)"));
    }

    void completeTask(Id<Task> task, Instant now) {
        tasks.put(task, TaskStatus.of(now, TaskState.COMPLETE, "finished"));
    }

    long runningCount() {
        return tasks.values().stream()
                .filter(status -> status.state() == TaskState.RUNNING)
                .count();
    }

    private static String image(Assignment task) {
        return task.spec().containerSpec().orElseThrow().image();
    }

    private static Optional<TaskState> nextState(Assignment task, TaskState from) {
        if (from.isTerminal()) {
            return Optional.empty();
        }
        if (task.desired().compareTo(TaskState.RUNNING) > 0) {
            return Optional.of(TaskState.SHUTDOWN);
        }
        String image = image(task);
        boolean staysStarting = image.startsWith("starting") || image.startsWith("warming");
        return switch (from) {
            case ASSIGNED -> Optional.of(TaskState.PREPARING);
            case PREPARING ->
                image.startsWith("slow")
                        ? Optional.empty()
                        : Optional.of(image.startsWith("none") ? TaskState.REJECTED : TaskState.READY);
            case READY ->
                task.desired() == TaskState.RUNNING
                        ? Optional.of(staysStarting ? TaskState.STARTING : TaskState.RUNNING)
                        : Optional.empty();
            case RUNNING ->
                image.startsWith("bad")
                        ? Optional.of(TaskState.FAILED)
                        : image.startsWith("done") ? Optional.of(TaskState.COMPLETE) : Optional.empty();
            case NEW, PENDING, ACCEPTED -> throw new IllegalStateException("from " + from);
            case STARTING, COMPLETE, SHUTDOWN, FAILED, REJECTED, REMOVE, ORPHANED -> Optional.empty();
        };
    }
}
