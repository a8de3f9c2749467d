package io.panal.node.swarm;

import io.panal.consensus.link.ByteStream;
import io.panal.core.codec.Codec;
import java.io.IOException;

/// Reads a node's one answer to a manager's question. That node may be compromised.
final class NodeResponses {
    private NodeResponses() {}

    /// @param type a record whose constructor refuses missing values
    static <T> T receive(ByteStream stream, Class<T> type) throws IOException, InterruptedException {
        return read(stream.receive().orElseThrow(() -> new IOException("the node gave no response: try again")), type);
    }

    static <T> T read(byte[] content, Class<T> type) throws IOException {
        try {
            return Codec.BINARY.readLimited(content, type);
        } catch (Codec.Malformed malformed) {
            throw new IOException("the node's response is malformed: check its version and its log", malformed);
        }
    }
}
