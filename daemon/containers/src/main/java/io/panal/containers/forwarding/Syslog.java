package io.panal.containers.forwarding;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Sends a container's log lines to a local or remote syslog server.
final class Syslog implements Receiver {
    private final SyslogFormat format;
    private final ReceiverConnection connection;

    Syslog(SyslogFormat format, ReceiverConnection connection) {
        this.format = format;
        this.connection = connection;
    }

    @Override
    public void send(Line line) throws IOException {
        connection.send(format.formatLine(line).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public int localPort() {
        return connection.localPort();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
