package io.panal.network.names;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Parses a DNS query with a single question, and builds the embedded resolver's responses (RFC 1035, RFC 6891).
public final class DnsMessage {
    static final int TYPE_A = 1;
    static final int TYPE_PTR = 12;
    static final int TYPE_AAAA = 28;

    private static final int HEADER_BYTES = 12;
    /// The record type of EDNS options, which announce the client's maximum UDP size.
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
    /// The compression pointer to the question's name, at offset 12 of the message.
    private static final int QUESTION_NAME_POINTER = 0xc00c;
    private static final int LABEL_BYTES_MAX = 63;

    /// The DNS query in wire format, as received.
    private final byte[] bytes;
    /// The queried name in lower case, without a trailing dot.
    private final String name;
    /// The queried record type, such as A or PTR.
    private final int type;
    /// The offset of the first byte after the query's question section.
    private final int questionEnd;
    /// The largest UDP response that the client accepts.
    private final int limitBytes;

    private DnsMessage(byte[] bytes, String name, int type, int questionEnd, int limitBytes) {
        this.bytes = bytes;
        this.name = name;
        this.type = type;
        this.questionEnd = questionEnd;
        this.limitBytes = limitBytes;
    }

    /// Parses a DNS query, without consuming the buffer.
    ///
    /// @return empty if the message is malformed, is a response, or does not contain exactly 1 question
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
        return Optional.of(
                new DnsMessage(bytes, name.toString().toLowerCase(Locale.ROOT), type, end, udpPayloadLimit(in, end)));
    }

    /// Returns the UDP payload size from the query's EDNS record, and at least 512 bytes.
    private static int udpPayloadLimit(ByteBuffer in, int end) {
        boolean hasOptions =
                in.getShort(10) == 1 && in.limit() >= end + 5 && in.get(end) == 0 && in.getShort(end + 1) == TYPE_OPT;
        return hasOptions
                ? Math.max(UDP_BYTES_WITHOUT_EDNS, Short.toUnsignedInt(in.getShort(end + 3)))
                : UDP_BYTES_WITHOUT_EDNS;
    }

    /// Returns the queried name in lower case, without a trailing dot.
    String name() {
        return name;
    }

    /// Returns whether the query type is `A` for an IPv4 address, or `AAAA` for an IPv6 address.
    boolean matchesAddressType(InetAddress address) {
        return type == (address.getAddress().length == 4 ? TYPE_A : TYPE_AAAA);
    }

    /// Returns the queried record type, such as [#TYPE_A].
    int type() {
        return type;
    }

    /// Returns whether the opcode is a standard query, as opposed to a notification, update or other operation.
    boolean isStandardQuery() {
        return (ByteBuffer.wrap(bytes).getShort(2) & OPCODE_MASK) == 0;
    }

    /// Returns the original bytes of the query, for forwarding to an upstream server.
    ByteBuffer asReceived() {
        return ByteBuffer.wrap(bytes);
    }

    /// Returns an upstream server's response after verifying the transaction ID.
    ///
    /// @throws IOException if the response is too short or belongs to another query
    ByteBuffer validateResponse(ByteBuffer response) throws IOException {
        boolean mine = response.remaining() >= HEADER_BYTES
                && response.getShort(response.position())
                        == ByteBuffer.wrap(bytes).getShort(0);
        if (!mine) {
            throw new IOException("the response belongs to another query");
        }
        return response;
    }

    /// Returns whether a response has a nonzero response code, such as NXDOMAIN or SERVFAIL.
    static boolean isError(ByteBuffer response) {
        return (response.getShort(response.position() + 2) & RCODE_MASK) != 0;
    }

    /// Returns whether a response is SERVFAIL or REFUSED, so that another server should be tried.
    static boolean isRefusal(ByteBuffer response) {
        int code = response.getShort(response.position() + 2) & RCODE_MASK;
        return code == RCODE_SERVFAIL || code == RCODE_REFUSED;
    }

    /// Builds an authoritative response with the addresses that match the query type, possibly none.
    ///
    /// @param datagram whether the response is sent by UDP; an oversized response is then truncated and flagged
    public ByteBuffer response(List<InetAddress> addresses, boolean datagram) {
        int length = type == TYPE_AAAA ? 16 : 4;
        List<InetAddress> fitting =
                addresses.stream().filter(this::matchesAddressType).toList();
        int room = datagram ? Math.max(0, limitBytes - questionEnd) / (12 + length) : 0xffff / (12 + length);
        boolean cut = fitting.size() > room;
        List<InetAddress> includedAddresses = cut ? fitting.subList(0, room) : fitting;
        ByteBuffer out = beginResponse(
                FLAG_AUTHORITATIVE | (cut ? FLAG_TRUNCATED : 0),
                includedAddresses.size(),
                includedAddresses.size() * (12 + length));
        for (InetAddress address : includedAddresses) {
            putRecord(out, type, address.getAddress());
        }
        return out.flip();
    }

    /// Builds the PTR response to a reverse query, with the given name.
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

    /// Builds an NXDOMAIN response to this query.
    ByteBuffer noSuchName() {
        return beginResponse(RCODE_NXDOMAIN, 0, 0).flip();
    }

    /// Builds a SERVFAIL response to this query.
    ByteBuffer failure() {
        return beginResponse(RCODE_SERVFAIL, 0, 0).flip();
    }

    /// Builds a NOTIMP response, for an unsupported opcode.
    ByteBuffer notImplemented() {
        return beginResponse(RCODE_NOTIMP, 0, 0).flip();
    }

    /// Allocates a response with room for the answer records, and writes the header and the question.
    private ByteBuffer beginResponse(int flags, int recordCount, int recordBytes) {
        ByteBuffer out = ByteBuffer.allocate(questionEnd + recordBytes);
        out.put(bytes, 0, questionEnd);
        int queryFlags = ByteBuffer.wrap(bytes).getShort(2) & (OPCODE_MASK | FLAG_RECURSION_DESIRED);
        out.putShort(2, (short) (FLAG_RESPONSE | FLAG_RECURSION_AVAILABLE | queryFlags | flags));
        return out.putShort(6, (short) recordCount).putInt(8, 0);
    }

    /// Appends a resource record for the queried name. The TTL is 0, because addresses may change at any time.
    private static void putRecord(ByteBuffer out, int type, byte[] data) {
        out.putShort((short) QUESTION_NAME_POINTER).putShort((short) type).putShort((short) 1);
        out.putInt(0).putShort((short) data.length).put(data);
    }
}
