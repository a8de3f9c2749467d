package io.panal.client.progress;

import io.panal.api.model.TaskState;
import io.panal.api.reason.DeploymentText;
import io.panal.api.request.Operation;
import io.panal.api.text.Printable;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Fetches the last lines that a task has printed, which often say why the task has failed.
public final class TaskOutputs {
    /// The number of log lines to print.
    private static final int OUTPUT_LINES = 10;
    /// The length at which a log line is truncated.
    private static final int LINE_LENGTH_MAX = 300;
    /// Orders tasks from the oldest to the newest.
    private static final Comparator<TaskView> BY_AGE =
            Comparator.comparing(task -> Instant.parse(task.createdAtText()));

    private TaskOutputs() {}

    /// Returns a heading and the task's last log lines, or one line that says why there are none.
    ///
    /// @param service the name of the task's service
    public static List<String> describe(String service, TaskView task, EngineClient engine) {
        String name = service + MissingTaskReasons.taskNameSuffix(task);
        RequestPath path = RequestPath.of(Operation.TASK_LOGS, task.id())
                .with("stdout", 1)
                .with("stderr", 1)
                .with("tail", OUTPUT_LINES);
        var text = new StringBuilder();
        try (InputStream in = engine.stream(path)) {
            if (task.spec().containerSpec().hasTty()) {
                text.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
            for (var frame = FrameReader.next(in); frame.isPresent(); frame = FrameReader.next(in)) {
                text.append(frame.get().line());
            }
        } catch (IOException | CommandFailure unreadable) {
            return List.of(DeploymentText.LAST_OUTPUT_UNREADABLE.format(name, unreadable.getMessage()));
        }
        boolean hasExited =
                TaskStateRanks.actualRank(task) > TaskStateRanks.RUNNING && !task.hasState(TaskState.SHUTDOWN);
        if (text.isEmpty()) {
            return List.of(
                    hasExited
                            ? DeploymentText.PRINTED_NOTHING_BEFORE_EXIT.format(name, task.exitCode())
                            : DeploymentText.PRINTED_NOTHING.format(name));
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                hasExited
                        ? DeploymentText.LAST_OUTPUT_BEFORE_EXIT.format(name, task.exitCode())
                        : DeploymentText.LAST_OUTPUT.format(name));
        // A container must not send commands to the user's terminal.
        text.toString()
                .lines()
                .forEach(line -> lines.add("    " + Text.truncate(Printable.line(line), LINE_LENGTH_MAX)));
        return lines;
    }

    /// Describes the output of the task that best explains why a service's deployment has failed: the last that
    /// crashed, or else the newest. After a rollback, only the tasks of the undone update count.
    ///
    /// @return no lines if no such task has had a container
    public static List<String> describeFailed(ServiceView service, EngineClient engine) throws IOException {
        return fetchDeployedTasks(service, engine).stream()
                .filter(task -> !task.containerId().isEmpty())
                .filter(task -> task.hasState(
                        TaskState.STARTING,
                        TaskState.RUNNING,
                        TaskState.COMPLETE,
                        TaskState.SHUTDOWN,
                        TaskState.FAILED))
                .max(Comparator.comparing(MissingTaskReasons::hasFailed).thenComparing(BY_AGE))
                .map(task -> describe(service.name(), task, engine))
                .orElse(List.of());
    }

    /// Fetches the tasks of a service's last deployed spec: after a rollback, the tasks of the undone update.
    static List<TaskView> fetchDeployedTasks(ServiceView service, EngineClient engine) throws IOException {
        List<String> id = List.of(service.id());
        List<TaskView> tasks = TaskView.listOf(engine.list(
                RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", id, "_up-to-date", List.of("true")))));
        if (service.isRolledBack()) {
            Set<String> restored = tasks.stream().map(task -> task.id()).collect(Collectors.toSet());
            List<TaskView> others =
                    TaskView.listOf(engine.list(
                                    RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", id))))
                            .stream()
                            .filter(task -> !restored.contains(task.id()))
                            .sorted(BY_AGE)
                            .toList();
            tasks = others.stream()
                    .filter(task -> task.spec().equals(others.getLast().spec()))
                    .toList();
        }
        return tasks;
    }
}
