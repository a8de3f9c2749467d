package io.panal.consensus.link;

import java.io.IOException;
import java.util.Arrays;

/// A frame that a manager sends on a node's session: an application message, or a control frame of the link.
sealed interface Frame {
    /// Confirms that the manager has accepted the session; messages follow.
    record Welcome() implements Frame {}

    /// Redirects the node to the manager at the address, or to any manager if the address is empty.
    record GoTo(String address, String reason) implements Frame {}

    /// Requests that the node open a stream with the given ID. The manager then sends the request as the stream's
    /// first message.
    record Open(String stream, String kind) implements Frame {}

    /// Notifies the node that the manager has cancelled a stream.
    ///
    /// The stream's own end marker would queue behind unread messages, and gRPC lets only a client cancel a call.
    record Cancel(String stream) implements Frame {}

    /// Wraps an application message for the node, as opaque bytes.
    final class Message implements Frame {
        /// The serialized application message for the node.
        private final byte[] content;

        Message(byte[] content) {
            this.content = content;
        }

        /// Returns the serialized application message, without the frame's type byte.
        byte[] content() {
            return content;
        }
    }

    /// Serializes the frame as a type byte followed by the fields.
    default byte[] encode() {
        return LinkProtocol.serialize(out -> {
            switch (this) {
                case Message message -> {
                    out.writeByte(0);
                    out.write(message.content());
                }
                case Welcome _ -> out.writeByte(1);
                case GoTo(String address, String reason) -> {
                    out.writeByte(2);
                    LinkProtocol.writeText(out, address);
                    LinkProtocol.writeText(out, reason);
                }
                case Open(String stream, String kind) -> {
                    out.writeByte(3);
                    LinkProtocol.writeText(out, stream);
                    LinkProtocol.writeText(out, kind);
                }
                case Cancel(String stream) -> {
                    out.writeByte(4);
                    LinkProtocol.writeText(out, stream);
                }
            }
        });
    }

    /// Parses a frame that [#encode] has serialized.
    ///
    /// @throws IOException if the frame is truncated or has an unknown type
    static Frame decode(byte[] encoded) throws IOException {
        var in = LinkProtocol.reader(encoded);
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 0 -> new Message(Arrays.copyOfRange(encoded, 1, encoded.length));
            case 1 -> new Welcome();
            case 2 -> new GoTo(LinkProtocol.readText(in), LinkProtocol.readText(in));
            case 3 -> new Open(LinkProtocol.readText(in), LinkProtocol.readText(in));
            case 4 -> new Cancel(LinkProtocol.readText(in));
            default -> throw new IOException("a frame of an unknown kind: " + kind);
        };
    }
}
