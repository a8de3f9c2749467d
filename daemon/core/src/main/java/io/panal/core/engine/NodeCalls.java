package io.panal.core.engine;

import io.panal.api.model.Node;
import io.panal.api.request.ApiRefusal;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.engine.ApiResult.Submit;
import io.panal.core.manager.control.Command;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/nodes` routes: list, inspect, update and remove.
final class NodeCalls {
    /// The filter keys that `GET /nodes` accepts.
    private static final List<String> FILTERS = List.of("id", "label", "membership", "name", "node.label", "role");

    private NodeCalls() {}

    /// Responds to `GET /nodes` with the nodes that match the filters.
    static ApiResult list(RequestContext context) {
        Filters filters = Filters.of(context.query(), FILTERS);
        validateFilterValues(filters, "role", List.of("manager", "worker"));
        validateFilterValues(filters, "membership", List.of("accepted", "pending"));
        return new ApiResult.StreamedList(context.view().nodes().all().stream()
                .filter(node -> matchesFilters(node, filters))
                .map(node -> ApiJson.node(node, context.standing())));
    }

    /// Responds with a node's details. The extra field `HasMembers` indicates that a drain may have to wait for a
    /// disruption budget.
    static ApiResult inspect(RequestContext context, String name) {
        Node node = Lookup.node(context.view(), name);
        boolean hasMembers = context.view().tasksOn(node.id()).stream()
                .flatMap(task -> context.view().services().find(task.serviceId()).stream())
                .anyMatch(service -> service.spec().maxUnavailable().isPresent() && context.isVisible(service));
        var json = ApiJson.node(node, context.standing());
        return ApiResult.HttpResult.json(200, hasMembers ? json.put("HasMembers", true) : json);
    }

    /// Throws a 400 error if a filter key has a value outside the allowed list.
    private static void validateFilterValues(Filters filters, String key, List<String> allowedValues) {
        for (String value : filters.all(key)) {
            if (!allowedValues.contains(value)) {
                throw new ApiRefusal(400, "Invalid %s filter: '%s'".formatted(key, value));
            }
        }
    }

    /// Returns whether a node passes all filters of `GET /nodes`.
    private static boolean matchesFilters(Node node, Filters filters) {
        Map<String, String> engine = node.description()
                .map(description -> description.engine().labels())
                .orElse(Map.of());
        return filters.matchesPrefix("id", node.id().value())
                && filters.matchesPrefix("name", node.hostname())
                && filters.matchesLabels("label", engine)
                && filters.matchesLabels("node.label", node.spec().labels())
                && filters.matchesExactly("role", node.spec().role().word())
                && filters.matchesExactly("membership", "accepted");
    }

    /// Validates `POST /nodes/{id}/update`, and returns the command for the leader.
    static ApiResult update(RequestContext context, String name) {
        ObjectNode tree = Bodies.parseObject(context.request(), Node.NodeSpec.class);
        long version = Bodies.parseVersion(context.request(), "node");
        normalizeEnumField(tree, "Role", List.of("worker", "manager"));
        normalizeEnumField(tree, "Availability", List.of("active", "pause", "drain"));
        Node node = Lookup.node(context.view(), name);
        Node.NodeSpec spec = Bodies.bind(tree, Node.NodeSpec.class);
        return new Submit(new Command.UpdateNode(node.id(), version, spec), _ -> HttpResult.empty(200));
    }

    /// Lowercases a field's value in place, and rejects a value that is not allowed.
    private static void normalizeEnumField(ObjectNode tree, String key, List<String> allowedValues) {
        String value = tree.path(key).asString("");
        if (!allowedValues.contains(value.toLowerCase(Locale.ROOT))) {
            throw new ApiRefusal(400, "invalid %s: \"%s\"".formatted(key, value));
        }
        tree.put(key, value.toLowerCase(Locale.ROOT));
    }

    /// Converts `DELETE /nodes/{id}` to a command for the leader.
    static ApiResult remove(RequestContext context, String name) {
        Node node = Lookup.node(context.view(), name);
        return new Submit(
                new Command.RemoveNode(node.id(), context.query().isSet("force")), _ -> HttpResult.empty(200));
    }
}
