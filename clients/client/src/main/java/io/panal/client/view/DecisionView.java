package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// An entry of the leader's history of decisions.
public final class DecisionView extends JsonObject {
    public DecisionView(JsonObject json) {
        super(json.map());
    }

    public String error() {
        return text("Error");
    }

    public String objectType() {
        return text("Object.Type");
    }

    public String objectName() {
        return text("Object.Name");
    }

    public String action() {
        return text("Action");
    }

    public String reason() {
        return text("Reason");
    }

    public JsonObject details() {
        return tree("Details");
    }

    public long count() {
        return number("Count");
    }

    public static List<DecisionView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, DecisionView::new);
    }
}
