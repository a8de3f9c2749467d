package io.panal.node.engine.cluster;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.engine.ApiResult;
import io.panal.kernel.system.ParallelQueries;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Future;

/// Asks the nodes whether they have files, for a response that depends on that.
final class NodeProbes {
    /// The longest wait for the nodes.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private NodeProbes() {}

    /// Returns the response, without the findings of the nodes that fail or are late.
    static ApiResult.HttpResult complete(ApiResult.Probed result, Swarm swarm) throws IOException {
        List<Id<Node>> nodes = List.copyOf(result.probes().keySet());
        Map<Id<Node>, List<Volume.Content>> responses = new TreeMap<>();
        try {
            List<Future<List<Volume.Content>>> futures = ParallelQueries.queryAll(
                    nodes,
                    node -> () -> swarm.probeData(
                            node, Objects.requireNonNull(result.probes().get(node))),
                    TIMEOUT);
            for (int at = 0; at < nodes.size(); at++) {
                if (futures.get(at).state() == Future.State.SUCCESS) {
                    responses.put(nodes.get(at), futures.get(at).resultNow());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while asking the nodes for their files");
        }
        return result.response().apply(responses);
    }
}
