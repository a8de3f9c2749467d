package io.panal.core.engine;

import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.manager.scheduler.NodeSuitability;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/panal/services/NAME/nodes`, which lists the nodes that would accept another task of a service, and
/// why other nodes would not. Docker has no such route.
final class ServiceNodeCalls {
    private ServiceNodeCalls() {}

    /// Responds with the nodes that would accept another task of a service, and the reasons why the others would
    /// not.
    static ApiResult listNodeSuitability(RequestContext context, String name) {
        return HttpResult.json(
                200,
                ApiJson.list(NodeSuitability.of(Lookup.service(context.view(), name), context.view()).stream()
                        .map(suitability -> toJson(context, suitability))
                        .toList()));
    }

    /// Serializes a node's ID and hostname, and any reason why the node cannot run the service.
    private static ObjectNode toJson(RequestContext context, NodeSuitability.NodeVerdict suitability) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("ID", suitability.node().value());
        node.put("Hostname", context.view().nodes().require(suitability.node()).hostname());
        node.put("Reason", suitability.reason().orElse(""));
        return node;
    }
}
