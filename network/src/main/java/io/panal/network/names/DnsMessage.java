package io.panal.network.names;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A DNS query with one question, and the responses that the cluster's resolver gives (RFC 1035, RFC 6891).
public final class DnsMessage {
    static final int TYPE_A = 1;
    static final int TYPE_PTR = 12;
    static final int TYPE_AAAA = 28;

    private static final int HEADER_BYTES = 12;
    private static final int TYPE_OPT = 41;
    private static final int UDP_BYTES_WITHOUT_EDNS = 512;
    private static final int FLAG_RESPONSE = 0x8000;
    private static final int OPCODE_MASK = 0x7800;
    private static final int FLAG_AUTHORITATIVE = 0x0400;
    private static final int FLAG_TRUNCATED = 0x0200;
    private static final int FLAG_RECURSION_DESIRED = 0x0100;
    private static final int FLAG_RECURSION_AVAILABLE = 0x0080;
    private static final int RCODE_SERVFAIL = 2;
    private static final int RCODE_NXDOMAIN = 3;
    private static final int RCODE_NOTIMP = 4;
    private static final int RCODE_REFUSED = 5;
    private static final int RCODE_MASK = 15;
    private static final int QUESTION_NAME_POINTER = 0xc00c;
    private static final int LABEL_BYTES_MAX = 63;

    private final byte[] bytes;
    private final String name;
    private final int type;
    private final int questionEnd;
    private final int limitBytes;

    private DnsMessage(byte[] bytes, String name, int type, int questionEnd, int limitBytes) {
        this.bytes = bytes;
        this.name = name;
        this.type = type;
        this.questionEnd = questionEnd;
        this.limitBytes = limitBytes;
    }

    /// Reads a query.
    ///
    /// @return empty if the message is no query, or does not contain exactly one question
    public static Optional<DnsMessage> parseQuery(ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.duplicate().get(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES + 5 || (in.getShort(2) & FLAG_RESPONSE) != 0 || in.getShort(4) != 1) {
            return Optional.empty();
        }
        StringBuilder name = new StringBuilder();
        int at = HEADER_BYTES;
        while (at < bytes.length && bytes[at] != 0) {
            int length = Byte.toUnsignedInt(bytes[at]);
            if (length > LABEL_BYTES_MAX || at + 1 + length + 5 > bytes.length) {
                return Optional.empty();
            }
            name.append(name.isEmpty() ? "" : ".")
                    .append(new String(bytes, at + 1, length, StandardCharsets.ISO_8859_1));
            at += 1 + length;
        }
        if (at + 5 > bytes.length) {
            return Optional.empty();
        }
        int type = Short.toUnsignedInt(in.getShort(at + 1));
        int end = at + 5;
        return Optional.of(new DnsMessage(bytes, name.toString().toLowerCase(Locale.ROOT), type, end, udpPayloadLimit(in, end)));
    }

    private static int udpPayloadLimit(ByteBuffer in, int end) {
        boolean hasOptions = in.getShort(10) == 1
                && in.limit() >= end + 5
                && in.get(end) == 0
                && in.getShort(end + 1) == TYPE_OPT;
        return hasOptions ? Math.max(UDP_BYTES_WITHOUT_EDNS, Short.toUnsignedInt(in.getShort(end + 3))) : UDP_BYTES_WITHOUT_EDNS;
    }

    /// The name in lower case, without a final dot.
    String name() {
        return name;
    }

    boolean matchesAddressType(InetAddress address) {
        return type == (address.getAddress().length == 4 ? TYPE_A : TYPE_AAAA);
    }

    int type() {
        return type;
    }

    /// Whether it is a standard query, not a notification, update or other operation.
    boolean isStandardQuery() {
        return (ByteBuffer.wrap(bytes).getShort(2) & OPCODE_MASK) == 0;
    }

    /// The message as it arrived, for forwarding.
    ByteBuffer asReceived() {
        return ByteBuffer.wrap(bytes);
    }

    /// Checks that a server's response belongs to this query.
    ByteBuffer validateResponse(ByteBuffer response) throws IOException {
        boolean mine = response.remaining() >= HEADER_BYTES
                && response.getShort(response.position())
                        == ByteBuffer.wrap(bytes).getShort(0);
        if (!mine) {
            throw new IOException("the response belongs to another query");
        }
        return response;
    }

    /// Whether the server says that the name does not exist, or has no answer.
    static boolean isError(ByteBuffer response) {
        return (response.getShort(response.position() + 2) & RCODE_MASK) != 0;
    }

    /// Whether the server has failed or refused, so that another one may answer.
    static boolean isRefusal(ByteBuffer response) {
        int code = response.getShort(response.position() + 2) & RCODE_MASK;
        return code == RCODE_SERVFAIL || code == RCODE_REFUSED;
    }

    /// A response with the addresses of the requested family, possibly none.
    ///
    /// @param datagram whether the response must fit into a datagram; it is truncated and marked if it does not
    public ByteBuffer response(List<InetAddress> addresses, boolean datagram) {
        int length = type == TYPE_AAAA ? 16 : 4;
        List<InetAddress> fitting = addresses.stream().filter(this::matchesAddressType).toList();
        int room = datagram ? Math.max(0, limitBytes - questionEnd) / (12 + length) : 0xffff / (12 + length);
        boolean cut = fitting.size() > room;
        List<InetAddress> includedAddresses = cut ? fitting.subList(0, room) : fitting;
        ByteBuffer out = beginResponse(FLAG_AUTHORITATIVE | (cut ? FLAG_TRUNCATED : 0), includedAddresses.size(), includedAddresses.size() * (12 + length));
        for (InetAddress address : includedAddresses) {
            putRecord(out, type, address.getAddress());
        }
        return out.flip();
    }

    /// A response with the name of an address.
    ByteBuffer response(String target) {
        ByteBuffer encoded = ByteBuffer.allocate(target.length() + 2);
        for (String label : target.split("\\.", -1)) {
            byte[] text = label.getBytes(StandardCharsets.ISO_8859_1);
            encoded.put((byte) text.length).put(text);
        }
        encoded.put((byte) 0);
        ByteBuffer out = beginResponse(FLAG_AUTHORITATIVE, 1, 12 + encoded.position());
        byte[] data = new byte[encoded.flip().remaining()];
        encoded.get(data);
        putRecord(out, TYPE_PTR, data);
        return out.flip();
    }

    ByteBuffer noSuchName() {
        return beginResponse(RCODE_NXDOMAIN, 0, 0).flip();
    }

    ByteBuffer failure() {
        return beginResponse(RCODE_SERVFAIL, 0, 0).flip();
    }

    ByteBuffer notImplemented() {
        return beginResponse(RCODE_NOTIMP, 0, 0).flip();
    }

    private ByteBuffer beginResponse(int flags, int recordCount, int recordBytes) {
        ByteBuffer out = ByteBuffer.allocate(questionEnd + recordBytes);
        out.put(bytes, 0, questionEnd);
        int queryFlags = ByteBuffer.wrap(bytes).getShort(2) & (OPCODE_MASK | FLAG_RECURSION_DESIRED);
        out.putShort(2, (short) (FLAG_RESPONSE | FLAG_RECURSION_AVAILABLE | queryFlags | flags));
        return out.putShort(6, (short) recordCount).putInt(8, 0);
    }

    /// The time to live is 0, because the addresses may change at any time.
    private static void putRecord(ByteBuffer out, int type, byte[] data) {
        out.putShort((short) QUESTION_NAME_POINTER).putShort((short) type).putShort((short) 1);
        out.putInt(0).putShort((short) data.length).put(data);
    }
}
