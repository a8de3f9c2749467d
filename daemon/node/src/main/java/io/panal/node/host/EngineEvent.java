package io.panal.node.host;

import io.panal.api.codec.Codec;
import io.panal.core.engine.ClusterEvent;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// An event of the Engine API: one line of `docker events`.
///
/// @param type the kind of object: container, image, network, volume, service, node, secret or config
/// @param details the event's own attributes
/// @param labels the labels of a container; all events of the container share this map, which an image can make
///     large
/// @param scope the word `local` or `swarm`
/// @param stack the stack of a swarm object; otherwise empty
public record EngineEvent(
        String type,
        String action,
        String id,
        Map<String, String> details,
        Map<String, String> labels,
        String scope,
        Instant at,
        String stack) {
    public EngineEvent {
        details = Map.copyOf(details);
    }

    /// Creates an event about an object that has no labels and no stack.
    public EngineEvent(String type, String action, String id, Map<String, String> details, String scope, Instant at) {
        this(type, action, id, details, Map.of(), scope, at, "");
    }

    /// Returns the labels merged with the event's own attributes, which take precedence, sorted by name.
    public Map<String, String> attributes() {
        Map<String, String> all = new TreeMap<>(labels);
        all.putAll(details);
        return all;
    }

    /// Converts a change in the cluster to a Docker event with the scope `swarm`.
    static EngineEvent of(ClusterEvent event) {
        return new EngineEvent(
                event.type(),
                event.action(),
                event.id(),
                event.attributes(),
                Map.of(),
                "swarm",
                event.at(),
                event.stack());
    }

    /// Returns a `prune` event for a type of objects, with the current time.
    ///
    /// @param bytes the size of the removed files
    static EngineEvent ofPrune(String type, long bytes) {
        return new EngineEvent(type, "prune", "", Map.of("reclaimed", String.valueOf(bytes)), "local", Instant.now());
    }

    /// Serializes the event to the Engine API's JSON.
    ///
    /// @param withLegacyFields whether to add the fields that old clients expect for containers and images
    public String json(boolean withLegacyFields) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        if (withLegacyFields && (type.equals("container") || type.equals("image"))) {
            node.put("status", action);
            node.put("id", id);
            if (type.equals("container")) {
                node.put("from", details.getOrDefault("image", ""));
            }
        }
        node.put("Type", type);
        node.put("Action", action);
        ObjectNode actor = node.putObject("Actor");
        actor.put("ID", id);
        actor.set("Attributes", Codec.JSON.tree(attributes()));
        node.put("scope", scope);
        node.put("time", at.getEpochSecond());
        node.put("timeNano", at.getEpochSecond() * 1_000_000_000L + at.getNano());
        return node.toString();
    }
}
