package io.panal.kernel.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the host's OpenSSL against the JDK's server.
@Timeout(120)
class OpenSslClientTest {
    private final CertifiedKey ca = Certificates.createCa("swarm");
    private final CertifiedKey serverKey = Certificates.server(List.of("node"), ca, Certificates.NO_EXPIRY);
    private final CertifiedKey clientKey = Certificates.client("client", Certificates.NO_EXPIRY);
    private final OpenSslClient client;
    private final Socket clientEnd;
    private final Socket serverEnd;

    OpenSslClientTest(@TempDir Path files) throws IOException {
        client = new OpenSslClient(
                Files.writeString(files.resolve("ca.pem"), Pem.text(ca.chain())),
                Files.writeString(files.resolve("cert.pem"), Pem.text(clientKey.chain())),
                Files.writeString(files.resolve("key.pem"), Pem.text(clientKey.key())));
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
    void bytesCrossBothWaysAtOnceAndTheOutputEndsAlone() throws Exception {
        Future<MutualTls.Connection> accepted = accept(serverKey);
        OpenSslConnection connection = client.connect(clientEnd, "node").orElseThrow();
        Socket server = accepted.get().socket();
        byte[] bytes = new byte[20_000_001];
        new SplittableRandom(1).nextBytes(bytes);
        start(() -> {
            server.getInputStream().transferTo(server.getOutputStream());
            server.shutdownOutput();
            return server;
        });
        start(() -> {
            connection.output().write(bytes);
            connection.shutdownOutput();
            return connection;
        });

        assertThat(connection.input().readAllBytes()).isEqualTo(bytes);
        assertThat(accepted.get().peer()).isEqualTo(clientKey.chain().getFirst());
    }

    @ParameterizedTest(name = "a certificate for {0} at {1}: {2}")
    @CsvSource(textBlock = """
            node,         NODE,         true
            node,         other,        false
            node,         '',           false
            a.shop.test,  .shop.test,   false
            *.shop.test,  a.shop.test,  true
            *.shop.test,  a.b.shop.test, false
            a*.shop.test, ab.shop.test, false
            192.0.2.1,    192.0.2.1,    true
            192.0.2.1,    192.0.2.2,    false
            2001:db8::1,  2001:db8::1,  true
            node,         192.0.2.1,    false
            """)
    void theServerMustHaveTheHostsName(String certified, String host, boolean isAccepted) throws IOException {
        accept(Certificates.server(List.of(certified), ca, Certificates.NO_EXPIRY));

        assertThat(client.connect(clientEnd, host).isPresent()).isEqualTo(isAccepted);
    }

    @Test
    void aServerOfAnotherCaWithTheSameNameIsRefused() throws IOException {
        accept(Certificates.server(List.of("node"), Certificates.createCa("swarm"), Certificates.NO_EXPIRY));

        assertThat(client.connect(clientEnd, "node")).isEmpty();
    }

    @Test
    void anExpiredServerIsRefused() throws IOException {
        accept(Certificates.server(List.of("node"), ca, Instant.now().minusSeconds(10)));

        assertThat(client.connect(clientEnd, "node")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca.pem", "cert.pem", "key.pem"})
    void aDamagedFileIsRefused(String name) throws IOException {
        Files.writeString(client.ca().resolveSibling(name), "no PEM");
        accept(serverKey);

        assertThat(client.connect(clientEnd, "node")).isEqualTo(Optional.empty());
    }

    @Test
    void aClientWithoutItsKeyIsToldSo() throws IOException {
        Files.delete(client.key());
        accept(serverKey);

        assertThatThrownBy(client.connect(clientEnd, "node").orElseThrow().input()::read)
                .hasMessageContaining("127.0.0.1 requires a client certificate");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefusedWithBothFiles() throws IOException {
        Files.writeString(client.key(), Pem.text(serverKey.key()));

        assertThat(client.connect(clientEnd, "node")).isEmpty();
        assertThatThrownBy(() -> TlsContexts.checkedKeys(client.certificate(), client.key()))
                .hasMessageContainingAll("key.pem does not match", "cert.pem");
    }

    @Test
    void aForgedRecordFailsTheRead() throws Exception {
        OpenSslConnection connection = connect();
        byte[] record = new byte[5 + 32];
        System.arraycopy(new byte[] {23, 3, 3, 0, 32}, 0, record, 0, 5);
        serverEnd.getOutputStream().write(record);

        assertThatThrownBy(connection.input()::read).isInstanceOf(SSLException.class);
    }

    @Test
    void aCutInARecordIsNoEnd() throws Exception {
        OpenSslConnection connection = connect();
        serverEnd.getOutputStream().write(new byte[] {23, 3, 3, 0, 32, 1, 2});
        serverEnd.shutdownOutput();

        assertThatThrownBy(connection.input()::read).hasMessage("unexpected EOF");
    }

    @Test
    void aTimeoutLosesNothingAndClosingEndsOtherThreads() throws Exception {
        Future<MutualTls.Connection> accepted = accept(serverKey);
        OpenSslConnection connection = client.connect(clientEnd, "node").orElseThrow();
        clientEnd.setSoTimeout(1);
        assertThatThrownBy(connection.input()::read).isInstanceOf(SocketTimeoutException.class);
        clientEnd.setSoTimeout(0);
        accepted.get().socket().getOutputStream().write(7);
        assertThat(connection.input().read()).isEqualTo(7);
        Future<?> reader = start(connection.input()::read);
        Future<?> writer = start(() -> {
            connection.output().write(new byte[100 << 20]);
            return connection;
        });
        assertThat(accepted.get().socket().getInputStream().read()).isZero();

        connection.close();

        assertThatThrownBy(reader::get).hasCauseInstanceOf(SocketException.class);
        assertThatThrownBy(writer::get).hasCauseInstanceOf(SocketException.class);
    }

    private OpenSslConnection connect() throws Exception {
        Future<MutualTls.Connection> accepted = accept(serverKey);
        OpenSslConnection connection = client.connect(clientEnd, "node").orElseThrow();
        accepted.get();
        return connection;
    }

    private Future<MutualTls.Connection> accept(CertifiedKey identity) {
        var tls = new MutualTls(MutualTls.Side.SERVER, identity, TlsContexts.trusting(clientKey.chain()));
        return start(() -> tls.open(serverEnd));
    }

    private static <T> Future<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }
}
