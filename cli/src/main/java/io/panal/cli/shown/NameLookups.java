package io.panal.cli.shown;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Names for ids. Each is requested only once. An id without a name, or with `--no-resolve`, stays unchanged.
public final class NameLookups {
    private final EngineClient engine;
    private final boolean isEnabled;
    private final Map<String, String> cache = new HashMap<>();

    /// @param isEnabled false for `--no-resolve`
    public NameLookups(EngineClient engine, boolean isEnabled) {
        this.engine = engine;
        this.isEnabled = isEnabled;
    }

    public String node(String id) throws IOException {
        if (!isEnabled || id.isEmpty()) {
            return id;
        }
        String name = cache.get("node " + id);
        if (name == null) {
            JsonObject node = fetchOrEmpty(RequestPath.of(Operation.NODE_INSPECT, id));
            name = node.text("Spec.Name");
            name = name.isEmpty() ? node.text("Description.Hostname") : name;
            name = name.isEmpty() ? id : name;
            cache.put("node " + id, name);
        }
        return name;
    }

    public String service(String id) throws IOException {
        if (!isEnabled || id.isEmpty()) {
            return id;
        }
        String name = cache.get("service " + id);
        if (name == null) {
            name = fetchOrEmpty(RequestPath.of(Operation.SERVICE_INSPECT, id).with("insertDefaults", false))
                    .text("Spec.Name");
            name = name.isEmpty() ? id : name;
            cache.put("service " + id, name);
        }
        return name;
    }

    private JsonObject fetchOrEmpty(RequestPath query) throws IOException {
        try {
            return engine.get(query);
        } catch (RefusedException gone) {
            if (gone.status() >= 500) {
                throw gone;
            }
            return JsonObject.empty();
        }
    }
}
