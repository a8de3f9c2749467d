package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// One message in the response to a build, or to a pull or a load of an image.
public final class ProgressView extends JsonObject {
    public ProgressView(JsonObject json) {
        super(json.map());
    }

    public boolean hasErrorDetail() {
        return has("errorDetail");
    }

    public String errorMessage() {
        return text("errorDetail.message");
    }

    public boolean needsWholeContext() {
        return isTrue("aux.NeedsWholeContext");
    }

    public boolean hasError() {
        return has("error");
    }

    public String error() {
        return text("error");
    }

    public boolean hasHiddenByVolume() {
        return has("aux.HiddenByVolume");
    }

    public String hiddenByVolume() {
        return text("aux.HiddenByVolume");
    }

    public boolean hasResult() {
        return has("aux");
    }

    public JsonObject result() {
        return tree("aux");
    }

    public String stream() {
        return text("stream");
    }

    public boolean hasStream() {
        return has("stream");
    }
}
