package io.panal.web.cluster;

import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import io.panal.client.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;

/// Gives the page the kinds of sentences, in the API's format, and only kinds that the page knows.
public final class ReasonJson {
    private ReasonJson() {}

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

    private static Map<String, Object> write(Reason reason) {
        Map<String, Object> json = new LinkedHashMap<>();
        if (!reason.kind().isEmpty()) {
            json.put("Kind", reason.kind());
        }
        if (!reason.values().isEmpty()) {
            json.put("Values", reason.values().stream().map(ReasonJson::write).toList());
        }
        if (!reason.text().isEmpty()) {
            json.put("Text", reason.text());
        }
        return json;
    }
}
