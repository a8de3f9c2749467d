package io.panal.web.cluster;

import java.time.Instant;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// An event for the time line.
///
/// @param kind fault, node, leader, service or task
/// @param subject the name of the affected object
public record Event(Instant at, String kind, String subject, Text text) {
    /// A sentence in all languages of the page.
    public record Text(String en, String es) {}

    /// The JSON for `event` in docs/reference/play-api.md.
    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("at", at.toString()).put("kind", kind).put("subject", subject);
        json.putObject("text").put("en", text.en()).put("es", text.es());
        return json;
    }
}
