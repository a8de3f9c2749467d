package io.panal.containers.forwarding;

import io.panal.api.codec.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.GZIPOutputStream;

/// Sends log lines to Graylog and other receivers of GELF 1.1: compressed and chunked over UDP, uncompressed over
/// TCP.
///
/// Source: GELF's payload specification. The names of additional fields are dockerd's.
final class Gelf implements Receiver {
    /// The payload size of each UDP datagram of a chunked GELF message.
    private static final int CHUNK_BYTES = 1420;
    /// GELF's limit on the UDP chunks of one message.
    private static final int CHUNKS_MAX = 128;
    private static final int CHUNK_HEADER_BYTES = 12;

    /// The GELF fields that are equal in all of the container's messages, such as `host`.
    private final Map<String, Object> fields = new TreeMap<>();
    /// Selects plain messages over TCP instead of compressed messages over UDP.
    private final boolean isTcp;
    private final ReceiverConnection connection;

    Gelf(LogSource sender, ReceiverConnection.Address address) throws IOException {
        this.isTcp = address.protocol().equals("tcp");
        this.connection = ReceiverConnection.create(address);
        sender.attributes().forEach((name, value) -> fields.put("_" + name, value));
        fields.put("version", "1.1");
        fields.put("host", HostName.read());
        fields.put("_container_id", sender.id());
        fields.put("_container_name", sender.name());
        fields.put("_image_id", sender.imageId());
        fields.put("_image_name", sender.image());
        fields.put("_tag", sender.tag());
    }

    @Override
    public void send(Line line) throws IOException {
        Map<String, Object> message = new TreeMap<>(fields);
        message.put("short_message", line.text());
        message.put("timestamp", BigDecimal.valueOf(line.time().toEpochMilli(), 3));
        message.put("level", line.isError() ? 3 : 6);
        byte[] json = Codec.JSON.write(message);
        if (isTcp) {
            // Over TCP, a zero byte ends each message.
            connection.send(Arrays.copyOf(json, json.length + 1));
            return;
        }
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(json);
        }
        sendChunked(packed.toByteArray());
    }

    /// Sends a compressed message over UDP, split into GELF chunks if too large for one datagram.
    private void sendChunked(byte[] bytes) throws IOException {
        int count = (bytes.length + CHUNK_BYTES - 1) / CHUNK_BYTES;
        if (count == 1 || count > CHUNKS_MAX) {
            connection.send(bytes);
            return;
        }
        long id = ThreadLocalRandom.current().nextLong();
        for (int piece = 0; piece < count; piece++) {
            int start = piece * CHUNK_BYTES;
            int length = Math.min(CHUNK_BYTES, bytes.length - start);
            connection.send(ByteBuffer.allocate(CHUNK_HEADER_BYTES + length)
                    .put((byte) 0x1e)
                    .put((byte) 0x0f)
                    .putLong(id)
                    .put((byte) piece)
                    .put((byte) count)
                    .put(bytes, start, length)
                    .array());
        }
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
