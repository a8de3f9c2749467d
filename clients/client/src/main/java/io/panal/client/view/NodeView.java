package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A node, as `GET /nodes` lists it.
public final class NodeView extends JsonObject {
    public NodeView(JsonObject json) {
        super(json.map());
    }

    public static List<NodeView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, NodeView::new);
    }

    public static NodeView none() {
        return new NodeView(empty());
    }

    @Override
    public NodeView copy() {
        return new NodeView(super.copy());
    }

    public JsonObject description() {
        return tree("Description");
    }

    public String engineVersion() {
        return text("Description.Engine.EngineVersion");
    }

    public List<JsonObject> plugins() {
        return trees("Description.Engine.Plugins");
    }

    public String hostname() {
        return text("Description.Hostname");
    }

    public long memoryBytes() {
        return number("Description.Resources.MemoryBytes");
    }

    public long nanoCpus() {
        return number("Description.Resources.NanoCPUs");
    }

    public JsonObject tlsInfo() {
        return tree("Description.TLSInfo");
    }

    public boolean hasTransferPort() {
        return has("Description.TransferPort");
    }

    public long transferPort() {
        return number("Description.TransferPort");
    }

    public String id() {
        return text("ID");
    }

    public boolean hasManagerStatus() {
        return has("ManagerStatus");
    }

    public String managerAddress() {
        return text("ManagerStatus.Addr");
    }

    public boolean isLeader() {
        return isTrue("ManagerStatus.Leader");
    }

    public String reachability() {
        return text("ManagerStatus.Reachability");
    }

    public JsonObject spec() {
        return tree("Spec");
    }

    public String availability() {
        return text("Spec.Availability");
    }

    public Map<String, String> labels() {
        return strings("Spec.Labels");
    }

    public String name() {
        return text("Spec.Name");
    }

    public String role() {
        return text("Spec.Role");
    }

    public String address() {
        return text("Status.Addr");
    }

    public String state() {
        return text("Status.State");
    }

    public long version() {
        return number("Version.Index");
    }
}
