package io.panal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the HTTP server's TLS listener: client certificates, plain HTTP on the TLS port, handshake timeouts
/// and upgrades.
@Timeout(60)
class TlsTest {
    private static final char[] NO_PASSWORD = new char[0];

    @TempDir
    Path folder;

    private CertificateWithKeys ca;
    private HttpServer server;
    private InetSocketAddress address;

    record CertificateWithKeys(X509Certificate certificate, KeyPair keys) {}

    @BeforeEach
    void start() throws Exception {
        ca = issueCertificate("authority", Optional.empty());
        CertificateWithKeys serverKey = issueCertificate("server", Optional.of(ca));
        var tls = new Tls(
                Optional.of(writePem("ca.pem", "CERTIFICATE", ca.certificate().getEncoded())),
                writePem("server.pem", "CERTIFICATE", serverKey.certificate().getEncoded()),
                writePem("key.pem", "PRIVATE KEY", serverKey.keys().getPrivate().getEncoded()));
        var router = new Router(Router::notFound)
                .on("GET", "/hello", call -> call.exchange().respond(200, "text/plain", "hello".getBytes(UTF_8)))
                .on("POST", "/attach", call -> {
                    try (Duplex duplex = call.exchange().upgrade("application/vnd.docker.raw-stream")) {
                        int count = duplex.input().readAllBytes().length;
                        duplex.output().write(("got " + count).getBytes(UTF_8));
                    }
                });
        server = new HttpServer(router, ClientLimits.standard(), Map.of());
        address = server.listenTls(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    static CertificateWithKeys issueCertificate(String name, Optional<CertificateWithKeys> issuer) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        KeyPair signing = issuer.map(CertificateWithKeys::keys).orElse(keys);
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(
                issuer.map(signer -> signer.certificate().getSubjectX500Principal())
                        .orElse(new X500Principal("CN=" + name)),
                BigInteger.valueOf(now.toEpochMilli()),
                Date.from(now.minus(Duration.ofHours(1))),
                Date.from(now.plus(Duration.ofHours(1))),
                new X500Principal("CN=" + name),
                keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(issuer.isEmpty()));
        var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(signing.getPrivate());
        return new CertificateWithKeys(new JcaX509CertificateConverter().getCertificate(builder.build(signer)), keys);
    }

    private Path writePem(String file, String kind, byte[] bytes) throws IOException {
        var text = new StringWriter();
        text.write("-----BEGIN " + kind + "-----\n");
        text.write(Base64.getMimeEncoder(64, "\n".getBytes(UTF_8)).encodeToString(bytes));
        text.write("\n-----END " + kind + "-----\n");
        return Files.writeString(folder.resolve(file), text.toString());
    }

    private SSLSocket connect(Optional<CertificateWithKeys> clientKey) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", ca.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        if (clientKey.isPresent()) {
            keys.setKeyEntry("own", clientKey.get().keys().getPrivate(), NO_PASSWORD, new X509Certificate[] {
                clientKey.get().certificate()
            });
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, NO_PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), trust.getTrustManagers(), null);
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address.getAddress(), address.getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    @Test
    void aClientWithACertificateOfTheCaIsServed() throws Exception {
        try (SSLSocket socket = connect(Optional.of(issueCertificate("client", Optional.of(ca))))) {
            socket.getOutputStream()
                    .write("GET /hello HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("hello");
        }
    }

    @Test
    void aClientWithoutATrustedCertificateIsRefused() throws Exception {
        CertificateWithKeys untrustedClient =
                issueCertificate("stranger", Optional.of(issueCertificate("other authority", Optional.empty())));
        for (Optional<CertificateWithKeys> clientKey :
                List.of(Optional.<CertificateWithKeys>empty(), Optional.of(untrustedClient))) {
            try (SSLSocket socket = connect(clientKey)) {
                assertThatThrownBy(() -> {
                            socket.getOutputStream().write("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
                            if (socket.getInputStream().read() < 0) {
                                throw new IOException("closed");
                            }
                        })
                        .isInstanceOf(IOException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /_ping", "HEAD /_ping", "POST /v1.41/swarm/init", "DELETE /v1.41/services/a"})
    void plainHttpGetsAResponseWithAHintToUseTls(String request) throws Exception {
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(20_000);
            // Sends the request in two parts, as on a slow network.
            socket.getOutputStream().write(request.substring(0, 3).getBytes(UTF_8));
            socket.getOutputStream().write((request.substring(3) + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .isEqualTo("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
        }
    }

    @Test
    void anUnfinishedHandshakeIsClosedAfterTheTimeLimit() throws Exception {
        List<Socket> stalledClients = new ArrayList<>();
        // Sends nothing; the first byte of a handshake; an incomplete record.
        for (byte[] partialHandshake : List.of(new byte[0], new byte[] {0x16}, new byte[] {0x16, 3, 1, 2, 0, 1})) {
            stalledClients.add(new Socket(address.getAddress(), address.getPort()));
            stalledClients.getLast().getOutputStream().write(partialHandshake);
        }
        for (Socket stalledClient : stalledClients) {
            try (stalledClient) {
                stalledClient.setSoTimeout(20_000);
                assertThat(stalledClient.getInputStream().readAllBytes()).isEmpty();
            }
        }
    }

    @Test
    void anUpgradedStreamSurvivesAHalfClose() throws Exception {
        try (SSLSocket socket = connect(Optional.of(issueCertificate("client", Optional.of(ca))))) {
            socket.getOutputStream()
                    .write("POST /attach HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"
                            .getBytes(UTF_8));
            InputStream in = socket.getInputStream();
            var head = new StringBuilder();
            while (!head.toString().endsWith("\r\n\r\n")) {
                head.append((char) in.read());
            }
            socket.getOutputStream().write(new byte[2_000_000]);
            socket.shutdownOutput();

            assertThat(head.toString()).startsWith("HTTP/1.1 101 UPGRADED");
            assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo("got 2000000");
        }
    }
}
