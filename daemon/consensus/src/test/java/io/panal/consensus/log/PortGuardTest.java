package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.PinnedTrust;
import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that an untrusted client, which has no certificate, cannot exhaust the connections or the CPU of the
/// managers' port.
@Timeout(120)
class PortGuardTest {
    private static final int FLOOD_CONNECTIONS = 2 * PortClients.UNTRUSTED_CONNECTIONS_MAX;
    private static final int RESPONSE_MILLIS = 20_000;

    @TempDir
    private Path directory;

    private Cluster cluster;
    private MemberUnderTest first;
    private final List<Socket> sockets = new ArrayList<>();

    @BeforeEach
    void bootstrap() throws IOException {
        cluster = new Cluster(directory);
        first = cluster.bootstrap("a");
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        cluster.close();
    }

    /// Opens a TCP connection to the manager from the source address `from`, because untrusted clients have other
    /// addresses than the members.
    private Socket connectFrom(String from) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.ofLiteral(from), 0));
        socket.setSoTimeout(RESPONSE_MILLIS);
        socket.connect(new InetSocketAddress("127.0.0.1", first.port));
        return socket;
    }

    private SSLSocket openTlsSocket(String keyExchangeGroup) throws Exception {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, new TrustManager[] {PinnedTrust.trustAnyServer()}, null);
        var socket = (SSLSocket)
                context.getSocketFactory().createSocket(connectFrom("127.0.0.2"), "swarm-manager", first.port, true);
        sockets.add(socket);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        parameters.setNamedGroups(new String[] {keyExchangeGroup});
        socket.setSSLParameters(parameters);
        return socket;
    }

    /// Returns whether the server closes an idle connection before the socket's read timeout.
    private static boolean isClosedByServer(Socket socket) {
        try {
            int nextByte = socket.getInputStream().read();
            while (nextByte >= 0) {
                nextByte = socket.getInputStream().read();
            }
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    @Test
    void idleConnectionsDoNotBlockMembersAndAreClosedWithinSeconds() throws Exception {
        for (int i = 0; i < FLOOD_CONNECTIONS; i++) {
            connectFrom("127.0.0." + (2 + i % 8));
        }

        openTlsSocket("x25519").startHandshake();

        cluster.join("b");
        cluster.write("x");

        assertThat(sockets).allMatch(PortGuardTest::isClosedByServer);
    }

    @Test
    void onlyFastKeyExchangesAreAccepted() throws Exception {
        openTlsSocket("secp384r1").startHandshake();
        SSLSocket slow = openTlsSocket("secp521r1");
        assertThatThrownBy(slow::startHandshake).isInstanceOf(SSLException.class);
    }
}
