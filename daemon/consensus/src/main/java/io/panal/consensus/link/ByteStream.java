package io.panal.consensus.link;

import java.io.IOException;
import java.util.Optional;

/// A bidirectional stream of messages between two nodes, with blocking methods for virtual threads.
///
/// One thread may read while another thread writes.
public interface ByteStream extends AutoCloseable {
    /// Blocks until the next message arrives. Returns empty after the peer has half-closed the stream.
    ///
    /// @throws IOException if the stream was aborted or the connection broke
    Optional<byte[]> receive() throws IOException, InterruptedException;

    /// Sends a message to the peer, and blocks while the peer does not read (backpressure).
    void send(byte[] message) throws IOException, InterruptedException;

    /// Half-closes the stream: no more messages can be sent, but receiving continues.
    void end();

    /// Aborts the stream in both directions.
    ///
    /// @param reason the error message for the peer
    void abort(String reason);

    /// Ends the stream normally if the peer has already half-closed, and otherwise aborts the stream, so that a
    /// waiting peer cannot mistake truncated data for complete data.
    @Override
    void close();
}
