package io.panal.containers.forwarding;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/// Sends log lines to Fluentd or Fluent Bit by the forward protocol: `[tag, seconds, {...}]` in MessagePack.
///
/// Source: Fluentd's Forward Protocol Specification v1, and MessagePack's specification. The field names are
/// dockerd's.
final class Fluentd implements Receiver {
    /// The MessagePack type byte of an array with three elements.
    private static final int ARRAY_OF_3 = 0x93;
    /// The MessagePack type byte of an unsigned 32-bit integer.
    private static final int UNSIGNED_32 = 0xce;
    /// The MessagePack type byte of a map with a 16-bit entry count.
    private static final int MAP_16 = 0xde;
    /// The MessagePack type byte of a string with a 32-bit length.
    private static final int TEXT_32 = 0xdb;

    /// The container's ID, name, tag and attributes, which accompany each log line.
    private final LogSource sender;
    private final ReceiverConnection connection;

    Fluentd(LogSource sender, ReceiverConnection connection) {
        this.sender = sender;
        this.connection = connection;
    }

    @Override
    public void send(Line line) throws IOException {
        Map<String, String> record = new LinkedHashMap<>(sender.attributes());
        record.put("container_id", sender.id());
        record.put("container_name", "/" + sender.name());
        record.put("source", line.isError() ? "stderr" : "stdout");
        record.put("log", line.text());
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(ARRAY_OF_3);
        writeString(out, sender.tag());
        out.writeByte(UNSIGNED_32);
        out.writeInt((int) line.time().getEpochSecond());
        out.writeByte(MAP_16);
        out.writeShort(record.size());
        for (Map.Entry<String, String> field : record.entrySet()) {
            writeString(out, field.getKey());
            writeString(out, field.getValue());
        }
        connection.send(bytes.toByteArray());
    }

    /// Writes text as a MessagePack string.
    private static void writeString(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeByte(TEXT_32);
        out.writeInt(bytes.length);
        out.write(bytes);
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
