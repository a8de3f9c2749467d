package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import java.io.IOException;

/// A node's open session, as its manager sees it. Thread-safe.
public interface NodeSession {
    /// The node's name in its certificate.
    NodeName peer();

    /// The peer's IP address as this manager sees it.
    String remoteAddress();

    /// Queues a message for the node; never blocks.
    ///
    /// @return false if the session has ended, or is closed now because the node reads too slowly
    boolean send(byte[] message);

    /// Opens a stream to the node. Uses the node's own link, so that the node may be behind NAT. Blocks until the
    /// node has answered.
    ///
    /// @param kind purpose of the stream; both ends know it
    /// @param request the first message
    /// @throws IOException if the session ends or the node does not answer within 10 s
    ByteStream open(String kind, byte[] request) throws IOException, InterruptedException;

    /// Ends the session; the node connects again.
    void close(String reason);
}
