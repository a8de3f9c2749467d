package io.panal.web.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.NodeView;
import io.panal.client.view.PlacementView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/// Fetches the data for a service's detail page that the cluster overview lacks: task history and scheduling
/// reasons.
///
/// The data contains no environment variables, and is therefore safe for read-only users.
public final class ServiceDetails {
    private ServiceDetails() {}

    /// The scheduler's verdict on placing another task of a service on one node.
    ///
    /// @param node the node's id
    /// @param name the node's hostname
    /// @param reason the reason why the node rejects the task; empty if the node accepts the task
    public record NodeReason(String node, String name, String reason) {
        @JsonProperty
        ObjectNode why() {
            return ReasonJson.of(reason);
        }
    }

    /// Fetches all of a service's tasks that the swarm retains, newest first; an empty list if the service was
    /// removed.
    public static List<ObjectNode> tasks(DaemonAddress manager, String service) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            List<TaskView> tasks = TaskView.listOf(listOrEmptyIfNotFound(
                    engine,
                    PicturePart.TASKS,
                    RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", List.of(service)))));
            DownNodes down = DownNodes.of(PictureJson.nodes(NodeView.listOf(engine.list(Operation.NODE_LIST)))
                    .values());
            return tasks.stream()
                    .map(ListedTask::of)
                    .sorted(ListedTask.NEWEST_FIRST)
                    .map(task -> PictureJson.task(task, down))
                    .toList();
        }
    }

    /// Fetches for each node whether the node would accept another task of the service, and why not. Returns an
    /// empty list for Docker, which lacks this endpoint.
    public static List<NodeReason> reasons(DaemonAddress manager, String service) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return PlacementView.listOf(listOrEmptyIfNotFound(
                            engine, PicturePart.NODES, RequestPath.of(Operation.SERVICE_NODES, service)))
                    .stream()
                    .map(node -> new NodeReason(node.id(), node.hostname(), node.reason()))
                    .sorted(Comparator.comparing(NodeReason::name, Text.NATURAL))
                    .toList();
        }
    }

    /// Fetches an Engine API list, and treats status 404 as an empty list.
    private static List<JsonObject> listOrEmptyIfNotFound(EngineClient engine, PicturePart part, RequestPath path)
            throws IOException {
        try (InputStream list = engine.stream(path)) {
            return CompactLists.read(part, list);
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }
}
