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

/// A task for a node.
///
/// @param desired READY prepares the task, RUNNING runs it, SHUTDOWN stops it, REMOVE stops it and removes its
///     container
/// @param slot the task's slot, as in [io.panal.core.model.Task.Origin]
/// @param service the task's service, for names, labels and templates
/// @param extensions settings beyond Docker's specification
/// @param onIngress whether the service publishes a port on every node
/// @param onHost whether the container uses the node's own network instead of a network namespace
/// @param files secrets and configs by id, base 64
/// @param registryAuth base 64, as the client sent it; empty if none
/// @param managerDigest the image's digest, as in [io.panal.core.model.Revision]
/// @param volumes the pinned volumes that it mounts; the same orders give them to the node
/// @param pull the images that the node pulls for its successor
/// @param fence the number of its fence; 0 if it needs no lease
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

    /// @param id differs for each update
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

    /// A task without settings beyond Docker's specification.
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

    /// The same task with these published ports of the node.
    public Assignment withHostPorts(List<PortConfig> ports) {
        return with(extensions, ports, files);
    }

    /// The same task with hooks whose images the node has pulled, under the names in its store.
    public Assignment withHooks(ServiceExtensions.Hooks hooks) {
        return with(extensions.map(original -> new TaskExtensions(hooks, original.host())), hostPorts, files);
    }

    /// The same task with other contents of its secrets and configs.
    Assignment withFiles(UnaryOperator<String> change) {
        if (files.isEmpty()) {
            return this;
        }
        Map<String, String> changed = new TreeMap<>(files);
        changed.replaceAll((_, content) -> change.apply(content));
        return with(extensions, hostPorts, changed);
    }

    /// Returns whether both tasks have the same settings from their service and their revision.
    boolean hasSameSpec(Assignment other) {
        return Objects.equals(spec, other.spec)
                && Objects.equals(service, other.service)
                && extensions.equals(other.extensions)
                && registryAuth.equals(other.registryAuth)
                && pull.equals(other.pull);
    }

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

    /// The task as its name and its placeholders see it.
    public TaskTemplate.Subject subject(Id<Node> node) {
        return new TaskTemplate.Subject(
                service.id(), service.name(), task, slot <= 0 ? node.value() : Integer.toString(slot));
    }

    public TaskTemplate template(Id<Node> node, Node.Description description) {
        var template = new TaskTemplate(subject(node), service.labels(), node, description);
        return service.isConfined() ? template.withDeployerBudget() : template;
    }

    /// A task's use of a pinned volume.
    ///
    /// @param isWritable whether it is its service's only writer
    public record Claim(String name, boolean isWritable) {}

    /// @param labels the service's labels, not its containers'
    /// @param isConfined see [io.panal.core.model.Deployment.Author]
    public record ServiceIdentity(
            Id<Service> id,
            String name,
            Map<String, String> labels,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isConfined) {
        public ServiceIdentity {
            labels = Settings.withCachedSettings(labels, LabelPlace.SERVICE);
        }

        public ServiceIdentity(Id<Service> id, String name, Map<String, String> labels) {
            this(id, name, labels, false);
        }
    }

    /// Whether it may end together with a few other tasks: the swarm always replaces it, it writes to no volume,
    /// and its service has another replica. That is the first, which a smaller count keeps.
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
