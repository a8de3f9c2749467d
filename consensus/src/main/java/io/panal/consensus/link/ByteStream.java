package io.panal.consensus.link;

import java.io.IOException;
import java.util.Optional;

/// Messages in both directions between two nodes, with blocking methods for virtual threads.
///
/// One thread may read while another writes.
public interface ByteStream extends AutoCloseable {
    /// Waits for the next message; empty after the peer has ended its side.
    ///
    /// @throws IOException if the stream was aborted or the connection broke
    Optional<byte[]> receive() throws IOException, InterruptedException;

    /// Sends a message; waits while the peer does not read.
    void send(byte[] message) throws IOException, InterruptedException;

    /// Ends this direction; the other one stays open.
    void end();

    /// Aborts both directions.
    ///
    /// @param reason reason for the peer
    void abort(String reason);

    /// Ends this side if the peer has ended its own, and otherwise aborts the stream: a peer that still waits
    /// must not take half of something for the whole.
    @Override
    void close();
}
