package io.panal.client.progress;

import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.DeploymentText;
import io.panal.api.reason.StandbyText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.text.Text;
import io.panal.client.view.PlacementView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Explains to the user why tasks of a service do not run, from task errors and the scheduler's reasons for each
/// node.
public final class MissingTaskReasons {
    /// Limits the missing tasks that are explained individually for one service.
    private static final int LISTED_TASKS_MAX = 5;

    private final EngineClient engine;
    /// The reference time for ages such as `5 seconds ago` in the messages.
    private final Instant now;

    /// Creates an explainer that queries `engine` for details.
    ///
    /// @param now the reference time for the ages in the messages
    public MissingTaskReasons(EngineClient engine, Instant now) {
        this.engine = engine;
        this.now = now;
    }

    /// Returns a line that explains each missing task of a service, for at most five tasks. If no node accepts a
    /// task, a line for each node follows.
    ///
    /// @return no lines if all tasks run and no update is in progress
    public List<String> explain(ServiceView service, ProgressState progress) throws IOException {
        List<String> lines = new ArrayList<>();
        String name = service.name();
        if (!progress.failure().isEmpty()) {
            lines.add(name + ": " + progress.failure());
        }
        boolean isUpdating = service.hasUpdateState(UpdateState.UPDATING);
        service.waits().forEach(wait -> lines.add(name + ": " + wait));
        if (isUpdating && !service.hasWaits()) {
            lines.add(name + ": " + service.updateMessage());
        }
        boolean isUnschedulable = !isUpdating
                && progress.lacking().isEmpty()
                && (progress.running() < progress.desired() || progress.hasNoEligibleNode(service));
        for (List<TaskView> slotTasks : progress.lacking()
                .subList(0, Math.min(LISTED_TASKS_MAX, progress.lacking().size()))) {
            lines.add(name + taskNameSuffix(slotTasks.getFirst()) + ": " + describeSlot(slotTasks));
            isUnschedulable |= isUnschedulable(slotTasks.getFirst());
        }
        if (progress.lacking().size() > LISTED_TASKS_MAX) {
            lines.add(name + ": "
                    + DeploymentText.FURTHER_TASKS.format(progress.lacking().size() - LISTED_TASKS_MAX));
        }
        if (isUnschedulable) {
            lines.addAll(fetchNodeReasons(service));
        }
        return lines;
    }

    /// Returns the error of the service's most recently failed task, as the cause of a rollback.
    ///
    /// The tasks that cause a rollback do not have the current spec, so no other line mentions the failure.
    public Optional<String> explainRollback(ServiceView service) throws IOException {
        return TaskOutputs.fetchDeployedTasks(service, engine).stream()
                .filter(task -> TaskStateRanks.actualRank(task) > TaskStateRanks.COMPLETE && hasFailed(task))
                .max(Comparator.comparing(task -> Instant.parse(task.sinceText())))
                .map(task -> service.name() + taskNameSuffix(task) + ": " + describeSlot(List.of(task)));
    }

    /// Returns whether the task has an error and is neither running nor shut down.
    ///
    /// An error alone is no failure: a task that was killed after the grace period has an error too, as does a
    /// task that waits to be stopped.
    public static boolean hasFailed(TaskView task) {
        return !task.error().isEmpty() && !task.hasState(TaskState.SHUTDOWN, TaskState.RUNNING);
    }

    /// Returns the suffix of a task's name: a dot, and the slot or short node id. Empty for a job's first task
    /// before a node is assigned.
    static String taskNameSuffix(TaskView task) {
        String place = task.slot() == 0 ? Text.shortId(task.nodeId()) : Long.toString(task.slot());
        return place.isEmpty() ? "" : "." + place;
    }

    /// Returns whether the task is pending because the scheduler found no suitable node.
    private static boolean isUnschedulable(TaskView task) {
        return task.hasState(TaskState.PENDING)
                && TaskStatus.Reason.fromMessage(task.error()) == TaskStatus.Reason.NO_SUITABLE_NODE;
    }

    /// Describes the state of a slot's newest task, with the task's error or else the error of the last failed
    /// predecessor.
    private String describeSlot(List<TaskView> slotTasks) {
        TaskView task = slotTasks.getFirst();
        String state = task.stateWord();
        String error = task.error();
        String since = Text.formatElapsed(task.sinceText(), now).toLowerCase(Locale.ROOT);
        if (!error.isEmpty()) {
            return DeploymentText.TASK_STATE_BECAUSE.format(state, error.replace('\n', ' '), since);
        }
        List<TaskView> failed =
                slotTasks.stream().filter(MissingTaskReasons::hasFailed).toList();
        if (!failed.isEmpty()) {
            TaskView last = failed.getFirst();
            String elapsed = Text.formatElapsed(last.sinceText(), now).toLowerCase(Locale.ROOT);
            return failed.size() > 1
                    ? DeploymentText.TASK_STATE_AFTER_FAILURES.format(
                            state, last.stateWord(), last.error().replace('\n', ' '), elapsed, failed.size() - 1)
                    : DeploymentText.TASK_STATE_AFTER_FAILURE.format(
                            state, last.stateWord(), last.error().replace('\n', ' '), elapsed);
        }
        String message = task.message();
        return message.isEmpty() || message.equals(state)
                ? DeploymentText.TASK_STATE.format(state, since)
                : DeploymentText.TASK_STATE_BECAUSE.format(state, message, since);
    }

    /// Returns a line for each node that says why the node rejects the service's tasks. Docker daemons do not
    /// provide these reasons.
    private List<String> fetchNodeReasons(ServiceView service) throws IOException {
        List<String> lines = new ArrayList<>();
        try {
            for (PlacementView node :
                    PlacementView.listOf(engine.list(RequestPath.of(Operation.SERVICE_NODES, service.id())))) {
                String reason = node.reason();
                lines.add("    "
                        + StandbyText.NODE_CLAUSE.format(
                                node.hostname(),
                                reason.isEmpty() ? DeploymentText.ACCEPTS_ANOTHER_TASK.format() : reason));
            }
            lines.sort(Text.NATURAL);
            return lines;
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of("    " + DeploymentText.NO_REASONS_BY_NODE.format());
            }
            throw refused;
        }
    }
}
