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

/// Nodes of 0.2.0, and those without OpenSSL, have the JDK's TLS at their end.
@Timeout(120)
class MutualTlsTest {
    private final CertifiedKey authority = Certificates.authority("swarm");
    private final CertifiedKey serverKey = Certificates.server(List.of("node"), authority, Certificates.NEVER);
    private final CertifiedKey clientKey = Certificates.client("client", Certificates.NEVER);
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

    @ParameterizedTest(name = "the JDK as client: {0}, as server: {1}")
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void bytesCrossBothWaysAtOnceThroughChangesOfTheKey(boolean isClientJdk, boolean isServerJdk) throws Exception {
        var withRoot = new CertifiedKey(
                List.of(serverKey.chain().getFirst(), authority.chain().getFirst()), serverKey.key());
        Future<Connection> accepted = accept(withRoot, isServerJdk);
        Connection client = connect(clientKey, isClientJdk).get();
        Connection server = accepted.get();
        byte[] bytes = new byte[3_000_001];
        new SplittableRandom(1).nextBytes(bytes);

        var _ = start(() -> {
            try (Socket echo = server.socket()) {
                return echo.getInputStream().transferTo(echo.getOutputStream());
            }
        });
        Future<byte[]> echoed = start(() -> client.socket().getInputStream().readAllBytes());
        int singles = 2 * SslState.WRITES_PER_KEY;
        for (int i = 0; i < singles; i++) {
            client.socket().getOutputStream().write(bytes[i]);
        }
        client.socket().getOutputStream().write(bytes, singles, bytes.length - singles);
        client.socket().shutdownOutput();

        assertThat(echoed.get()).isEqualTo(bytes);
        assertThat(client.socket()).isInstanceOf(isClientJdk ? SSLSocket.class : OpenSslSocket.class);
        assertThat(client.peer()).isEqualTo(serverKey.chain().getFirst());
        assertThat(server.peer()).isEqualTo(clientKey.chain().getFirst());
    }

    @ParameterizedTest
    @CsvSource({"a stranger's certificate", "a stranger's key"})
    void aServerRefuses(String fault) throws IOException {
        CertifiedKey stranger = Certificates.client("client", Certificates.NEVER);
        var _ = connect(fault.endsWith("key") ? new CertifiedKey(clientKey.chain(), stranger.key()) : stranger, true);

        assertThatThrownBy(accept(serverKey, false)::get).hasCauseInstanceOf(SSLException.class);
        assertThat(serverEnd.isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.3, false, did not return a certificate", "TLSv1.2, true, unsupported protocol"})
    void aServerNeedsTls13AndACertificate(String version, boolean hasKey, String reason) throws IOException {
        var client = (SSLSocket) TlsContexts.of(
                        hasKey ? Optional.of(TlsContexts.keys(List.of(clientKey))) : Optional.empty(),
                        TlsContexts.trustingAnyone())
                .getSocketFactory()
                .createSocket(clientEnd, "node", 0, true);
        client.setEnabledProtocols(new String[] {version});
        var _ = start(() -> client.getInputStream().read());

        assertThatThrownBy(accept(serverKey, false)::get).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"another authority", "an expired certificate", "a stranger's key"})
    void aClientRefuses(String fault) throws IOException {
        CertifiedKey shown = switch (fault) {
            case "another authority" ->
                Certificates.server(List.of("node"), Certificates.authority("swarm"), Certificates.NEVER);
            case "an expired certificate" ->
                Certificates.server(List.of("node"), authority, Instant.parse("2025-02-01T00:00:00Z"));
            default -> new CertifiedKey(serverKey.chain(), clientKey.key());
        };
        var _ = accept(shown, true);

        assertThatThrownBy(connect(clientKey, false)::get).hasCauseInstanceOf(SSLException.class);
        assertThat(clientEnd.isClosed()).isTrue();
    }

    @Test
    void aChangedRecordIsAnError() throws Exception {
        Future<Connection> accepted = accept(serverKey, false);
        Socket client = connect(clientKey, false).get().socket();
        Socket server = accepted.get().socket();
        client.getOutputStream().write(new byte[10]);
        byte[] record = serverEnd.getInputStream().readNBytes(5 + 10 + 1 + 16);

        record[7] ^= 1;
        clientEnd.getOutputStream().write(record);

        assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SSLException.class);
    }

    @Test
    void aTimeoutEndsAReadAndClosingEndsAWriteThatNobodyReads() throws Exception {
        Future<Connection> accepted = accept(serverKey, false);
        Socket client = connect(clientKey, false).get().socket();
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

    private Future<Connection> accept(CertifiedKey identity, boolean isJdk) {
        var tls = new MutualTls(Side.SERVER, identity, TlsContexts.trusting(clientKey.chain()));
        return start(() -> isJdk ? tls.openWithJdk(serverEnd) : tls.open(serverEnd));
    }

    private Future<Connection> connect(CertifiedKey identity, boolean isJdk) {
        var tls = new MutualTls(Side.CLIENT, identity, TlsContexts.trusting(authority.chain()));
        return start(() -> isJdk ? tls.openWithJdk(clientEnd) : tls.open(clientEnd));
    }

    private static <T> Future<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }
}
