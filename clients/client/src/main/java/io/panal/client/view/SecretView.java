package io.panal.client.view;

import io.panal.client.json.JsonObject;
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

    @Override
    public SecretView copy() {
        return new SecretView(super.copy());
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

    public JsonObject spec() {
        return tree("Spec");
    }

    public String data() {
        return text("Spec.Data");
    }

    public String driverName() {
        return text("Spec.Driver.Name");
    }

    public Map<String, String> labels() {
        return strings("Spec.Labels");
    }

    public String name() {
        return text("Spec.Name");
    }

    public String templatingName() {
        return text("Spec.Templating.Name");
    }

    public long version() {
        return number("Version.Index");
    }
}
