package io.panal.node.invitation;

import io.panal.api.Hashes;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.http.ClientLimits;
import io.panal.http.Handler;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.system.SocketFailure;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/// An HTTPS server for invited hosts, which authenticate the server by public key pinning. The key is new, and
/// exists only in memory.
final class PinnedListener implements Closeable {
    /// The lifetime of the server's temporary TLS certificate.
    private static final Duration VALIDITY = Duration.ofDays(30);

    /// The HTTPS server for hosts that are invited to join the swarm.
    private final HttpServer server;
    private final InetSocketAddress address;
    /// The hash of the server's public key, for curl's `--pinnedpubkey`.
    private final String pin;

    private PinnedListener(HttpServer server, InetSocketAddress address, String pin) {
        this.server = server;
        this.address = address;
        this.pin = pin;
    }

    /// Generates a key, and starts listening on a port.
    ///
    /// @param advertised the address at which other hosts reach this host; may belong to a gateway
    /// @throws HttpRefusal if the port is in use
    static PinnedListener open(InetAddress advertised, int port, Handler handler) throws IOException {
        KeyPair key = SigningRequest.newKey();
        // Clients verify only the key, so the issuing CA is discarded.
        X509Certificate certificate = CertificateAuthority.create(Instant.now())
                .issue(
                        new SigningRequest(key.getPublic()),
                        new NodeName("invitation", NodeRole.MANAGER, "invitation"),
                        Instant.now(),
                        VALIDITY);
        boolean isOwn = NetworkInterface.getByInetAddress(advertised) != null;
        HttpServer server = new HttpServer(handler, ClientLimits.standard(), Map.of());
        try {
            InetSocketAddress listening = server.listenTls(
                    isOwn ? new InetSocketAddress(advertised, port) : new InetSocketAddress(port),
                    key.getPrivate(),
                    certificate);
            return new PinnedListener(server, listening, pin(certificate));
        } catch (IOException failed) {
            server.close();
            throw SocketFailure.of(failed) == SocketFailure.ADDRESS_IN_USE
                    ? new HttpRefusal(
                            409,
                            "port %d is in use by %s: choose another one with --port"
                                    .formatted(port, PortOwners.HERE.describeOwner("tcp", port)))
                    : failed;
        }
    }

    int port() {
        return address.getPort();
    }

    /// Returns the hash of the server's public key, for the option `--pinnedpubkey` of curl and wget.
    String pin() {
        return pin;
    }

    /// Hashes a certificate's public key in the format of curl's `--pinnedpubkey`.
    private static String pin(X509Certificate certificate) {
        byte[] digest = Hashes.sha256().digest(certificate.getPublicKey().getEncoded());
        return "sha256//" + Base64.getEncoder().encodeToString(digest);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
