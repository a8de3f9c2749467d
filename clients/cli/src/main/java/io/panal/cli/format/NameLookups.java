package io.panal.cli.format;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.NodeView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Resolves node and service IDs to names, caching each result. An ID stays unchanged if there is no name, or with
/// `--no-resolve`.
public final class NameLookups {
    /// The number of objects up to which each is fetched by itself, as docker does.
    private static final int SINGLE_REQUESTS_MAX = 8;
    /// Keeps a list request's URL short.
    private static final int IDS_PER_REQUEST = 100;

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

    /// Looks up the services and nodes of many tasks in few requests.
    public void prefetch(List<TaskView> tasks) throws IOException {
        for (NodeView service : listMany(Operation.SERVICE_LIST, tasks.stream().map(TaskView::serviceId))) {
            cache.put("service " + service.id(), service.name());
        }
        for (NodeView node : listMany(Operation.NODE_LIST, tasks.stream().map(TaskView::nodeId))) {
            cache.put("node " + node.id(), nameOf(node, node.id()));
        }
    }

    /// Returns the objects with these IDs; none if they are few, or if the daemon refuses the list.
    private List<NodeView> listMany(Operation list, Stream<String> ids) throws IOException {
        List<String> distinct = ids.filter(id -> !id.isEmpty()).distinct().toList();
        List<NodeView> found = new ArrayList<>();
        if (!isEnabled || distinct.size() <= SINGLE_REQUESTS_MAX) {
            return found;
        }
        try {
            for (int from = 0; from < distinct.size(); from += IDS_PER_REQUEST) {
                List<String> some = distinct.subList(from, Math.min(distinct.size(), from + IDS_PER_REQUEST));
                engine.list(RequestPath.of(list).filters(Map.of("id", some)))
                        .forEach(object -> found.add(new NodeView(object)));
            }
        } catch (RefusedException refused) {
            if (refused.status() >= 500) {
                throw refused;
            }
        }
        return found;
    }

    private static String nameOf(NodeView node, String id) {
        String name = node.name().isEmpty() ? node.hostname() : node.name();
        return name.isEmpty() ? id : name;
    }

    /// Returns a node's name, or else the hostname, or else the ID.
    public String node(String id) throws IOException {
        if (!isEnabled || id.isEmpty()) {
            return id;
        }
        String name = cache.get("node " + id);
        if (name == null) {
            name = nameOf(fetchOrEmpty(RequestPath.of(Operation.NODE_INSPECT, id)), id);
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
