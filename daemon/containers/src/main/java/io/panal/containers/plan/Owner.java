package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.Task;
import java.util.List;

/// The party for which a container exists, such as a user, a build or a task. Only the daemon sets the owner;
/// labels prove nothing, because images and users can set any label.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Owner {
    /// Returns whether the container runs a service's program, either as a swarm task or to test a restored
    /// backup.
    default boolean isOfService() {
        return this instanceof OfTask || this instanceof Trial;
    }

    /// Returns whether a deployer has chosen the container's image and mounts.
    default boolean isConfined() {
        return false;
    }

    /// Returns the stack for which the container runs; empty for none.
    default String stack() {
        return "";
    }

    /// Returns the name of the group with which the container shares a containerd shim; empty for a dedicated
    /// shim.
    default String shim() {
        return "";
    }

    /// Marks a container that a client of the Engine API has created.
    record User() implements Owner {}

    /// Marks a container that runs a command of an image build.
    record Build(boolean isConfined, String stack) implements Owner {}

    /// Marks a container that runs a task's `pre_start` hook.
    ///
    /// @param container the ID of the task's container
    record PreStart(String container, boolean isConfined, String stack) implements Owner {}

    /// Marks a container that tests a backup, by running a service's program on the restored data outside the
    /// swarm.
    record Trial(boolean isConfined, String stack) implements Owner {}

    /// Marks a container that runs a swarm task.
    ///
    /// @param ports the ports of this node that lead to the task, with the assigned numbers
    /// @param networks the networks in which the leader has assigned the task an address, ordered by name
    /// @param shim the group that shares a containerd shim; empty for a dedicated shim
    /// @param stack the service's stack; empty for none, and for a container created by release 0.2.0
    record OfTask(
            Id<Task> task,
            Id<Service> service,
            List<PortConfig> ports,
            Hooks hooks,
            List<Network> networks,
            String shim,
            boolean isConfined,
            String stack)
            implements Owner {
        public OfTask {
            ports = List.copyOf(ports);
            networks = List.copyOf(networks);
        }

        /// A swarm network to which a task is attached.
        ///
        /// @param address the task's first address in the network, without a prefix length
        public record Network(String id, String name, String address) {}
    }
}
