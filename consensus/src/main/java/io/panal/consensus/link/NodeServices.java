package io.panal.consensus.link;

/// Receives the events of a node's link.
public interface NodeServices {
    /// A manager has accepted the session; called before its first message.
    ///
    /// @param manager its `host:port`
    void onConnected(String manager);

    /// Handles a message from the manager; called for one after the other, in order. Should not block for long.
    void onMessage(byte[] message);

    /// The session has ended; the link connects to the next manager by itself.
    void onDisconnected(String reason);

    /// The leader has refused a session, because this node is no member of its swarm.
    default void onRemoved() {}

    /// Handles a stream that a manager opened; runs on its own thread and may block.
    ///
    /// @param stream closed after this returns
    void onStreamOpened(String kind, byte[] request, ByteStream stream);
}
