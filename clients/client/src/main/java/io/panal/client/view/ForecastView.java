package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// What the loss of a node would do.
public final class ForecastView extends JsonObject {
    public ForecastView(JsonObject json) {
        super(json.map());
    }

    public boolean isPartial() {
        return isTrue("Partial");
    }

    public boolean survives() {
        return isTrue("Survives");
    }

    public String hostname() {
        return text("Hostname");
    }

    public List<Consequence> consequences() {
        return wrapAll(trees("Consequences"), Consequence::new);
    }

    /// The effect of that loss on one object.
    public static final class Consequence extends JsonObject {
        public Consequence(JsonObject json) {
            super(json.map());
        }

        public String severity() {
            return text("Severity");
        }

        public String objectType() {
            return text("Object.Type");
        }

        public String objectName() {
            return text("Object.Name");
        }

        public String effect() {
            return text("Effect");
        }

        public String remedy() {
            return text("Cure");
        }
    }
}
