package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// What a service's page needs beyond the picture. Nothing in it comes from the environment, so readers may have it.
public final class ServiceDetails {
    private ServiceDetails() {}

    /// @param reason why the node refuses another task; empty if it accepts one
    public record NodeReason(String node, String name, String reason) {}

    /// All tasks that the swarm keeps, newest first; none if the service was removed.
    public static List<ObjectNode> tasks(DaemonAddress manager, String service) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            List<JsonObject> tasks =
                    listOrEmptyIfNotFound(engine, RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", List.of(service))));
            DownNodes down =
                    DownNodes.of(PictureJson.nodes(engine.list(Operation.NODE_LIST)).values());
            return tasks.stream()
                    .map(ListedTask::of)
                    .sorted(ListedTask.NEWEST_FIRST)
                    .map(task -> PictureJson.task(task, down))
                    .toList();
        }
    }

    /// What each node says to another task; Docker does not tell.
    public static List<NodeReason> reasons(DaemonAddress manager, String service) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return listOrEmptyIfNotFound(engine, RequestPath.of(Operation.SERVICE_NODES, service)).stream()
                    .map(node -> new NodeReason(node.text("ID"), node.text("Hostname"), node.text("Reason")))
                    .sorted(Comparator.comparing(NodeReason::name, Text.NATURAL))
                    .toList();
        }
    }

    private static List<JsonObject> listOrEmptyIfNotFound(EngineClient engine, RequestPath path) throws IOException {
        try {
            return engine.list(path);
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }
}
