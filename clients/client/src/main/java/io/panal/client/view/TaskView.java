package io.panal.client.view;

import io.panal.api.model.TaskState;
import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.List;

/// A task, as `GET /tasks` lists it.
public final class TaskView extends JsonObject {
    public TaskView(JsonObject json) {
        super(json.map());
    }

    public static List<TaskView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, TaskView::new);
    }

    public static TaskView none() {
        return new TaskView(empty());
    }

    public boolean hasCrashLoop() {
        return has("CrashLoop");
    }

    public long crashCount() {
        return number("CrashLoop.Count");
    }

    public String nextAttemptAt() {
        return text("CrashLoop.StartAfter");
    }

    public String createdAtText() {
        return text("CreatedAt");
    }

    public Instant createdAt() {
        return time("CreatedAt");
    }

    public String desiredStateWord() {
        return text("DesiredState");
    }

    public String id() {
        return text("ID");
    }

    public boolean hasJobIteration() {
        return has("JobIteration");
    }

    public long jobIteration() {
        return number("JobIteration.Index");
    }

    public String nodeId() {
        return text("NodeID");
    }

    public String serviceId() {
        return text("ServiceID");
    }

    public long slot() {
        return number("Slot");
    }

    public TaskSpecView spec() {
        return new TaskSpecView(tree("Spec"));
    }

    public String containerId() {
        return text("Status.ContainerStatus.ContainerID");
    }

    public long exitCode() {
        return number("Status.ContainerStatus.ExitCode");
    }

    public boolean isSubstitute() {
        return isTrue("Status.ContainerStatus.IsSubstitute");
    }

    public String error() {
        return text("Status.Err");
    }

    public String message() {
        return text("Status.Message");
    }

    public List<PortView> ports() {
        return wrapAll(trees("Status.PortStatus.Ports"), PortView::new);
    }

    public String stateWord() {
        return text("Status.State");
    }

    public String sinceText() {
        return text("Status.Timestamp");
    }

    public Instant since() {
        return time("Status.Timestamp");
    }

    /// Returns the state that was last reported.
    public TaskState state() {
        return toState(stateWord());
    }

    public TaskState desiredState() {
        return toState(desiredStateWord());
    }

    /// Returns whether the task is in one of these states.
    public boolean hasState(TaskState... states) {
        return List.of(states).contains(state());
    }

    public boolean hasDesiredState(TaskState... states) {
        return List.of(states).contains(desiredState());
    }

    /// Takes a state that Panal lacks, such as Docker's `allocated`, as `new`.
    private static TaskState toState(String word) {
        for (TaskState state : TaskState.values()) {
            if (state.name().equalsIgnoreCase(word)) {
                return state;
            }
        }
        return TaskState.NEW;
    }
}
