package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A published port of a service or a task.
public final class PortView extends JsonObject {
    public PortView(JsonObject json) {
        super(json.map());
    }

    public static List<PortView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, PortView::new);
    }

    @Override
    public PortView copy() {
        return new PortView(super.copy());
    }

    public boolean hasName() {
        return has("Name");
    }

    public String name() {
        return text("Name");
    }

    public boolean hasProtocol() {
        return has("Protocol");
    }

    public String protocol() {
        return text("Protocol");
    }

    public String publishMode() {
        return text("PublishMode");
    }

    public boolean hasPublishedPort() {
        return has("PublishedPort");
    }

    public long publishedPort() {
        return number("PublishedPort");
    }

    public long targetPort() {
        return number("TargetPort");
    }
}
