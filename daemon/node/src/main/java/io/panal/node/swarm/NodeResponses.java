package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.consensus.link.ByteStream;
import java.io.IOException;

/// Decodes a node's single response to a manager's request, within a memory limit, because the node may be
/// compromised.
final class NodeResponses {
    private NodeResponses() {}

    /// Receives and decodes one message from a stream.
    ///
    /// @param type a record whose constructor rejects missing values
    /// @throws IOException if the response is missing or malformed
    static <T> T receive(ByteStream stream, Class<T> type) throws IOException, InterruptedException {
        return read(stream.receive().orElseThrow(() -> new IOException("the node gave no response: try again")), type);
    }

    /// Decodes an untrusted node's binary response, within a memory limit.
    static <T> T read(byte[] content, Class<T> type) throws IOException {
        try {
            return Codec.BINARY.readLimited(content, type);
        } catch (Codec.Malformed malformed) {
            throw new IOException("the node's response is malformed: check its version and its log", malformed);
        }
    }
}
