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

/// The protocol for fetching a piece: TLS 1.3 with both nodes' certificates, and one piece for each connection. The
/// client sends a digest and an offset; the server answers with the number of bytes and the bytes, or with the reason
/// for a refusal.
final class SharingProtocol {
    /// Instead of a digest, this begins the request for a volume.
    static final String VOLUME_PREFIX = "volume ";

    private static final int STATUS_OK = 0;
    private static final int STATUS_REFUSED = 1;
    private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

    private SharingProtocol() {}

    /// Makes the handshake with any node of this swarm.
    static MutualTls.Connection handshake(Socket plain, MutualTls.Side side, Identity identity) throws IOException {
        Credentials credentials = identity.credentials();
        return new MutualTls(
                        side, new TlsContexts.CertifiedKey(credentials.chain(), credentials.key()), identity.trustAnyNode())
                .open(plain);
    }

    static NodeName peer(MutualTls.Connection connection) throws IOException {
        return NodeName.of(connection.peer()).orElseThrow(() -> new IOException("the peer names no node"));
    }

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

    /// Sends a push to the registry's node, which has accepted the question for it.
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

    /// @return number of bytes that follow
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
