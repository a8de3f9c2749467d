package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceExtensions.Hooks;
import io.panal.core.model.Task;
import java.util.List;

/// For whom a container exists. Only the daemon sets it; labels prove nothing, because images and users can set any.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Owner {
    /// Whether it runs the program of a service.
    default boolean isOfService() {
        return this instanceof OfTask || this instanceof Trial;
    }

    /// Whether a deployer has chosen its image and its mounts.
    default boolean isConfined() {
        return false;
    }

    default String shim() {
        return "";
    }

    /// A client of the Engine API has created it.
    record User() implements Owner {}

    /// It runs a command of a build.
    record Build() implements Owner {}

    /// It runs a `pre_start` hook.
    ///
    /// @param container id of the task's container
    record PreStart(String container, boolean isConfined) implements Owner {}

    /// It runs a service's program apart from the swarm, on data from a backup.
    record Trial(boolean isConfined) implements Owner {}

    /// It runs a task of the swarm.
    ///
    /// @param ports the ports of this node that lead to it, with their assigned numbers
    /// @param networks the networks in which the leader gave it an address, ordered by name
    /// @param shim the group with which it shares a shim; empty if it has its own
    /// @param stack its service's stack; empty for none, and if release 0.2.0 has created the container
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

        /// @param address the task's first one, without a prefix length
        public record Network(String id, String name, String address) {}
    }
}
