package io.panal.core.api;

import io.panal.core.api.ApiResult.Answered;
import io.panal.core.manager.scheduler.NodeSuitability;
import io.panal.core.model.Service;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// `/panal/services/NAME/nodes`: the nodes that would accept another task of a service, and the reasons why others
/// would not. Docker has no such request.
final class OwnCalls {
    private OwnCalls() {}

    static boolean isOwn(List<String> path) {
        return path.size() == 4
                && path.getFirst().equals("panal")
                && path.get(1).equals("services")
                && path.getLast().equals("nodes");
    }

    static ApiResult handle(Ask ask, List<String> path) {
        if (!isOwn(path) || !ask.request().method().equals("GET")) {
            return ask.notMine();
        }
        Service service = Lookup.service(ask.view(), path.get(2));
        return Answered.json(
                200,
                ApiJson.list(NodeSuitability.of(service, ask.view()).stream()
                        .map(suitability -> portrait(ask, suitability))
                        .toList()));
    }

    private static ObjectNode portrait(Ask ask, NodeSuitability.OnNode suitability) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("ID", suitability.node().value());
        node.put("Hostname", ask.view().nodes().require(suitability.node()).hostname());
        node.put("Reason", suitability.reason().orElse(""));
        return node;
    }
}
