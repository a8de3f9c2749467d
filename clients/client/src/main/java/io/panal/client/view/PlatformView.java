package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// An operating system and a CPU architecture, as a node has them and a service requires them.
public final class PlatformView extends JsonObject {
    public PlatformView(JsonObject json) {
        super(json.map());
    }

    public boolean hasArchitecture() {
        return has("Architecture");
    }

    public String os() {
        return text("OS");
    }

    public String architecture() {
        return text("Architecture");
    }
}
