package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The response to a request that creates or changes an object.
public final class ResultView extends JsonObject {
    public ResultView(JsonObject json) {
        super(json.map());
    }

    /// Returns the new object's ID. Docker spells the field `Id` for a host's objects and `ID` for a swarm's.
    public String id() {
        return has("ID") ? text("ID") : text("Id");
    }

    public List<String> warnings() {
        return texts("Warnings");
    }

    public String warning() {
        return text("Warning");
    }

    public String name() {
        return text("Name");
    }
}
