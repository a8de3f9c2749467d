package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.json.Json;
import io.panal.core.access.Operation;
import io.panal.core.codec.Codec;
import io.panal.core.model.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The swarm's nodes as records, so that the client checks constraints as the scheduler does.
public final class SwarmNodes {
    private SwarmNodes() {}

    public static List<Node> list(EngineClient engine) throws IOException {
        return engine.list(Operation.NODE_LIST).stream()
                .map(node -> Codec.JSON.read(Json.plain(node.map()).getBytes(StandardCharsets.UTF_8), Node.class))
                .toList();
    }
}
