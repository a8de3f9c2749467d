package io.panal.consensus.link;

import io.panal.consensus.log.MemberSet;
import io.panal.core.agent.Assignments;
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

/// Defines the gRPC method names, limits and framing of the protocol between nodes. The module `core` defines the
/// content of messages.
final class LinkProtocol {
    /// The name of the gRPC service that managers offer to other nodes.
    static final String SERVICE = "panal.Link";
    /// The gRPC service that a joining dockerd calls first (swarmkit, `api/ca.proto`).
    static final String SWARMKIT_CA_SERVICE = "docker.swarmkit.v1.CA";
    /// The gRPC method that returns the trusted root certificates as PEM. Needs no client certificate.
    static final String ROOTS = "Roots";
    /// The gRPC method that takes a join token and a CSR, and returns an [AdmissionResponse]. Needs no client
    /// certificate.
    static final String ENROLL = "Enroll";
    /// The gRPC method by which a manager passes a joining node's address and [#ENROLL] request to the leader.
    static final String RELAY = "Relay";
    /// The gRPC method by which any node renews its certificate.
    static final String RENEW = "Renew";
    /// The gRPC method by which any node opens its bidirectional session with a manager.
    static final String SESSION = "Session";
    /// The name of the gRPC method for streams between a manager and a node. The manager requests a stream over
    /// the node's session, and the node then calls this method.
    static final String STREAM = "Stream";
    /// The gRPC method by which a manager forwards a request to the leader.
    static final String FORWARD = "Forward";
    /// The gRPC method by which a new manager fetches the information needed to join the Raft log.
    static final String INTRODUCE = "Introduce";
    /// The gRPC method that adds the calling manager to the members of the Raft log.
    static final String JOIN = "Join";
    /// The gRPC method by which a manager sends its current address to another manager.
    static final String ANNOUNCE = "Announce";

    static final int MESSAGE_BYTES_MAX = Assignments.MESSAGE_BYTES_MAX;
    /// The idle time after which gRPC pings the peer.
    static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);
    /// The wait for a ping's acknowledgement, after which gRPC closes the connection.
    static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(5);

    /// The frame that half-closes the manager's side of a stream.
    static final byte[] END_FRAME = {1};

    private LinkProtocol() {}

    /// Wraps a manager's message in a stream frame, by prepending a zero byte.
    static byte[] dataFrame(byte[] content) {
        var frame = new byte[content.length + 1];
        System.arraycopy(content, 0, frame, 1, content.length);
        return frame;
    }

    /// Returns whether the frame marks the end of the manager's side of a stream.
    static boolean isEnd(byte[] frame) {
        return frame.length == 1 && frame[0] == END_FRAME[0];
    }

    /// Returns a frame's payload, without the leading type byte.
    static byte[] frameContent(byte[] frame) {
        return Arrays.copyOfRange(frame, 1, frame.length);
    }

    /// A callback that serializes a message's fields to an in-memory stream, where writing cannot fail.
    interface FieldWriter {
        /// Writes the message's fields to the stream.
        void writeTo(DataOutputStream out) throws IOException;
    }

    /// Runs `writer` on an in-memory stream, and returns the written bytes.
    static byte[] serialize(FieldWriter writer) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            writer.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    /// Returns a stream for parsing the fields of a serialized message.
    static DataInputStream reader(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    /// Writes a string as UTF-8, after a four-byte length.
    static void writeText(DataOutputStream out, String text) throws IOException {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Reads a UTF-8 string with a four-byte length prefix.
    static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }

    /// Writes a byte array after a four-byte length.
    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /// Reads a byte array with a four-byte length prefix. Rejects a length beyond the message's end.
    static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException("a field of the impossible length " + length);
        }
        return in.readNBytes(length);
    }

    /// Writes the Raft members' IDs with the configuration's log index; a zero count if the members are unknown.
    static void writeMembership(DataOutputStream out, Optional<MemberSet> known) throws IOException {
        out.writeInt(known.map(MemberSet::members).map(List::size).orElse(0));
        if (known.isPresent()) {
            out.writeLong(known.get().index());
            for (String member : known.get().members()) {
                writeText(out, member);
            }
        }
    }

    /// Parses the list of Raft members that [#writeMembership] has written.
    ///
    /// @return empty if the sender has no member list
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
