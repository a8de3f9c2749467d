package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// The swarm, as `GET /swarm` returns it.
public final class SwarmView extends JsonObject {
    public SwarmView(JsonObject json) {
        super(json.map());
    }

    public static List<SwarmView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, SwarmView::new);
    }

    public static SwarmView none() {
        return new SwarmView(empty());
    }

    @Override
    public SwarmView copy() {
        return new SwarmView(super.copy());
    }

    public long dataPathPort() {
        return number("DataPathPort");
    }

    public boolean hasDefaultAddrPool() {
        return has("DefaultAddrPool");
    }

    public List<String> defaultAddrPool() {
        return texts("DefaultAddrPool");
    }

    public String id() {
        return text("ID");
    }

    public String managerToken() {
        return text("JoinTokens.Manager");
    }

    public String workerToken() {
        return text("JoinTokens.Worker");
    }

    public boolean isRootRotationInProgress() {
        return isTrue("RootRotationInProgress");
    }

    public JsonObject spec() {
        return tree("Spec");
    }

    public boolean isAutolocked() {
        return isTrue("Spec.EncryptionConfig.AutoLockManagers");
    }

    public Map<String, String> labels() {
        return strings("Spec.Labels");
    }

    public long taskHistoryRetentionLimit() {
        return number("Spec.Orchestration.TaskHistoryRetentionLimit");
    }

    public long subnetSize() {
        return number("SubnetSize");
    }

    public JsonObject tlsInfo() {
        return tree("TLSInfo");
    }

    public String trustRoot() {
        return text("TLSInfo.TrustRoot");
    }

    public long version() {
        return number("Version.Index");
    }
}
