package io.panal.client.view;

import io.panal.api.model.Service.UpdateState;
import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;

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

    public JsonObject condition() {
        return tree("Condition");
    }

    public boolean hasFailures() {
        return has("Condition.Failures");
    }

    public List<PortView> ports() {
        return PortView.listOf(trees("Endpoint.Ports"));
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

    public JsonObject previousContainerSpec() {
        return tree("PreviousSpec.TaskTemplate.ContainerSpec");
    }

    public JsonObject serviceStatus() {
        return tree("ServiceStatus");
    }

    public long desiredTasks() {
        return number("ServiceStatus.DesiredTasks");
    }

    public String waitsFor() {
        return text("ServiceStatus.WaitsFor");
    }

    public boolean hasSpec() {
        return has("Spec");
    }

    public ServiceSpecView spec() {
        return new ServiceSpecView(tree("Spec"));
    }

    public String endpointMode() {
        return text("Spec.EndpointSpec.Mode");
    }

    public Map<String, String> labels() {
        return strings("Spec.Labels");
    }

    public JsonObject mode() {
        return tree("Spec.Mode");
    }

    public boolean isGlobal() {
        return has("Spec.Mode.Global");
    }

    public boolean isGlobalJob() {
        return has("Spec.Mode.GlobalJob");
    }

    public boolean isReplicated() {
        return has("Spec.Mode.Replicated");
    }

    public JsonObject replicated() {
        return tree("Spec.Mode.Replicated");
    }

    public boolean hasReplicas() {
        return has("Spec.Mode.Replicated.Replicas");
    }

    public long replicas() {
        return number("Spec.Mode.Replicated.Replicas");
    }

    public boolean isReplicatedJob() {
        return has("Spec.Mode.ReplicatedJob");
    }

    public JsonObject replicatedJob() {
        return tree("Spec.Mode.ReplicatedJob");
    }

    public long maxConcurrent() {
        return number("Spec.Mode.ReplicatedJob.MaxConcurrent");
    }

    public long totalCompletions() {
        return number("Spec.Mode.ReplicatedJob.TotalCompletions");
    }

    public String name() {
        return text("Spec.Name");
    }

    public JsonObject taskTemplate() {
        return tree("Spec.TaskTemplate");
    }

    public JsonObject containerSpec() {
        return tree("Spec.TaskTemplate.ContainerSpec");
    }

    public String image() {
        return text("Spec.TaskTemplate.ContainerSpec.Image");
    }

    public boolean hasMounts() {
        return has("Spec.TaskTemplate.ContainerSpec.Mounts");
    }

    public List<MountView> mounts() {
        return MountView.listOf(trees("Spec.TaskTemplate.ContainerSpec.Mounts"));
    }

    public List<JsonObject> secrets() {
        return trees("Spec.TaskTemplate.ContainerSpec.Secrets");
    }

    public boolean hasTty() {
        return isTrue("Spec.TaskTemplate.ContainerSpec.TTY");
    }

    public long forceUpdate() {
        return number("Spec.TaskTemplate.ForceUpdate");
    }

    public List<JsonObject> networks() {
        return trees("Spec.TaskTemplate.Networks");
    }

    public long maxReplicas() {
        return number("Spec.TaskTemplate.Placement.MaxReplicas");
    }

    public List<JsonObject> platforms() {
        return trees("Spec.TaskTemplate.Placement.Platforms");
    }

    public JsonObject restartPolicy() {
        return tree("Spec.TaskTemplate.RestartPolicy");
    }

    public String restartCondition() {
        return text("Spec.TaskTemplate.RestartPolicy.Condition");
    }

    public long monitorNanos() {
        return number("Spec.UpdateConfig.Monitor");
    }

    public boolean isStopped() {
        return isTrue("Stopped");
    }

    public JsonObject updateStatus() {
        return tree("UpdateStatus");
    }

    public String updateMessage() {
        return text("UpdateStatus.Message");
    }

    public Instant updateStartedAt() {
        return time("UpdateStatus.StartedAt");
    }

    public String updateStateWord() {
        return text("UpdateStatus.State");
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
}
