package io.panal.cli.format;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Resolves node and service IDs to names, caching each result. An ID stays unchanged if there is no name, or with
/// `--no-resolve`.
public final class NameLookups {
    private final EngineClient engine;
    /// Controls whether IDs are resolved to names; false for `--no-resolve`.
    private final boolean isEnabled;
    /// The resolved names, keyed by `node ID` or `service ID`.
    private final Map<String, String> cache = new HashMap<>();

    /// Creates a resolver with an empty cache.
    ///
    /// @param isEnabled whether to resolve IDs; false for `--no-resolve`
    public NameLookups(EngineClient engine, boolean isEnabled) {
        this.engine = engine;
        this.isEnabled = isEnabled;
    }

    /// Returns a node's name, or else the hostname, or else the ID.
    public String node(String id) throws IOException {
        if (!isEnabled || id.isEmpty()) {
            return id;
        }
        String name = cache.get("node " + id);
        if (name == null) {
            NodeView node = fetchOrEmpty(RequestPath.of(Operation.NODE_INSPECT, id));
            name = node.name();
            name = name.isEmpty() ? node.hostname() : name;
            name = name.isEmpty() ? id : name;
            cache.put("node " + id, name);
        }
        return name;
    }

    /// Returns a service's name, or the ID if the name cannot be resolved.
    public String service(String id) throws IOException {
        if (!isEnabled || id.isEmpty()) {
            return id;
        }
        String name = cache.get("service " + id);
        if (name == null) {
            name = fetchOrEmpty(RequestPath.of(Operation.SERVICE_INSPECT, id).with("insertDefaults", false))
                    .name();
            name = name.isEmpty() ? id : name;
            cache.put("service " + id, name);
        }
        return name;
    }

    /// Fetches an object from the daemon; returns an empty object for a client error such as 404.
    private NodeView fetchOrEmpty(RequestPath query) throws IOException {
        try {
            return new NodeView(engine.get(query));
        } catch (RefusedException gone) {
            if (gone.status() >= 500) {
                throw gone;
            }
            return NodeView.none();
        }
    }
}
