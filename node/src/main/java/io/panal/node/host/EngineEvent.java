package io.panal.node.host;

import io.panal.core.api.ClusterEvent;
import io.panal.core.codec.Codec;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// One line of `docker events`.
///
/// @param type container, image, network, volume, service, node, secret or config
/// @param labels the labels of a container; all its events share this map, which an image can make large
/// @param scope local or swarm
/// @param stack the stack of an object of the swarm; otherwise empty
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

    /// An event about something without labels.
    public EngineEvent(String type, String action, String id, Map<String, String> details, String scope, Instant at) {
        this(type, action, id, details, Map.of(), scope, at, "");
    }

    /// The labels, with the event's own attributes over them, ordered by name.
    public Map<String, String> attributes() {
        Map<String, String> all = new TreeMap<>(labels);
        all.putAll(details);
        return all;
    }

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

    /// A prune event.
    ///
    /// @param bytes size of the removed files
    static EngineEvent ofPrune(String type, long bytes) {
        return new EngineEvent(type, "prune", "", Map.of("reclaimed", String.valueOf(bytes)), "local", Instant.now());
    }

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
