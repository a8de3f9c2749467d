package io.panal.containers.logs;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.core.access.Stacks;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// The metadata of a removed task whose log is retained. Untrusted, because a compromised node may send the
/// record.
///
/// @param slot the task's slot; 0 if there was none
public record KeptTask(
        Id<Task> id, Id<Service> service, String serviceName, String stack, int slot, Instant endedAt, int exitCode) {
    /// Matches a well-formed task or service ID, for validating untrusted input.
    private static final Pattern ID = Pattern.compile("[\\w-]{1,64}");
    /// The length above which a service or stack name from another node is discarded.
    private static final int NAME_CHARACTERS_MAX = 256;

    public KeptTask {
        Objects.requireNonNull(endedAt);
        if (!ID.matcher(id.value()).matches() || !ID.matcher(service.value()).matches()) {
            throw new IllegalArgumentException("the id of a kept task or of its service is malformed");
        }
        serviceName = serviceName.length() > NAME_CHARACTERS_MAX ? "" : serviceName;
        stack = stack.length() > NAME_CHARACTERS_MAX ? "" : stack;
    }

    /// Returns the task metadata of a container; empty unless the container belongs to a task.
    static Optional<KeptTask> of(Container container) {
        Map<String, String> labels = container.plan().labels();
        Optional<ContainerState.Exited> end =
                container.state() instanceof ContainerState.Exited exited ? Optional.of(exited) : Optional.empty();
        return container
                .plan()
                .origin()
                .task()
                .map(owner -> new KeptTask(
                        owner.task(),
                        owner.service(),
                        labels.getOrDefault("com.docker.swarm.service.name", ""),
                        owner.stack(),
                        parseSlot(labels.getOrDefault("com.docker.swarm.task.name", "")),
                        end.map(ContainerState.Exited::finishedAt).orElseGet(Instant::now),
                        end.map(ContainerState.Exited::code).orElse(0)));
    }

    /// Extracts the slot number from a task name such as `web.2.ID`; 0 without a slot.
    private static int parseSlot(String name) {
        String[] parts = name.split("\\.", -1);
        return parts.length == 3 && parts[1].matches("[0-9]{1,9}") ? Integer.parseInt(parts[1]) : 0;
    }

    /// Returns whether a user may see this task's log. Rights follow the service's current stack, which an
    /// administrator may have changed.
    ///
    /// @param user the user; empty for an administrator
    public boolean isVisible(Optional<User> user, View view) {
        String present = view.services()
                .find(service)
                .map(found -> Stacks.of(found, view))
                .orElse(stack);
        return user.isEmpty() || user.get().rights().canView(present);
    }

    /// Returns the known fields of the removed task, as the Engine API's task JSON.
    public byte[] json(Id<Node> node) {
        return Codec.JSON.write(Map.of(
                "ID", id,
                "ServiceID", service,
                "NodeID", node,
                "Slot", slot,
                "Spec", Map.of("ContainerSpec", Map.of()),
                "DesiredState", "remove",
                "Status",
                        Map.of(
                                "State",
                                "remove",
                                "Timestamp",
                                endedAt,
                                "ContainerStatus",
                                Map.of("ExitCode", exitCode))));
    }
}
