package io.panal.node.sharing;

import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.images.client.OwnRegistry;
import io.panal.kernel.crypto.MutualTls;
import io.panal.kernel.crypto.TlsContexts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/// Implements the wire protocol for fetching an image piece from another node: mutual TLS 1.3, with one piece for
/// each connection.
///
/// The client sends a digest and an offset. The server responds with the length and the bytes, or with the reason
/// for a rejection.
final class SharingProtocol {
    /// The prefix that marks a request for a volume, in place of a digest.
    static final String VOLUME_PREFIX = "volume ";

    private static final int STATUS_OK = 0;
    private static final int STATUS_REFUSED = 1;
    private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

    private SharingProtocol() {}

    /// Performs the mutual TLS handshake, and accepts any node of this swarm as the peer.
    static MutualTls.Connection handshake(Socket plain, MutualTls.Side side, Identity identity) throws IOException {
        Credentials credentials = identity.credentials();
        return new MutualTls(
                        side,
                        new TlsContexts.CertifiedKey(credentials.chain(), credentials.key()),
                        identity.trustAnyNode())
                .open(plain);
    }

    static NodeName peer(MutualTls.Connection connection) throws IOException {
        return NodeName.of(connection.peer()).orElseThrow(() -> new IOException("the peer names no node"));
    }

    /// A node's request to download a piece of an image.
    ///
    /// @param piece the piece's digest, or the name of another purpose such as a volume
    /// @param offset the offset of the first byte to send
    record Request(String piece, long offset) {
        static Request read(DataInputStream in) throws IOException {
            return new Request(in.readUTF(), in.readLong());
        }

        void write(DataOutputStream out) throws IOException {
            out.writeUTF(piece);
            out.writeLong(offset);
            out.flush();
        }
    }

    /// Describes an intended push to the registry's node, which has already accepted the connection for that
    /// purpose.
    ///
    /// @return the bearer token for the push
    static String requestPushToken(Socket keeper, OwnRegistry.Push push) throws IOException {
        keeper.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
        DataOutputStream out = new DataOutputStream(keeper.getOutputStream());
        out.writeUTF(push.path());
        out.writeUTF(push.tag());
        out.writeUTF(String.join(" ", push.manifests()));
        return new DataInputStream(keeper.getInputStream()).readUTF();
    }

    static OwnRegistry.Push readPush(DataInputStream in) throws IOException {
        return new OwnRegistry.Push(
                in.readUTF(), in.readUTF(), List.of(in.readUTF().split(" ", -1)));
    }

    static void writeLength(DataOutputStream out, long bytes) throws IOException {
        out.writeByte(STATUS_OK);
        out.writeLong(bytes);
    }

    static void refuse(DataOutputStream out, String reason) throws IOException {
        out.writeByte(STATUS_REFUSED);
        out.writeUTF(reason);
        out.flush();
    }

    /// Reads a response's header, and returns the number of bytes that follow.
    ///
    /// @throws IOException if the other node rejects the request or closes the connection
    static long readLength(DataInputStream in) throws IOException {
        int response = in.read();
        if (response < 0) {
            throw new EOFException(
                    "the other node gave no response: it is restarting, or refuses this node's certificate");
        }
        if (response != STATUS_OK) {
            // The reason goes to the log, and the other node may be compromised.
            throw new SharedImages.RefusedException(
                    "%.500s".formatted(in.readUTF()).replaceAll("\\p{Cc}", "?"));
        }
        return in.readLong();
    }
}
