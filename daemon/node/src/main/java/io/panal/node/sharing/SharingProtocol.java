package io.panal.node.sharing;

import io.panal.api.reason.PullText;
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

/// Implements the wire protocol for fetching an image blob from another node: mutual TLS 1.3, with a connection
/// per blob.
///
/// The client sends a digest and an offset. The server responds with the length and the bytes, or with the reason
/// for a rejection.
final class SharingProtocol {
    /// The prefix that marks a request for a volume, in place of a digest.
    static final String VOLUME_PREFIX = "volume ";

    /// The first response byte for an accepted download, followed by the length.
    private static final int STATUS_OK = 0;
    /// The first response byte for a rejected download, followed by the reason.
    private static final int STATUS_REFUSED = 1;
    /// The longest wait for a push token from the registry's node.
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

    /// Returns the remote node's identity from the TLS certificate.
    static NodeName peer(MutualTls.Connection connection) throws IOException {
        return NodeName.of(connection.peer()).orElseThrow(() -> new IOException("the peer names no node"));
    }

    /// A node's request to download an image blob.
    ///
    /// @param piece the blob's digest, or the name of another purpose such as a volume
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

    /// Requests a bearer token for pushing an image to the swarm's built-in registry.
    ///
    /// @param keeper a connection that the registry's node has already accepted for this purpose
    static String requestPushToken(Socket keeper, OwnRegistry.Push push) throws IOException {
        keeper.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
        DataOutputStream out = new DataOutputStream(keeper.getOutputStream());
        out.writeUTF(push.path());
        out.writeUTF(push.tag());
        out.writeUTF(String.join(" ", push.manifests()));
        return new DataInputStream(keeper.getInputStream()).readUTF();
    }

    /// Reads the repository, tag and manifest digests of an intended image push.
    static OwnRegistry.Push readPush(DataInputStream in) throws IOException {
        return new OwnRegistry.Push(
                in.readUTF(), in.readUTF(), List.of(in.readUTF().split(" ", -1)));
    }

    /// Writes the success header of a response, with the number of bytes that follow.
    static void writeLength(DataOutputStream out, long bytes) throws IOException {
        out.writeByte(STATUS_OK);
        out.writeLong(bytes);
    }

    /// Sends a rejection with the reason to the requesting node.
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
            throw new EOFException(PullText.PEER_IS_SILENT.format());
        }
        if (response != STATUS_OK) {
            // The reason goes to the log, and the other node may be compromised.
            throw new SharedImages.RefusedException(
                    "%.500s".formatted(in.readUTF()).replaceAll("\\p{Cc}", "?"));
        }
        return in.readLong();
    }
}
