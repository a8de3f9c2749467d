package io.panal.client.deploy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Node;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.Json;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reads the swarm's nodes as model records, so that the client evaluates constraints exactly like the scheduler.
public final class SwarmNodes {
    private SwarmNodes() {}

    /// Fetches all nodes of the swarm as [Node] records.
    public static List<Node> list(EngineClient engine) throws IOException {
        return NodeView.listOf(engine.list(Operation.NODE_LIST)).stream()
                .map(node -> Codec.JSON.read(Json.plain(node.map()).getBytes(StandardCharsets.UTF_8), Node.class))
                .toList();
    }
}
