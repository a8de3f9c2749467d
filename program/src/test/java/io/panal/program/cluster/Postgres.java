package io.panal.program.cluster;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A minimal PostgreSQL client for tests that connects as the user `postgres` without a password (protocol 3.0,
/// simple queries).
final class Postgres implements AutoCloseable {
    private static final int VERSION = 3 << 16;
    private static final int TIMEOUT_MILLIS = 5_000;

    private final Socket socket = new Socket();

    Postgres(String host, int port) throws IOException {
        try {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS / 5);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            byte[] user = "user\0postgres\0\0".getBytes(StandardCharsets.UTF_8);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8 + user.length)
                            .putInt(8 + user.length)
                            .putInt(VERSION)
                            .put(user)
                            .array());
            readRows();
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Executes an SQL statement, and returns after the commit.
    ///
    /// @return the first column of each result row
    List<String> query(String sql) throws IOException {
        byte[] text = (sql + "\0").getBytes(StandardCharsets.UTF_8);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(5 + text.length)
                        .put((byte) 'Q')
                        .putInt(4 + text.length)
                        .put(text)
                        .array());
        return readRows();
    }

    private List<String> readRows() throws IOException {
        var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        List<String> rows = new ArrayList<>();
        for (int kind = 0; kind != 'Z'; ) {
            kind = in.readUnsignedByte();
            byte[] body = new byte[in.readInt() - 4];
            in.readFully(body);
            if (kind == 'E') {
                throw new IOException(new String(body, StandardCharsets.UTF_8).replace('\0', ' '));
            }
            if (kind == 'D') {
                rows.add(new String(body, 6, ByteBuffer.wrap(body).getInt(2), StandardCharsets.UTF_8));
            }
        }
        return rows;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
