package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;

/// A mount in a service's spec.
public final class MountView extends JsonObject {
    public MountView(JsonObject json) {
        super(json.map());
    }

    public static List<MountView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, MountView::new);
    }

    public JsonObject bindOptions() {
        return tree("BindOptions");
    }

    public boolean isReadOnly() {
        return isTrue("ReadOnly");
    }

    public boolean hasSource() {
        return has("Source");
    }

    public String source() {
        return text("Source");
    }

    public String target() {
        return text("Target");
    }

    public String type() {
        return text("Type");
    }

    public boolean hasDriverConfig() {
        return has("VolumeOptions.DriverConfig");
    }

    public JsonObject driverConfig() {
        return tree("VolumeOptions.DriverConfig");
    }

    public String driverName() {
        return text("VolumeOptions.DriverConfig.Name");
    }

    public Map<String, String> driverOptions() {
        return strings("VolumeOptions.DriverConfig.Options");
    }

    public String device() {
        return text("VolumeOptions.DriverConfig.Options.device");
    }

    public Map<String, String> volumeLabels() {
        return strings("VolumeOptions.Labels");
    }

    public JsonObject volumeLabelsObject() {
        return tree("VolumeOptions.Labels");
    }

    public boolean hasTmpfsFlags() {
        return has("TmpfsOptions.Options");
    }
}
