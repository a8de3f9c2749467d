package io.panal.consensus.link;

import java.io.IOException;
import java.util.Arrays;

/// A frame from the manager on a session: a message, or an instruction of the link itself.
sealed interface Frame {
    /// The manager has accepted the session; messages follow.
    record Welcome() implements Frame {}

    /// Connect to this manager, or to any if the address is empty.
    record GoTo(String address, String reason) implements Frame {}

    /// Open a stream with this number. The request is the manager's first message.
    record Open(String stream, String kind) implements Frame {}

    /// The manager has given up this stream. The stream's own end waits behind the messages that the node has not
    /// read, and gRPC lets only a client cancel a call.
    record Cancel(String stream) implements Frame {}

    /// A message for the node.
    final class Message implements Frame {
        private final byte[] content;

        Message(byte[] content) {
            this.content = content;
        }

        byte[] content() {
            return content;
        }
    }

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
