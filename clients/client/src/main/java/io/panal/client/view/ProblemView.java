package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A problem that the leader has found.
public final class ProblemView extends JsonObject {
    public ProblemView(JsonObject json) {
        super(json.map());
    }

    public static List<ProblemView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ProblemView::new);
    }

    public List<String> actions() {
        return texts("Actions");
    }

    public String cause() {
        return text("Cause");
    }

    public String remedy() {
        return text("Cure");
    }

    public String follows() {
        return text("Follows");
    }

    public String id() {
        return text("ID");
    }

    public String kind() {
        return text("Kind");
    }

    public String objectId() {
        return text("Object.ID");
    }

    public String objectName() {
        return text("Object.Name");
    }

    public String objectType() {
        return text("Object.Type");
    }

    public boolean refersToTasks() {
        return isTrue("RefersToTasks");
    }

    public String severity() {
        return text("Severity");
    }

    public String since() {
        return text("Since");
    }

    public boolean hasSince() {
        return has("Since");
    }
}
