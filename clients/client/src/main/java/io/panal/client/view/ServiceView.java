package io.panal.client.view;

import io.panal.api.condition.Progress;
import io.panal.api.condition.ServiceCondition;
import io.panal.api.model.Service.UpdateState;
import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// A service, as `GET /services` lists it.
public final class ServiceView extends JsonObject {
    public ServiceView(JsonObject json) {
        super(json.map());
    }

    public static List<ServiceView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ServiceView::new);
    }

    public static ServiceView none() {
        return new ServiceView(empty());
    }

    @Override
    public ServiceView copy() {
        return new ServiceView(super.copy());
    }

    public boolean hasCondition() {
        return has("Condition");
    }

    public boolean hasFailures() {
        return has("Condition.Failures");
    }

    public List<PortView> ports() {
        return wrapAll(trees("Endpoint.Ports"), PortView::new);
    }

    public boolean hasFailed() {
        return isTrue("HasFailed");
    }

    public String id() {
        return text("ID");
    }

    public boolean hasJobStatus() {
        return has("JobStatus");
    }

    public long jobIteration() {
        return number("JobStatus.JobIteration.Index");
    }

    public String lastExecution() {
        return text("JobStatus.LastExecution");
    }

    public boolean hasPreviousSpec() {
        return has("PreviousSpec");
    }

    public ServiceSpecView previousSpec() {
        return new ServiceSpecView(tree("PreviousSpec"));
    }

    public Counts serviceStatus() {
        return new Counts(tree("ServiceStatus"));
    }

    public boolean hasSpec() {
        return has("Spec");
    }

    public ServiceSpecView spec() {
        return new ServiceSpecView(tree("Spec"));
    }

    public Map<String, String> labels() {
        return spec().labels();
    }

    public ServiceSpecView.Mode mode() {
        return spec().mode();
    }

    public boolean isGlobal() {
        return spec().mode().isGlobal();
    }

    public boolean isReplicated() {
        return spec().mode().isReplicated();
    }

    public long replicas() {
        return spec().mode().replicas();
    }

    public String name() {
        return spec().name();
    }

    public String image() {
        return spec().image();
    }

    public boolean isStopped() {
        return isTrue("Stopped");
    }

    public UpdateStatus updateStatus() {
        return new UpdateStatus(tree("UpdateStatus"));
    }

    public String updateMessage() {
        return updateStatus().message();
    }

    public String updateStateWord() {
        return updateStatus().state();
    }

    public String updatedAt() {
        return text("UpdatedAt");
    }

    public boolean hasUpdatedBy() {
        return has("UpdatedBy");
    }

    public String updatedBy() {
        return text("UpdatedBy");
    }

    public long version() {
        return number("Version.Index");
    }

    public boolean hasWaits() {
        return has("Waits");
    }

    public List<String> waits() {
        return texts("Waits");
    }

    /// Returns whether the last update or rollback is in one of these states.
    public boolean hasUpdateState(UpdateState... states) {
        for (UpdateState state : states) {
            if (state.word().equals(updateStateWord())) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether a rollback has begun, whatever has become of it.
    public boolean isRolledBack() {
        return hasUpdateState(
                UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_PAUSED, UpdateState.ROLLBACK_COMPLETED);
    }

    /// Returns whether an update or a rollback is paused.
    public boolean isPaused() {
        return hasUpdateState(UpdateState.PAUSED, UpdateState.ROLLBACK_PAUSED);
    }

    /// Returns the condition that a manager has sent; empty unless the request asked for it, and from Docker.
    public Optional<ServiceCondition> condition() {
        if (!has("Condition")) {
            return Optional.empty();
        }
        JsonObject condition = tree("Condition");
        JsonObject failures = condition.tree("Failures");
        return Optional.of(new ServiceCondition(
                ServiceCondition.State.valueOf(condition.text("State").toUpperCase(Locale.ROOT)),
                condition.number("Desired"),
                condition.number("Running"),
                condition.number("Completed"),
                failures.map().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new ServiceCondition.Failures(
                                failures.number("Count"),
                                failures.isTrue("IsAtLeast"),
                                failures.time("At"),
                                failures.text("Task"))),
                condition.texts("Looping"),
                parseProgress(condition.tree("Serving")),
                parseProgress(condition.tree("Current"))));
    }

    private static Progress parseProgress(JsonObject progress) {
        return new Progress(
                progress.number("Running"),
                progress.number("Finished"),
                progress.number("Desired"),
                progress.texts("Lacking"),
                Progress.Obstacle.valueOf(progress.text("Obstacle").toUpperCase(Locale.ROOT)),
                progress.isTrue("KeepsFailing"));
    }

    /// A service's numbers of tasks, which a list has only on request.
    public static final class Counts extends JsonObject {
        public Counts(JsonObject json) {
            super(json.map());
        }

        public long desiredTasks() {
            return number("DesiredTasks");
        }

        public String waitsFor() {
            return text("WaitsFor");
        }

        public long runningTasks() {
            return number("RunningTasks");
        }

        public long completedTasks() {
            return number("CompletedTasks");
        }
    }

    /// The state of the last update or rollback.
    public static final class UpdateStatus extends JsonObject {
        public UpdateStatus(JsonObject json) {
            super(json.map());
        }

        public String message() {
            return text("Message");
        }

        public Instant startedAt() {
            return time("StartedAt");
        }

        public String state() {
            return text("State");
        }

        public String completedAt() {
            return text("CompletedAt");
        }

        public String startedAtText() {
            return text("StartedAt");
        }
    }
}
