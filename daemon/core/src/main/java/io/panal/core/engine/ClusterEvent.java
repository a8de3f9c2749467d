package io.panal.core.engine;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// A swarm event for `docker events`.
///
/// @param type the object kind: node, service, network, secret, config or task
/// @param action the action: create, update or remove
/// @param attributes the object's name, and the old and new values of changed fields (`.old`, `.new`)
/// @param stack the object's stack; empty if none
public record ClusterEvent(
        String type, String action, String id, Map<String, String> attributes, Instant at, String stack) {
    /// Stores a sorted, immutable copy of the attributes.
    public ClusterEvent {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }
}
