package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.Node;
import io.panal.api.text.Printable;
import io.panal.consensus.link.ByteStream;
import io.panal.network.dataplane.Dataplane;
import io.panal.node.host.NetworkHealth;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/// Checks and repairs the networks of other nodes, with one request and one response over the node's link.
public final class SwarmNetworks implements NodeNetworks {
    /// The type tag of manager-to-node streams that run the network check.
    static final String KIND = "network";

    /// Opens streams from this manager to other nodes.
    private final SwarmNode swarm;

    /// A manager's request that a node check the kernel's network state.
    ///
    /// @param mending whether the node repairs the differences
    private record CheckRequest(boolean mending) {}

    /// A node's response to a network check.
    ///
    /// @param error the reason why the check failed; empty on success. A broken stream could not carry a reason
    record Response(NetworkHealth health, String error) {
        Response {
            Objects.requireNonNull(health, "a response needs a result");
            error = Printable.line(error);
        }
    }

    /// Creates a client that reaches other nodes through this manager's links.
    public SwarmNetworks(SwarmNode swarm) {
        this.swarm = swarm;
    }

    @Override
    public NetworkHealth examine(Node node, boolean repair) throws IOException, InterruptedException {
        if (node.status().state() == Node.State.DOWN) {
            String reason = node.status().message();
            throw new IOException("it is down" + (reason.isEmpty() ? "" : ": " + reason));
        }
        try (ByteStream stream = swarm.openStream(node.id(), KIND, Codec.BINARY.write(new CheckRequest(repair)))) {
            Response response = NodeResponses.receive(stream, Response.class);
            if (!response.error().isEmpty()) {
                throw new IOException(response.error());
            }
            return response.health();
        }
    }

    /// Runs the network check that a manager has requested, and sends the result.
    static void respond(Dataplane dataplane, byte[] request, ByteStream stream)
            throws IOException, InterruptedException {
        CheckRequest question = Codec.BINARY.read(request, CheckRequest.class);
        stream.send(Codec.BINARY.write(runCheck(dataplane, question.mending())));
        stream.end();
    }

    /// Compares this node's kernel network state with the desired state, and optionally repairs the differences.
    private static Response runCheck(Dataplane dataplane, boolean repair) {
        try {
            return new Response(new NetworkHealth(dataplane.examine(repair), dataplane.problems()), "");
        } catch (IOException failed) {
            return new Response(new NetworkHealth(List.of(), List.of()), "not compared: " + failed.getMessage());
        }
    }
}
