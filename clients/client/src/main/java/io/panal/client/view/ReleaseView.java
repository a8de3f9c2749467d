package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A release in a stack's history.
public final class ReleaseView extends JsonObject {
    public ReleaseView(JsonObject json) {
        super(json.map());
    }

    public static List<ReleaseView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ReleaseView::new);
    }

    public static ReleaseView none() {
        return new ReleaseView(empty());
    }

    @Override
    public ReleaseView copy() {
        return new ReleaseView(super.copy());
    }

    public boolean isAbandoned() {
        return isTrue("Abandoned");
    }

    public String author() {
        return text("By");
    }

    public String cause() {
        return text("Cause");
    }

    public List<String> changed() {
        return texts("Changed");
    }

    public String createdAt() {
        return text("CreatedAt");
    }

    public Map<String, String> images() {
        return strings("Images");
    }

    public long releaseNumber() {
        return number("Number");
    }

    public boolean isOpen() {
        return isTrue("Open");
    }

    public long returnsTo() {
        return number("ReturnsTo");
    }

    public String service() {
        return text("Service");
    }

    public boolean hasSource() {
        return has("Source");
    }

    public JsonObject source() {
        return tree("Source");
    }

    public String sourceCommit() {
        return text("Source.Commit");
    }

    public String sourceMessage() {
        return text("Source.Message");
    }

    public boolean hasSymptom() {
        return has("Symptom");
    }

    public String verdict() {
        return text("Verdict");
    }
}
