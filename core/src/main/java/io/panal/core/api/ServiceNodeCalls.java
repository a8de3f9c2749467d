package io.panal.core.api;

import io.panal.core.api.ApiResult.HttpResult;
import io.panal.core.manager.scheduler.NodeSuitability;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// `/panal/services/NAME/nodes`: the nodes that would accept another task of a service, and the reasons why others
/// would not. Docker has no such request.
final class ServiceNodeCalls {
    private ServiceNodeCalls() {}

    static ApiResult listNodeSuitability(RequestContext ask, String name) {
        return HttpResult.json(
                200,
                ApiJson.list(NodeSuitability.of(Lookup.service(ask.view(), name), ask.view()).stream()
                        .map(suitability -> toJson(ask, suitability))
                        .toList()));
    }

    private static ObjectNode toJson(RequestContext ask, NodeSuitability.NodeVerdict suitability) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("ID", suitability.node().value());
        node.put("Hostname", ask.view().nodes().require(suitability.node()).hostname());
        node.put("Reason", suitability.reason().orElse(""));
        return node;
    }
}
