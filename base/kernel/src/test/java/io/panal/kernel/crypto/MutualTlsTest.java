package io.panal.kernel.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.crypto.MutualTls.Connection;
import io.panal.kernel.crypto.MutualTls.Side;
import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests mutual TLS over a loopback connection.
@Timeout(120)
class MutualTlsTest {
    private final CertifiedKey ca = Certificates.createCa("swarm");
    private final CertifiedKey serverKey = Certificates.server(List.of("node"), ca, Certificates.NO_EXPIRY);
    private final CertifiedKey clientKey = Certificates.client("client", Certificates.NO_EXPIRY);
    private final Socket clientEnd;
    private final Socket serverEnd;

    MutualTlsTest() throws IOException {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            clientEnd = new Socket(listener.getInetAddress(), listener.getLocalPort());
            serverEnd = listener.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        clientEnd.close();
        serverEnd.close();
    }

    @Test
    void bytesCrossBothWaysAtOnce() throws Exception {
        var withRoot = new CertifiedKey(
                List.of(serverKey.chain().getFirst(), ca.chain().getFirst()), serverKey.key());
        Future<Connection> accepted = accept(withRoot);
        Connection client = connect(clientKey).get();
        Connection server = accepted.get();
        byte[] bytes = new byte[3_000_001];
        new SplittableRandom(1).nextBytes(bytes);

        var _ = start(() -> {
            try (Socket echo = server.socket()) {
                return echo.getInputStream().transferTo(echo.getOutputStream());
            }
        });
        Future<byte[]> echoed = start(() -> client.socket().getInputStream().readAllBytes());
        client.socket().getOutputStream().write(bytes);
        client.socket().shutdownOutput();

        assertThat(echoed.get()).isEqualTo(bytes);

        assertThat(client.peer()).isEqualTo(serverKey.chain().getFirst());
        assertThat(server.peer()).isEqualTo(clientKey.chain().getFirst());
    }

    @ParameterizedTest
    @CsvSource({"a stranger's certificate", "a stranger's key"})
    void aServerRejectsAnUntrustedCertificateOrAWrongKey(String fault) throws IOException {
        CertifiedKey untrustedKey = Certificates.client("client", Certificates.NO_EXPIRY);
        var _ = connect(fault.endsWith("key") ? new CertifiedKey(clientKey.chain(), untrustedKey.key()) : untrustedKey);

        assertThatThrownBy(accept(serverKey)::get).hasCauseInstanceOf(SSLException.class);
        assertThat(serverEnd.isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.3, false, Empty client certificate chain", "TLSv1.2, true, protocol_version"})
    void aServerNeedsTls13AndACertificate(String version, boolean hasKey, String reason) throws IOException {
        var client = (SSLSocket) TlsContexts.of(
                        hasKey ? Optional.of(TlsContexts.keys(List.of(clientKey))) : Optional.empty(),
                        TlsContexts.trustingAnyone())
                .getSocketFactory()
                .createSocket(clientEnd, "node", 0, true);
        client.setEnabledProtocols(new String[] {version});
        var _ = start(() -> client.getInputStream().read());

        assertThatThrownBy(accept(serverKey)::get).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"another authority", "an expired certificate", "a stranger's key"})
    void aClientRejectsAnInvalidServerCertificateOrKey(String fault) throws IOException {
        CertifiedKey serverIdentity = switch (fault) {
            case "another authority" ->
                Certificates.server(List.of("node"), Certificates.createCa("swarm"), Certificates.NO_EXPIRY);
            case "an expired certificate" ->
                Certificates.server(List.of("node"), ca, Instant.parse("2025-02-01T00:00:00Z"));
            default -> new CertifiedKey(serverKey.chain(), clientKey.key());
        };
        var _ = accept(serverIdentity);

        assertThatThrownBy(connect(clientKey)::get).hasCauseInstanceOf(SSLException.class);
        assertThat(clientEnd.isClosed()).isTrue();
    }

    @Test
    void aTamperedRecordIsAnError() throws Exception {
        Future<Connection> accepted = accept(serverKey);
        Socket client = connect(clientKey).get().socket();
        Socket server = accepted.get().socket();
        client.getOutputStream().write(new byte[10]);
        byte[] record =
                serverEnd.getInputStream().readNBytes(serverEnd.getInputStream().available());

        record[7] ^= 1;
        clientEnd.getOutputStream().write(record);

        assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SSLException.class);
    }

    @Test
    void aTimeoutEndsAReadAndClosingEndsAWriteThatNobodyReads() throws Exception {
        Future<Connection> accepted = accept(serverKey);
        Socket client = connect(clientKey).get().socket();
        client.setSoTimeout(1);
        assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        Future<?> writer = start(() -> {
            client.getOutputStream().write(new byte[100 << 20]);
            return client;
        });
        assertThat(accepted.get().socket().getInputStream().read()).isZero();

        client.close();

        assertThatThrownBy(writer::get).hasCauseInstanceOf(IOException.class);
        assertThatThrownBy(client.getInputStream()::read).hasMessage("Socket closed");
    }

    private Future<Connection> accept(CertifiedKey identity) {
        var tls = new MutualTls(Side.SERVER, identity, TlsContexts.trusting(clientKey.chain()));
        return start(() -> tls.open(serverEnd));
    }

    private Future<Connection> connect(CertifiedKey identity) {
        var tls = new MutualTls(Side.CLIENT, identity, TlsContexts.trusting(ca.chain()));
        return start(() -> tls.open(clientEnd));
    }

    private static <T> Future<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }
}
