package io.panal.web.cluster;

import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A cluster's state at a single time, as the JSON objects that the dashboard displays. The objects must not be
/// modified.
///
/// @param parts the objects of each part by ID
/// @param readError the reason why the cluster cannot be read; the parts are then from the last successful read
record Picture(Map<PicturePart, Map<String, ObjectNode>> parts, Optional<String> readError) {
    /// The empty dashboard state before the first read of the cluster.
    static final Picture NONE = new Picture(Map.of(), Optional.empty());

    /// Returns the dashboard JSON of all nodes, services, tasks or networks, by ID.
    Map<String, ObjectNode> part(PicturePart part) {
        return parts.getOrDefault(part, Map.of());
    }

    /// Returns a copy with the same objects, marked as unreachable after a failed read.
    Picture withReadError(String reason) {
        return new Picture(parts, Optional.of(reason));
    }

    /// Serializes the full cluster state for the browser, as the message `picture` in docs/reference/play-api.md.
    ObjectNode toJson(Instant at) {
        ObjectNode whole = newTimestampedObject(at);
        putReachability(whole);
        for (PicturePart part : PicturePart.values()) {
            whole.putArray(part.key()).addAll(part(part).values());
        }
        return whole;
    }

    /// Returns the diff from an earlier cluster state, or empty if nothing differs. The format is the browser
    /// message `changes` in docs/reference/play-api.md.
    Optional<ObjectNode> changesSince(Picture before, Instant at) {
        ObjectNode changes = newTimestampedObject(at);
        ObjectNode gone = JsonNodeFactory.instance.objectNode();
        for (PicturePart part : PicturePart.values()) {
            ArrayNode changed = JsonNodeFactory.instance.arrayNode();
            ArrayNode missing = JsonNodeFactory.instance.arrayNode();
            Map<String, ObjectNode> old = before.part(part);
            part(part).forEach((id, object) -> {
                if (!object.equals(old.get(id))) {
                    changed.add(object);
                }
            });
            old.keySet().stream().filter(id -> !part(part).containsKey(id)).forEach(missing::add);
            if (!changed.isEmpty()) {
                changes.set(part.key(), changed);
            }
            if (!missing.isEmpty()) {
                gone.set(part.key(), missing);
            }
        }
        if (!gone.isEmpty()) {
            changes.set("gone", gone);
        }
        if (!readError.equals(before.readError)) {
            putReachability(changes);
        }
        return changes.size() > 1 ? Optional.of(changes) : Optional.empty();
    }

    /// Returns a copy with the differences from [#changesSince] applied.
    Picture withChanges(ObjectNode changes) {
        Map<PicturePart, Map<String, ObjectNode>> next = new EnumMap<>(PicturePart.class);
        for (PicturePart part : PicturePart.values()) {
            Map<String, ObjectNode> objects = new LinkedHashMap<>(part(part));
            changes.path("gone").path(part.key()).forEach(id -> objects.remove(id.asString()));
            changes.path(part.key())
                    .forEach(object -> objects.put(object.path("id").asString(), (ObjectNode) object));
            next.put(part, objects);
        }
        JsonNode reachable = changes.path("reachable");
        return new Picture(
                next,
                reachable.isMissingNode()
                        ? readError
                        : reachable.asBoolean()
                                ? Optional.empty()
                                : Optional.of(changes.path("message").asString()));
    }

    /// Returns a JSON object with only the timestamp field `at`.
    private static ObjectNode newTimestampedObject(Instant at) {
        return JsonNodeFactory.instance.objectNode().put("at", at.toString());
    }

    /// Adds the fields `reachable` and `message`, which show whether the cluster could be read and why not.
    private void putReachability(ObjectNode json) {
        json.put("reachable", readError.isEmpty()).put("message", readError.orElse(""));
        ReasonJson.put(json, "messageReason", readError.orElse(""));
    }
}
