package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// What a Docker on one node has: its volumes, and the containers that use them.
public final class DockerHostView extends JsonObject {
    public DockerHostView(JsonObject json) {
        super(json.map());
    }

    public List<VolumeView> volumes() {
        return wrapAll(trees("Volumes"), VolumeView::new);
    }

    public String error() {
        return text("Error");
    }

    public String nodeId() {
        return text("NodeID");
    }

    public String hostname() {
        return text("Hostname");
    }

    public boolean knowsUsers() {
        return isTrue("KnowsUsers");
    }

    public static List<DockerHostView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, DockerHostView::new);
    }
}
