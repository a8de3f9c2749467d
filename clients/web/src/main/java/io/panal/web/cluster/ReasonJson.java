package io.panal.web.cluster;

import io.panal.api.reason.OutputLine;
import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Gives the page the kinds of sentences, in the API's format, and only kinds that the page knows.
public final class ReasonJson {
    private ReasonJson() {}

    /// Returns the reason of a sentence that has arrived without its kind.
    public static ObjectNode of(String sentence) {
        return write(StoredSentences.recover(sentence));
    }

    /// Returns each line as `{"margin", "reason"}`.
    public static ArrayNode of(List<OutputLine> lines) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        lines.forEach(line -> json.addObject().put("margin", line.margin()).set("reason", write(line.reason())));
        return json;
    }

    /// Adds the reason of a sentence to an object, unless the sentence is empty.
    static void put(ObjectNode object, String field, String sentence) {
        if (!sentence.isEmpty()) {
            object.set(field, of(sentence));
        }
    }

    /// Returns the `Explanation` of a problem or a forecast. It is recovered from the sentences if the manager has
    /// sent none, or kinds of a later release.
    public static Map<String, Object> explain(JsonObject object, String reason, String remedy) {
        return Map.of(
                "Reason", write(readOrRecover(object.tree("Explanation.Reason"), reason)),
                "Remedy", write(readOrRecover(object.tree("Explanation.Remedy"), remedy)));
    }

    private static Reason readOrRecover(JsonObject json, String sentence) {
        Reason sent = read(json);
        return sent.isKnown() && sent.sentence().equals(sentence) ? sent : StoredSentences.recover(sentence);
    }

    private static Reason read(JsonObject json) {
        return new Reason(
                json.text("Kind"),
                json.trees("Values").stream().map(ReasonJson::read).toList(),
                json.text("Text"));
    }

    private static ObjectNode write(Reason reason) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (!reason.kind().isEmpty()) {
            json.put("Kind", reason.kind());
        }
        reason.values().forEach(value -> json.withArrayProperty("Values").add(write(value)));
        return reason.text().isEmpty() ? json : json.put("Text", reason.text());
    }
}
