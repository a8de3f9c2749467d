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

    public String engineVersion() {
        return text("Description.Engine.EngineVersion");
    }

    public List<Plugin> plugins() {
        return wrapAll(trees("Description.Engine.Plugins"), Plugin::new);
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

    public TlsInfoView tlsInfo() {
        return new TlsInfoView(tree("Description.TLSInfo"));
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

    public String createdAt() {
        return text("CreatedAt");
    }

    public String statusMessage() {
        return text("Status.Message");
    }

    public boolean hasMembers() {
        return isTrue("HasMembers");
    }

    public PlatformView platform() {
        return new PlatformView(tree("Description.Platform"));
    }

    public Map<String, String> engineLabels() {
        return strings("Description.Engine.Labels");
    }

    /// A driver that a node offers.
    public static final class Plugin extends JsonObject {
        public Plugin(JsonObject json) {
            super(json.map());
        }

        public String type() {
            return text("Type");
        }

        public String name() {
            return text("Name");
        }
    }
}
