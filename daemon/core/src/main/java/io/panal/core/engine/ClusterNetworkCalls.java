package io.panal.core.engine;

import io.panal.api.host.CreateNetwork;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.OptionKeys;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.JsonShape;
import io.panal.api.request.Query;
import io.panal.api.request.ServiceRules;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.engine.ApiResult.Submit;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/networks` routes for swarm-scoped networks.
public final class ClusterNetworkCalls {
    /// The filter keys that `GET /networks` accepts.
    private static final List<String> FILTERS =
            List.of("dangling", "driver", "id", "label", "name", "scope", "type", "idOrName");
    /// The valid values of the `type` filter of `GET /networks`.
    private static final List<String> TYPES = List.of("builtin", "custom");
    /// The accepted spellings of true in the `dangling` filter.
    private static final List<String> TRUE_VALUES = List.of("true", "1");
    /// The accepted spellings of false in the `dangling` filter.
    private static final List<String> FALSE_VALUES = List.of("false", "0");

    private ClusterNetworkCalls() {}

    /// Responds to `GET /networks` with the swarm networks that match the filters.
    static ApiResult list(RequestContext context) {
        Filters filters = parseFilters(context.query());
        return new ApiResult.StreamedList(context.view().networks().all().stream()
                .filter(network -> isListed(network, context.view(), filters))
                .map(ApiJson::network)
                .filter(network -> matchesFilters(network, filters)));
    }

    /// Returns whether a network appears in listings, which omit removed networks and the placeholders for the
    /// nodes' predefined networks.
    public static boolean isListed(Network network) {
        return !network.isPredefined() && !network.departing();
    }

    /// Returns whether a network appears in a filtered listing. Only the `dangling` filter is evaluated.
    public static boolean isListed(Network network, View view, Filters filters) {
        return isListed(network)
                && (filters.all("dangling").isEmpty() || matchesDangling(filters, !isUsed(network, view)));
    }

    /// Returns whether a network is the ingress network, or has any service, task or standalone container
    /// attached.
    private static boolean isUsed(Network network, View view) {
        return network.spec().ingress()
                || !view.tasksIn(network.id()).isEmpty()
                || !view.guestsIn(network.id()).isEmpty()
                || view.servicesIn(network).stream()
                        .anyMatch(
                                service -> Attachments.desiredBy(service, view).contains(network.id()));
    }

    /// Returns whether a network passes the `dangling` filter.
    ///
    /// @param dangling whether the network is unused
    public static boolean matchesDangling(Filters filters, boolean dangling) {
        List<String> filterValues = filters.all("dangling");
        return filterValues.isEmpty() || dangling == TRUE_VALUES.contains(filterValues.getFirst());
    }

    /// Parses and validates the filters of `GET /networks`.
    ///
    /// @throws ApiRefusal for an invalid value, which would otherwise just yield an empty list
    public static Filters parseFilters(Query query) {
        Filters filters = Filters.of(query, FILTERS);
        for (String type : filters.all("type")) {
            if (!TYPES.contains(type)) {
                throw new ApiRefusal(400, "invalid filter: 'type'='%s'".formatted(type));
            }
        }
        List<String> dangling = filters.all("dangling");
        if (dangling.size() > 1
                || !dangling.stream().allMatch(word -> TRUE_VALUES.contains(word) || FALSE_VALUES.contains(word))) {
            throw new ApiRefusal(
                    400, "invalid value for filter 'dangling', must be \"true\" (or \"1\"), or \"false\" (or \"0\")");
        }
        return filters;
    }

    /// Returns whether a network in the API's JSON format matches all filters except `dangling`.
    public static boolean matchesFilters(ObjectNode network, Filters filters) {
        String name = network.path("Name").asString("");
        boolean builtIn = List.of("bridge", "host", "none").contains(name);
        Map<String, String> labels = labels(network.path("Labels"));
        return filters.matchesPrefix("id", network.path("Id").asString(""))
                && filters.matchesPattern("name", name)
                && filters.matchesExactly("driver", network.path("Driver").asString(""))
                && filters.matchesExactly("scope", network.path("Scope").asString(""))
                && filters.matchesExactly("type", builtIn ? "builtin" : "custom")
                && filters.matchesLabels("label", labels);
    }

    /// Converts a network's `Labels` JSON object to a map.
    private static Map<String, String> labels(JsonNode tree) {
        Map<String, String> labels = new TreeMap<>();
        tree.properties()
                .forEach(entry -> labels.put(entry.getKey(), entry.getValue().asString("")));
        return labels;
    }

    /// Returns whether a create request is for a swarm network, which a client selects by the driver `overlay` or
    /// the scope `swarm`.
    static boolean isForSwarm(ObjectNode tree) {
        return tree.path("Driver").asString("").equals("overlay")
                || tree.path("Scope").asString("").equals("swarm");
    }

    /// Validates driver options, and returns the warnings for the client.
    ///
    /// @throws ApiRefusal for an option that Docker supports and Panal does not
    static List<String> validateOptions(OptionKeys keys, Map<String, String> options) {
        Optional<String> refusal = keys.refusal(options);
        if (refusal.isPresent()) {
            throw new ApiRefusal(400, refusal.get());
        }
        return keys.warnings(options);
    }

    /// Handles `POST /networks/create`: submits a swarm network to the leader, or leaves an administrator's local
    /// network to the host.
    static ApiResult create(RequestContext context) {
        JsonShape.ValidatedBody body = Bodies.parseWithWarnings(context.request(), CreateNetwork.class);
        ObjectNode tree = body.tree();
        if (!isForSwarm(tree) && context.visibility().isEmpty()) {
            return context.deferToHost();
        }
        Network.NetworkSpec spec = Bodies.bind(tree, Network.NetworkSpec.class);
        if (context.view().networkNamed(spec.name()).isPresent()) {
            throw new ApiRefusal(409, "network with name %s already exists".formatted(spec.name()));
        }
        ServiceRules.checkName(spec.name());
        List<String> warnings = new ArrayList<>(body.warnings());
        warnings.addAll(validateOptions(OptionKeys.OVERLAY, spec.options()));
        warnings.addAll(validateOptions(
                OptionKeys.IPAM_OF_SWARM, spec.ipam().map(Network.Ipam::options).orElse(Map.of())));
        var id = new Id<Network>(context.freshName().get());
        return new Submit(new Command.CreateNetwork(id, spec), done -> {
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            node.put("Id", done.id());
            node.put("Warning", String.join(" ", warnings));
            return HttpResult.json(201, node);
        });
    }
}
