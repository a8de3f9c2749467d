package io.panal.client.progress;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Polls a service and displays the progress, until the tasks match the spec and have been stable for the
/// monitoring period.
public final class Convergence {
    /// The time for which tasks must be stable if the spec has no `UpdateConfig.Monitor`.
    private static final Duration DEFAULT_MONITOR_PERIOD = Duration.ofSeconds(5);

    private final ClientSession session;
    private final EngineClient engine;
    private final ProgressDisplay display;
    /// The name or ID of the service to wait for.
    private final String service;
    /// Displays the tasks according to the service's mode; null before the first poll.
    private @Nullable ServiceProgress progress;
    /// The monotonic clock reading since which all tasks have run; null while the service has not converged.
    private @Nullable Duration convergedAt;
    /// Records whether all tasks had the desired state at the last poll.
    private boolean converged;
    /// Records whether the service's update is being, or has been, rolled back.
    private boolean rollback;
    /// The time for which the tasks must stay running before the wait ends.
    private Duration monitorPeriod = DEFAULT_MONITOR_PERIOD;
    /// The status message of a completed rollback, which is printed last; empty without a rollback.
    private String rollbackMessage = "";
    /// The last displayed reasons why the service's update is waiting.
    private String displayedWaitReasons = "";

    private Convergence(ClientSession session, ProgressDisplay display, String service) throws CommandFailure {
        this.session = session;
        this.engine = session.engine();
        this.display = display;
        this.service = service;
    }

    /// Blocks until the service has converged, and displays the progress unless `quiet` is set.
    ///
    /// @param service the service's id or name, for requests and messages
    /// @throws CommandFailure if the service's update or rollback was paused
    public static void await(ClientSession session, String service, boolean quiet) throws CommandFailure, IOException {
        var display = new ProgressDisplay(session.out(), session.isTerminal(), quiet);
        var convergence = new Convergence(session, display, service);
        ProgressPoller.pollUntil(session, convergence::poll, convergence::onInterrupt);
    }

    /// Prints, after Ctrl-C, that an unfinished service operation continues in the background.
    private void onInterrupt() {
        if (!converged) {
            display.printMessage("", "Operation continuing in background.");
            display.printMessage("", "Use `panal service ps " + service + "` to check progress.");
        }
    }

    /// Fetches the service and tasks once, updates the display, and returns whether the wait is over.
    private boolean poll() throws CommandFailure, IOException {
        ServiceView serviceJson = new ServiceView(
                engine.get(RequestPath.of(Operation.SERVICE_INSPECT, service).with("insertDefaults", false)));
        long period = serviceJson.spec().updateConfig().monitorNanos();
        monitorPeriod = period == 0 ? monitorPeriod : Duration.ofNanos(period);
        ServiceProgress current = progress;
        if (current == null) {
            current = ServiceProgress.of(serviceJson, display);
            progress = current;
        }
        onUpdateStatus(serviceJson.updateStatus());
        String waitReasons = String.join("; ", serviceJson.waits());
        if (!waitReasons.equals(displayedWaitReasons)) {
            displayedWaitReasons = waitReasons;
            display.updateLine("members", waitReasons.isEmpty() ? "nothing waits" : waitReasons);
        }
        Duration since = convergedAt;
        if (converged && since != null && session.monotonicTime().compareTo(since.plus(monitorPeriod)) >= 0) {
            display.updateLine("verify", "Service " + service + " converged");
            if (!rollbackMessage.isEmpty()) {
                display.printMessage("rollback", rollbackMessage);
            }
            return true;
        }
        List<TaskView> tasks = TaskView.listOf(engine.list(RequestPath.of(Operation.TASK_LIST)
                .filters(Map.of("service", List.of(serviceJson.id()), "_up-to-date", List.of("true")))));
        converged = current.update(serviceJson, tasks, ProgressState.activeNodes(engine), rollback);
        return converged ? onConverged(serviceJson) : onNotConverged();
    }

    /// Tracks from the service's `UpdateStatus` whether a rollback is in progress.
    ///
    /// @throws CommandFailure if the update or rollback is paused
    private void onUpdateStatus(ServiceView.UpdateStatus status) throws CommandFailure {
        String message = status.message();
        switch (status.state()) {
            case "updating" -> rollback = false;
            case "paused" -> throw CommandFailure.because("service update paused: " + message);
            case "rollback_started" -> {
                if (!rollback && !message.isEmpty()) {
                    display.updateLine("rollback", message);
                }
                rollback = true;
            }
            case "rollback_paused" -> throw CommandFailure.because("service rollback paused: " + message);
            case "rollback_completed" -> {
                rollbackMessage = converged ? rollbackMessage : message;
                rollback = true;
            }
            default -> {}
        }
    }

    /// Displays the countdown that verifies that a service's tasks stay stable, once all tasks match the spec.
    ///
    /// @return true for a job, which is complete without this verification; otherwise false
    private boolean onConverged(ServiceView serviceJson) {
        if (serviceJson.hasJobStatus()) {
            // A completed job stays completed.
            display.printMessage("", "job complete");
            return true;
        }
        Duration now = session.monotonicTime();
        Duration since = convergedAt;
        if (since == null) {
            since = now;
            convergedAt = now;
        }
        Duration left = since.plus(monitorPeriod).minus(now);
        if (!left.isNegative()) {
            long seconds = (left.toNanos() + 999_999_999) / 1_000_000_000;
            display.updateLine("verify", "Waiting " + seconds + " seconds to verify that tasks are stable...");
        }
        return false;
    }

    /// Handles a poll in which the tasks do not match the spec. Restarts the period for which the tasks must be
    /// stable, and returns false so that polling continues.
    private boolean onNotConverged() {
        if (convergedAt != null) {
            display.updateLine("verify", "Detected task failure");
        }
        convergedAt = null;
        return false;
    }
}
