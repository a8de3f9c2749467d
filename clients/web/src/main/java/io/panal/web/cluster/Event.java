package io.panal.web.cluster;

import java.time.Instant;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// An entry in the dashboard's timeline.
///
/// @param kind the category: `fault`, `node`, `leader`, `service` or `task`
/// @param subject the name of the affected object
/// @param reason the stored sentence that follows the text after a colon; may be empty
public record Event(Instant at, String kind, String subject, Text text, String reason) {
    /// A sentence in each language of the dashboard: English and Spanish.
    public record Text(String en, String es) {}

    public Event(Instant at, String kind, String subject, Text text) {
        this(at, kind, subject, text, "");
    }

    /// Serializes this timeline entry for the browser, as the message `event` in docs/reference/play-api.md.
    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("at", at.toString()).put("kind", kind).put("subject", subject);
        json.putObject("text").put("en", text.en()).put("es", text.es());
        ReasonJson.put(json, "reason", reason);
        return json;
    }
}
