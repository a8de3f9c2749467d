package io.panal.client.engine;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/// A connection that the daemon has turned into two raw streams. One thread may read while another writes.
public final class EngineDuplex implements Closeable {
    private final EngineStreams streams;

    private EngineDuplex(EngineStreams streams) {
        this.streams = streams;
    }

    /// Posts a request on a new connection, and takes that connection over.
    ///
    /// @param version the negotiated API version
    public static EngineDuplex open(DaemonAddress daemon, String version, RequestPath path) throws IOException {
        var connection = new HttpConnection(daemon);
        try {
            return new EngineDuplex(connection.upgradeForBulk("/v" + version + path));
        } catch (IOException failure) {
            connection.close();
            throw failure;
        }
    }

    /// Returns what the daemon sends.
    public InputStream output() {
        return streams.in();
    }

    /// Sends a stream to its end, and then closes the sending side.
    public void send(InputStream in) throws IOException {
        byte[] buffer = new byte[1 << 16];
        try (Closeable _ = streams.halfClosing()) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                streams.out().write(buffer, 0, count);
                streams.out().flush();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            streams.closing().close();
        } catch (Exception failure) {
            throw new IOException(failure);
        }
    }
}
