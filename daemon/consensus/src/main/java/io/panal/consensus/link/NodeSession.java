package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import java.io.IOException;

/// The manager's side of a node's open session. Thread-safe.
public interface NodeSession {
    /// Returns the node ID, role and cluster ID in the connected node's certificate.
    NodeName peer();

    /// Returns the node's IP address as seen by this manager.
    String remoteAddress();

    /// Queues a message for the node; never blocks.
    ///
    /// @return false if the session has ended, or is closed now because the node reads too slowly
    boolean send(byte[] message);

    /// Opens a stream to the node, and blocks until the node has responded. Uses the node's own connection, so the
    /// node may be behind NAT.
    ///
    /// @param kind the purpose of the stream, a name that both ends recognize
    /// @param request the first message
    /// @throws IOException if the session ends or the node does not respond within 10 s
    ByteStream open(String kind, byte[] request) throws IOException, InterruptedException;

    /// Ends the session and sends the reason to the node, which then reconnects.
    void close(String reason);
}
