package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.Settings;
import io.panal.api.model.Task;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskTemplate;
import io.panal.api.setting.LabelPlace;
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
/// @param slot the task's slot, as in [io.panal.api.model.Task.Origin]
/// @param service the task's service, for names, labels and templates
/// @param extensions the settings beyond Docker's specification
/// @param onIngress whether the service publishes a port on every node
/// @param onHost whether the container uses the host's network instead of a network namespace
/// @param files the contents of secrets and configs by ID, in Base64
/// @param registryAuth the registry credentials in Base64, as sent by the client; empty if none
/// @param managerDigest the image's digest, as in [io.panal.api.model.Revision]
/// @param volumes the pinned volumes that the task mounts, which the same orders assign to the node
/// @param pull the images to pre-pull for the task's replacement
/// @param fence the number of the task's fence; 0 if the task has no fence, and [#HELD] for one without a lease
/// @param inheritance present if the task takes over and passes on anonymous volumes
/// @param probe the request with which the node tries the task once it listens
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
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long fence,
        @Since("0.5.0") Optional<Inheritance> inheritance,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<Probe> probe) {
    /// A `GET` that a node sends to a task without a health check, as a route would.
    ///
    /// @param ip the task's address in the ingress network
    /// @param isRequired whether the task is ready only after a response without a 5xx, and otherwise fails
    public record Probe(String ip, int port, String host, String path, boolean isRequired) {}

    /// Tells a node to give a task the anonymous volumes that the service's previous task has had there.
    ///
    /// @param generation the generation below which volumes are not taken over
    /// @param isDesired false once the task is replaced, even while it still drains its connections
    public record Inheritance(long generation, boolean isDesired) {}

    /// The `fence` of a task that needs no lease, but whose successor starts when its node is removed.
    public static final long HELD = -1;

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
                0,
                Optional.empty(),
                Optional.empty());
    }

    /// Returns a copy that orders the task to stop.
    Assignment withShutdown() {
        return new Assignment(
                task,
                slot,
                TaskState.SHUTDOWN,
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
                fence,
                inheritance,
                probe);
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
                fence,
                inheritance,
                probe);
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
                fence,
                inheritance,
                probe);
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
                fence,
                inheritance,
                probe);
    }

    /// Returns the identifiers for the task's name and template placeholders. A task without a slot uses the
    /// node's ID instead.
    public TaskTemplate.Subject subject(Id<Node> node) {
        return new TaskTemplate.Subject(
                service.id(), service.name(), task, slot <= 0 ? node.value() : Integer.toString(slot));
    }

    /// Returns the expander for this task's placeholders, such as `{{.Task.Slot}}`. Expansion is limited for a
    /// deployer's service.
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
    /// @param isConfined whether the restrictions for a deployer's service apply; see
    ///     [io.panal.api.model.Deployment.Author]
    /// @param substituteDigest the image to run instead of the tag's, see `SubstitutedImages`; or empty
    /// @param premadeVolumes the volumes that must have driver options, from the node or else from the mount
    public record ServiceIdentity(
            Id<Service> id,
            String name,
            Map<String, String> labels,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isConfined,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String substituteDigest,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<String> premadeVolumes) {
        public ServiceIdentity {
            labels = Settings.withCachedSettings(labels, LabelPlace.SERVICE);
            premadeVolumes = List.copyOf(premadeVolumes);
        }

        /// Creates the identity of a service without the restrictions for deployers.
        public ServiceIdentity(Id<Service> id, String name, Map<String, String> labels) {
            this(id, name, labels, false, "", List.of());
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
