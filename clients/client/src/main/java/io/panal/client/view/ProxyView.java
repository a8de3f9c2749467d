package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The HTTPS proxy of one node.
public final class ProxyView extends JsonObject {
    public ProxyView(JsonObject json) {
        super(json.map());
    }

    public List<ClosedPort> closedPorts() {
        return wrapAll(trees("ClosedPorts"), ClosedPort::new);
    }

    public String problem() {
        return text("Problem");
    }

    public String hostname() {
        return text("Hostname");
    }

    public static List<ProxyView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ProxyView::new);
    }

    /// A route whose tasks accept no connection.
    public static final class ClosedPort extends JsonObject {
        public ClosedPort(JsonObject json) {
            super(json.map());
        }

        public String route() {
            return text("Route");
        }

        public String problem() {
            return text("Problem");
        }
    }
}
