package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// A secret or a config, which have the same fields.
public final class SecretView extends JsonObject {
    public SecretView(JsonObject json) {
        super(json.map());
    }

    public static List<SecretView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, SecretView::new);
    }

    public static SecretView none() {
        return new SecretView(empty());
    }

    public boolean hasAlertsDeliveredAt() {
        return has("Alerts.DeliveredAt");
    }

    public String alertsError() {
        return text("Alerts.Error");
    }

    public List<JsonObject> alertsProblems() {
        return trees("Alerts.Problems");
    }

    public String createdAt() {
        return text("CreatedAt");
    }

    public String id() {
        return text("ID");
    }

    public Spec spec() {
        return new Spec(tree("Spec"));
    }

    public String data() {
        return spec().data();
    }

    public Map<String, String> labels() {
        return spec().labels();
    }

    public String name() {
        return spec().name();
    }

    public long version() {
        return number("Version.Index");
    }

    public String updatedAt() {
        return text("UpdatedAt");
    }

    public Instant creationTime() {
        return time("CreatedAt");
    }

    /// The spec of a secret or a config, as a request sends it. A secret's response has no data.
    public static final class Spec extends JsonObject {
        public Spec(JsonObject json) {
            super(json.map());
        }

        public String data() {
            return text("Data");
        }

        public String driverName() {
            return text("Driver.Name");
        }

        public Map<String, String> labels() {
            return strings("Labels");
        }

        public String name() {
            return text("Name");
        }

        public String templatingName() {
            return text("Templating.Name");
        }

        public boolean hasDriverName() {
            return has("Driver.Name");
        }

        public static List<Spec> listOf(List<JsonObject> objects) {
            return wrapAll(objects, Spec::new);
        }
    }
}
