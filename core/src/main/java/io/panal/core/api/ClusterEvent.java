package io.panal.core.api;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// An event of the swarm, as `docker events` shows it.
///
/// @param type node, service, network, secret, config or task
/// @param action create, update or remove
/// @param attributes the object's name, and the old and new values of changed fields (`.old`, `.new`)
/// @param stack that its object belongs to; empty if none
public record ClusterEvent(
        String type, String action, String id, Map<String, String> attributes, Instant at, String stack) {
    /// Copies the attributes.
    public ClusterEvent {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }
}
