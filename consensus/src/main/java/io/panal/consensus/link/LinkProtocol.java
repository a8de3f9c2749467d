package io.panal.consensus.link;

import io.panal.consensus.log.MemberSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Names, limits and frames of the protocol between nodes. Core defines the contents of messages.
final class LinkProtocol {
    static final String SERVICE = "panal.Link";
    /// What a joining dockerd asks for first (swarmkit, `api/ca.proto`).
    static final String SWARMKIT_CA_SERVICE = "docker.swarmkit.v1.CA";
    /// For callers without a certificate: returns the trusted roots as text.
    static final String ROOTS = "Roots";
    /// For callers without a certificate: token and certificate request, answered by an [AdmissionResponse].
    static final String ENROLL = "Enroll";
    /// For managers: a joining node's address, and its request to [#ENROLL].
    static final String RELAY = "Relay";
    /// For any node: its next certificate.
    static final String RENEW = "Renew";
    /// For any node: its session, in both directions.
    static final String SESSION = "Session";
    /// For any node: a stream that a manager has requested over the session.
    static final String STREAM = "Stream";
    /// For managers: a request for the leader.
    static final String FORWARD = "Forward";
    /// For managers: what a node must know before it joins the log.
    static final String INTRODUCE = "Introduce";
    /// For managers: adds the caller to the log's members.
    static final String JOIN = "Join";
    /// For managers: the caller's present address.
    static final String ANNOUNCE = "Announce";

    static final int MESSAGE_BYTES_MAX = 64 << 20;
    static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);
    static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(5);

    /// Ends the manager's side of a stream.
    static final byte[] END_FRAME = {1};

    private LinkProtocol() {}

    /// Frames a message from the manager's side of a stream.
    static byte[] dataFrame(byte[] content) {
        var frame = new byte[content.length + 1];
        System.arraycopy(content, 0, frame, 1, content.length);
        return frame;
    }

    static boolean isEnd(byte[] frame) {
        return frame.length == 1 && frame[0] == END_FRAME[0];
    }

    static byte[] frameContent(byte[] frame) {
        return Arrays.copyOfRange(frame, 1, frame.length);
    }

    /// Writes a record to memory, which cannot fail.
    interface FieldWriter {
        void writeTo(DataOutputStream out) throws IOException;
    }

    static byte[] serialize(FieldWriter writer) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            writer.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    static DataInputStream reader(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    static void writeText(DataOutputStream out, String text) throws IOException {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }

    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException("a field of the impossible length " + length);
        }
        return in.readNBytes(length);
    }

    static void writeMembership(DataOutputStream out, Optional<MemberSet> known) throws IOException {
        out.writeInt(known.map(MemberSet::members).map(List::size).orElse(0));
        if (known.isPresent()) {
            out.writeLong(known.get().index());
            for (String member : known.get().members()) {
                writeText(out, member);
            }
        }
    }

    /// @return empty if the sender does not know the members
    static Optional<MemberSet> readMembership(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count == 0) {
            return Optional.empty();
        }
        long index = in.readLong();
        var members = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            members.add(readText(in));
        }
        return Optional.of(new MemberSet(index, members));
    }
}
