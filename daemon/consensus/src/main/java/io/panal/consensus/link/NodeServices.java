package io.panal.consensus.link;

/// Receives the events of a node's link to the leader: session changes, messages and streams.
public interface NodeServices {
    /// Handles a manager's acceptance of the session. Called before the first message.
    ///
    /// @param manager the manager's `host:port`
    void onConnected(String manager);

    /// Handles a message from the manager. Calls are sequential and in order, and should not block for long.
    void onMessage(byte[] message);

    /// Handles the end of the session. The link reconnects to the next manager automatically.
    void onDisconnected(String reason);

    /// Handles the leader's rejection of a session because this node is not part of the swarm.
    default void onRemoved() {}

    /// Handles a stream that a manager has requested. Runs on a dedicated thread and may block.
    ///
    /// @param stream the stream, which is closed after this method returns
    void onStreamOpened(String kind, byte[] request, ByteStream stream);
}
