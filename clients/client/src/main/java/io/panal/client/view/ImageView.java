package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// An image, as `GET /images/{name}/json` returns it.
public final class ImageView extends JsonObject {
    public ImageView(JsonObject json) {
        super(json.map());
    }

    public String architecture() {
        return text("Architecture");
    }

    public String os() {
        return text("Os");
    }

    public String digest() {
        return text("Descriptor.digest");
    }

    public String id() {
        return text("Id");
    }
}
