package io.panal.client.deploy;

import io.panal.api.reason.DeploymentText;
import io.panal.client.progress.MissingTaskReasons;
import io.panal.client.progress.ProgressDisplay;
import io.panal.client.progress.ProgressState;
import io.panal.client.session.ClientSession;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Shows a line of progress for each service of a stack that is being deployed.
final class RolloutLines {
    /// The maximum number of services that get a separate progress line.
    private static final int PROGRESS_LINES_MAX = 20;
    /// The length at which a task's error is truncated in a terminal's progress line.
    private static final int ERROR_LENGTH_MAX = 75;
    /// The progress text last shown, by service or stack name, to avoid repeats.
    private final Map<String, String> displayedLines = new HashMap<>();

    private final ClientSession session;
    private final String stack;
    private final ProgressDisplay display;

    RolloutLines(ClientSession session, String stack, ProgressDisplay display) {
        this.session = session;
        this.stack = stack;
        this.display = display;
    }

    boolean isEmpty() {
        return displayedLines.isEmpty();
    }

    /// Updates the progress line of each service, and a total line for a large stack.
    void show(StackProgress snapshot) {
        snapshot.progress()
                .forEach(
                        (name, state) -> show(name, state, snapshot.services().getOrDefault(name, ServiceView.none())));
        if (snapshot.services().size() > PROGRESS_LINES_MAX) {
            showIfChanged(
                    stack, DeploymentText.TASKS_RUN.format(snapshot.runningTasks(), snapshot.desiredTasks()), true);
        }
    }

    /// Updates one service's progress line with the running tasks and any error or wait reason.
    private void show(String name, ProgressState state, ServiceView service) {
        String error = state.lacking().stream()
                // A failed task is replaced at once, so its error is seldom that of the newest task.
                .flatMap(List::stream)
                .filter(MissingTaskReasons::hasFailed)
                .map(task -> task.error())
                .findFirst()
                .map(failure -> service.waits().stream()
                                .findFirst()
                                .map(wait -> wait + "; ")
                                .orElse("")
                        + failure)
                .or(() -> service.waits().stream().findFirst())
                .map(text -> ": " + truncateForTerminal(text.replace('\n', ' ')))
                .orElse("");
        String text = ProgressState.describeRunningTasks(state.running(), state.desired(), service) + error;
        // Without a terminal every change is a new line, so print only results and errors.
        boolean matters = session.isTerminal() || state.isDone() || !error.isEmpty();
        showIfChanged(
                name,
                text,
                matters && (displayedLines.containsKey(name) || displayedLines.size() < PROGRESS_LINES_MAX));
    }

    /// Truncates an error on a terminal, where a redrawn line must not wrap. Other output keeps the whole error,
    /// whose end may contain the remedy.
    String truncateForTerminal(String error) {
        return session.isTerminal() ? Text.truncate(error, ERROR_LENGTH_MAX) : error;
    }

    /// Updates the progress line titled `name` if `isVisible` is set and the text has changed.
    void showIfChanged(String name, String text, boolean isVisible) {
        if (isVisible && !text.equals(displayedLines.put(name, text))) {
            display.updateLine(name, text);
        }
    }
}
