package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.Settings;
import io.panal.core.model.Task;
import io.panal.core.model.TaskExtensions;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskTemplate;
import io.panal.core.setting.LabelPlace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A task as the leader assigns it to a node, with everything needed to run the container.
///
/// @param desired the desired state: READY prepares, RUNNING runs, SHUTDOWN stops, and REMOVE stops and removes
///     the container
/// @param slot the task's slot, as in [io.panal.core.model.Task.Origin]
/// @param service the task's service, for names, labels and templates
/// @param extensions the settings beyond Docker's specification
/// @param onIngress whether the service publishes a port on every node
/// @param onHost whether the container uses the host's network instead of a network namespace
/// @param files the contents of secrets and configs by ID, in Base64
/// @param registryAuth the registry credentials in Base64, as sent by the client; empty if none
/// @param managerDigest the image's digest, as in [io.panal.core.model.Revision]
/// @param volumes the pinned volumes that the task mounts, which the same orders assign to the node
/// @param pull the images to pre-pull for the task's replacement
/// @param fence the number of the task's fence; 0 if the task needs no lease
public record Assignment(
        Id<Task> task,
        int slot,
        TaskState desired,
        ServiceIdentity service,
        TaskSpec spec,
        Optional<TaskExtensions> extensions,
        List<PortConfig> hostPorts,
        List<Task.Attachment> attachments,
        boolean onIngress,
        boolean onHost,
        Map<String, String> files,
        String registryAuth,
        String managerDigest,
        List<Claim> volumes,
        Optional<Pull> pull,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long fence) {

    /// A request to pre-pull the images of a task's replacement during a service update.
    ///
    /// @param id the request's ID, which differs for each update
    public record Pull(String id, List<TaskImage> images) {
        public Pull {
            images = List.copyOf(images);
        }
    }

    public Assignment {
        hostPorts = List.copyOf(hostPorts);
        attachments = List.copyOf(attachments);
        volumes = List.copyOf(volumes);
    }

    /// Creates an assignment without any settings beyond Docker's specification.
    public Assignment(
            Id<Task> task,
            int slot,
            TaskState desired,
            ServiceIdentity service,
            TaskSpec spec,
            List<PortConfig> hostPorts,
            List<Task.Attachment> attachments,
            boolean onIngress,
            boolean onHost,
            Map<String, String> files,
            String registryAuth) {
        this(
                task,
                slot,
                desired,
                service,
                spec,
                Optional.empty(),
                hostPorts,
                attachments,
                onIngress,
                onHost,
                files,
                registryAuth,
                "",
                List.of(),
                Optional.empty(),
                0);
    }

    /// Returns a copy with the ports that are published on this node replaced.
    public Assignment withHostPorts(List<PortConfig> ports) {
        return with(extensions, ports, files);
    }

    /// Returns a copy with different lifecycle hooks. Used to replace the hooks' image references with the names
    /// under which the node has stored the pulled images.
    public Assignment withHooks(ServiceExtensions.Hooks hooks) {
        return with(extensions.map(original -> new TaskExtensions(hooks, original.host())), hostPorts, files);
    }

    /// Returns a copy in which the content of each secret and config is transformed by a function.
    Assignment withFiles(UnaryOperator<String> change) {
        if (files.isEmpty()) {
            return this;
        }
        Map<String, String> changed = new TreeMap<>(files);
        changed.replaceAll((_, content) -> change.apply(content));
        return with(extensions, hostPorts, changed);
    }

    /// Returns whether both tasks have the same service and revision settings, and so can share a spec.
    boolean hasSameSpec(Assignment other) {
        return Objects.equals(spec, other.spec)
                && Objects.equals(service, other.service)
                && extensions.equals(other.extensions)
                && registryAuth.equals(other.registryAuth)
                && pull.equals(other.pull);
    }

    /// Returns a copy that shares another task's spec and service settings, to save memory and message size.
    Assignment withSpecOf(Assignment other) {
        return new Assignment(
                task,
                slot,
                desired,
                other.service,
                other.spec,
                other.extensions,
                hostPorts,
                attachments,
                onIngress,
                onHost,
                files,
                other.registryAuth,
                managerDigest,
                volumes,
                other.pull,
                fence);
    }

    /// Returns a smaller copy of this task assignment for sending to a node. The copy omits the service's
    /// settings, which [#withSpecOf] restores from another task.
    Assignment withoutSpec() {
        return new Assignment(
                task,
                slot,
                desired,
                new ServiceIdentity(service.id(), "", Map.of()),
                TaskSpec.EMPTY,
                Optional.empty(),
                hostPorts,
                attachments,
                onIngress,
                onHost,
                files,
                "",
                managerDigest,
                volumes,
                Optional.empty(),
                fence);
    }

    /// Returns a copy with different extensions, host ports, and contents of secrets and configs.
    private Assignment with(
            Optional<TaskExtensions> extensions, List<PortConfig> hostPorts, Map<String, String> files) {
        return new Assignment(
                task,
                slot,
                desired,
                service,
                spec,
                extensions,
                hostPorts,
                attachments,
                onIngress,
                onHost,
                files,
                registryAuth,
                managerDigest,
                volumes,
                pull,
                fence);
    }

    /// Returns the identifiers for the task's name and template placeholders. A task without a slot uses the
    /// node's ID instead.
    public TaskTemplate.Subject subject(Id<Node> node) {
        return new TaskTemplate.Subject(
                service.id(), service.name(), task, slot <= 0 ? node.value() : Integer.toString(slot));
    }

    /// Returns the expander for this task's placeholders, such as `{{.Task.Slot}}`. Expansion is limited for a
    /// non-admin user's service.
    public TaskTemplate template(Id<Node> node, Node.Description description) {
        var template = new TaskTemplate(subject(node), service.labels(), node, description);
        return service.isConfined() ? template.withDeployerBudget() : template;
    }

    /// A task's use of a pinned volume (a volume bound to one node).
    ///
    /// @param isWritable whether the task is the service's only writer
    public record Claim(String name, boolean isWritable) {}

    /// The ID, name and labels of a task's service.
    ///
    /// @param labels the labels of the service, not of the containers
    /// @param isConfined whether the restrictions for a non-admin user's service apply; see
    ///     [io.panal.core.model.Deployment.Author]
    public record ServiceIdentity(
            Id<Service> id,
            String name,
            Map<String, String> labels,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isConfined) {
        public ServiceIdentity {
            labels = Settings.withCachedSettings(labels, LabelPlace.SERVICE);
        }

        /// Creates the identity of a service without the restrictions for non-admin users.
        public ServiceIdentity(Id<Service> id, String name, Map<String, String> labels) {
            this(id, name, labels, false);
        }
    }

    /// Returns whether the task may share a containerd shim with other tasks. Killing a shared shim ends all of
    /// these tasks, so only easily replaced tasks qualify.
    ///
    /// The task must always be restarted, write to no volume, and not be in slot 1. Slot 1 survives scaling down,
    /// so another replica always exists.
    public boolean mayShareShim() {
        TaskSpec.RestartPolicy restart = spec.restart();
        return slot > 1
                && volumes.isEmpty()
                && restart.condition().orElse(TaskSpec.RestartPolicy.Condition.ANY)
                        == TaskSpec.RestartPolicy.Condition.ANY
                && restart.maxAttempts().orElse(0L) == 0
                && spec.mounts().stream().noneMatch(mount -> mount.type().equals("volume") && !mount.readOnly());
    }
}
