package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/// The network namespace of a container.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = NetworkPlan.Isolated.class, name = "isolated"),
    @JsonSubTypes.Type(value = NetworkPlan.Joined.class, name = "joined"),
    @JsonSubTypes.Type(value = NetworkPlan.Host.class, name = "host")
})
public sealed interface NetworkPlan {
    /// A new namespace, which contains only a loopback interface.
    record Isolated() implements NetworkPlan {}

    /// An existing namespace, whose loopback interface is up.
    ///
    /// @param path the path of the namespace, such as `/run/netns/x` or `/proc/7/ns/net`
    record Joined(String path) implements NetworkPlan {}

    /// The host's namespace.
    record Host() implements NetworkPlan {}
}
