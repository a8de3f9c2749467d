package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// The swarm's own registry, and the node that stores its images.
public final class RegistryView extends JsonObject {
    public RegistryView(JsonObject json) {
        super(json.map());
    }

    public String address() {
        return text("Address");
    }

    public String keeperId() {
        return text("Keeper");
    }

    public String problem() {
        return text("Problem");
    }

    public String hostname() {
        return text("Hostname");
    }
}
