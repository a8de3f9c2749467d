package io.panal.containers.forwarding;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Sends log lines to systemd's journal by the native protocol: a datagram of `NAME=value` lines.
///
/// Source: systemd, `docs/JOURNAL_NATIVE_PROTOCOL.md`. The field names are dockerd's.
final class Journald implements Receiver {
    /// The Unix datagram socket of systemd's journal.
    static final ReceiverConnection.Address ADDRESS =
            new ReceiverConnection.Address("unixgram", "", 0, "/run/systemd/journal/socket");

    /// The journal fields that are equal for all of the container's lines, such as `CONTAINER_ID`.
    private final Map<String, String> fields = new LinkedHashMap<>();
    private final ReceiverConnection connection;

    Journald(LogSource sender, ReceiverConnection connection) {
        this.connection = connection;
        sender.attributes()
                .forEach((name, value) ->
                        fields.put(name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9_]", "_"), value));
        fields.put("CONTAINER_ID", sender.shortId());
        fields.put("CONTAINER_ID_FULL", sender.id());
        fields.put("CONTAINER_NAME", sender.name());
        fields.put("CONTAINER_TAG", sender.tag());
        fields.put("IMAGE_NAME", sender.image());
        fields.put("SYSLOG_IDENTIFIER", sender.tag());
    }

    @Override
    public void send(Line line) throws IOException {
        var message = new StringBuilder();
        fields.forEach((name, value) -> message.append(name)
                .append('=')
                .append(value.replace('\n', ' '))
                .append('\n'));
        message.append("PRIORITY=").append(line.isError() ? 3 : 6).append('\n');
        message.append("MESSAGE=").append(line.text()).append('\n');
        connection.send(message.toString().getBytes(StandardCharsets.UTF_8));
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
