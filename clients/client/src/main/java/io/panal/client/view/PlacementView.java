package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// Whether one node can run a service's tasks, and why not.
public final class PlacementView extends JsonObject {
    public PlacementView(JsonObject json) {
        super(json.map());
    }

    public static List<PlacementView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, PlacementView::new);
    }

    public String reason() {
        return text("Reason");
    }

    public String hostname() {
        return text("Hostname");
    }

    public String id() {
        return text("ID");
    }
}
