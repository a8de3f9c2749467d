package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A network, as `GET /networks` lists it.
public final class NetworkView extends JsonObject {
    public NetworkView(JsonObject json) {
        super(json.map());
    }

    public static List<NetworkView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, NetworkView::new);
    }

    @Override
    public NetworkView copy() {
        return new NetworkView(super.copy());
    }

    public boolean isAttachable() {
        return isTrue("Attachable");
    }

    public String created() {
        return text("Created");
    }

    public String driver() {
        return text("Driver");
    }

    public boolean hasIpv4() {
        return isTrue("EnableIPv4");
    }

    public boolean hasIpv6() {
        return isTrue("EnableIPv6");
    }

    public List<Range> subnets() {
        return wrapAll(trees("IPAM.Config"), Range::new);
    }

    public String ipamDriver() {
        return text("IPAM.Driver");
    }

    public String id() {
        return text("Id");
    }

    public boolean isIngress() {
        return isTrue("Ingress");
    }

    public boolean isInternal() {
        return isTrue("Internal");
    }

    public Map<String, String> labels() {
        return strings("Labels");
    }

    public String name() {
        return text("Name");
    }

    public Map<String, String> options() {
        return strings("Options");
    }

    public String scope() {
        return text("Scope");
    }

    public JsonObject optionsObject() {
        return tree("Options");
    }

    /// One of a network's address ranges.
    public static final class Range extends JsonObject {
        public Range(JsonObject json) {
            super(json.map());
        }

        public String subnet() {
            return text("Subnet");
        }

        public String gateway() {
            return text("Gateway");
        }
    }
}
