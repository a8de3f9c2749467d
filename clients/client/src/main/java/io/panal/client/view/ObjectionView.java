package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A reason why a deployment would lose or hide data.
public final class ObjectionView extends JsonObject {
    public ObjectionView(JsonObject json) {
        super(json.map());
    }

    public List<String> names() {
        return texts("Names");
    }

    public String cause() {
        return text("Cause");
    }

    public String remedy() {
        return text("Remedy");
    }

    public static List<ObjectionView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ObjectionView::new);
    }
}
