package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The standby of a pinned volume.
public final class StandbyView extends JsonObject {
    public StandbyView(JsonObject json) {
        super(json.map());
    }

    public boolean hasCopiedAt() {
        return has("CopiedAt");
    }

    public String copiedAt() {
        return text("CopiedAt");
    }

    public String error() {
        return text("Error");
    }

    public boolean hasExtendedLease() {
        return isTrue("HasExtendedLease");
    }

    public String hostname() {
        return text("Hostname");
    }

    public long intervalSeconds() {
        return number("IntervalSeconds");
    }

    public boolean isAutomatic() {
        return isTrue("IsAutomatic");
    }

    public boolean isFenced() {
        return isTrue("IsFenced");
    }

    public boolean isStopPlanned() {
        return isTrue("IsStopPlanned");
    }

    public boolean hasLossSeconds() {
        return has("LossSeconds");
    }

    public long lossSeconds() {
        return number("LossSeconds");
    }

    public boolean hasLostAt() {
        return has("LostAt");
    }

    public String lostAt() {
        return text("LostAt");
    }

    public String nodeId() {
        return text("NodeID");
    }

    public String obstacle() {
        return text("Obstacle");
    }

    public String refusal() {
        return text("Refusal");
    }

    public List<String> volumes() {
        return texts("Volumes");
    }
}
