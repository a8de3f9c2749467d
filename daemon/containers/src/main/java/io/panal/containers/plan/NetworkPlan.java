package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/// Selects a container's network namespace: new, existing, or the host's.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = NetworkPlan.Isolated.class, name = "isolated"),
    @JsonSubTypes.Type(value = NetworkPlan.Joined.class, name = "joined"),
    @JsonSubTypes.Type(value = NetworkPlan.Host.class, name = "host")
})
public sealed interface NetworkPlan {
    /// A new network namespace with only a loopback interface.
    record Isolated() implements NetworkPlan {}

    /// An existing network namespace, whose loopback interface is up.
    ///
    /// @param path the path of the namespace, such as `/run/netns/x` or `/proc/7/ns/net`
    record Joined(String path) implements NetworkPlan {}

    /// The host's network namespace, as with `--network host`.
    record Host() implements NetworkPlan {}
}
