package io.panal.core.api;

import io.panal.core.api.ApiResult.HttpResult;
import io.panal.core.api.ApiResult.Submit;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Node;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// `/nodes`.
final class NodeCalls {
    private static final List<String> FILTERS = List.of("id", "label", "membership", "name", "node.label", "role");

    private NodeCalls() {}

    static ApiResult list(RequestContext ask) {
        Filters filters = Filters.of(ask.query(), FILTERS);
        validateFilterValues(filters, "role", List.of("manager", "worker"));
        validateFilterValues(filters, "membership", List.of("accepted", "pending"));
        return new ApiResult.StreamedList(ask.view().nodes().all().stream()
                .filter(node -> matchesFilters(node, filters))
                .map(node -> ApiJson.node(node, ask.standing())));
    }

    /// `HasMembers` tells a client that a drain may have to wait for a disruption budget.
    static ApiResult inspect(RequestContext ask, String name) {
        Node node = Lookup.node(ask.view(), name);
        boolean hasMembers = ask.view().tasksOn(node.id()).stream()
                .flatMap(task -> ask.view().services().find(task.serviceId()).stream())
                .anyMatch(service -> service.spec().maxUnavailable().isPresent() && ask.isVisible(service));
        var shown = ApiJson.node(node, ask.standing());
        return ApiResult.HttpResult.json(200, hasMembers ? shown.put("HasMembers", true) : shown);
    }

    private static void validateFilterValues(Filters filters, String key, List<String> words) {
        for (String value : filters.all(key)) {
            if (!words.contains(value)) {
                throw new ApiRefusal(400, "Invalid %s filter: '%s'".formatted(key, value));
            }
        }
    }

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

    static ApiResult update(RequestContext ask, String name) {
        ObjectNode tree = Bodies.parseObject(ask.request(), Node.NodeSpec.class);
        long version = Bodies.parseVersion(ask.request(), "node");
        normalizeEnumField(tree, "Role", List.of("worker", "manager"));
        normalizeEnumField(tree, "Availability", List.of("active", "pause", "drain"));
        Node node = Lookup.node(ask.view(), name);
        Node.NodeSpec spec = Bodies.bind(tree, Node.NodeSpec.class);
        return new Submit(new Command.UpdateNode(node.id(), version, spec), _ -> HttpResult.empty(200));
    }

    private static void normalizeEnumField(ObjectNode tree, String key, List<String> words) {
        String word = tree.path(key).asString("");
        if (!words.contains(word.toLowerCase(Locale.ROOT))) {
            throw new ApiRefusal(400, "invalid %s: \"%s\"".formatted(key, word));
        }
        tree.put(key, word.toLowerCase(Locale.ROOT));
    }

    static ApiResult remove(RequestContext ask, String name) {
        Node node = Lookup.node(ask.view(), name);
        return new Submit(new Command.RemoveNode(node.id(), ask.query().isSet("force")), _ -> HttpResult.empty(200));
    }
}
