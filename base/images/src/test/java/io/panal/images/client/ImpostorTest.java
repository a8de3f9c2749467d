package io.panal.images.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.images.reference.Reference;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the registry client sends no request to a man in the middle that impersonates a public registry.
class ImpostorTest {
    private static final char[] PASSWORD = "password".toCharArray();

    @Test
    void aRegistryWithAForgedCertificateGetsNoRequest(@TempDir Path folder) throws Exception {
        // On all addresses: Java connects to 0.0.0.0 at the address of the host's name, which is 127.0.1.1 on Debian.
        HttpsServer impostor = HttpsServer.create(new InetSocketAddress(0), 0);
        impostor.setHttpsConfigurator(new HttpsConfigurator(selfSigned(folder.resolve("key.p12"))));
        var requests = new AtomicInteger();
        impostor.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(404, -1);
        });
        impostor.start();
        try {
            // Java maps this address to the local host, and the client does not treat the address as private.
            assertThatIOException()
                    .isThrownBy(() -> resolveTag("0.0.0.0", impostor))
                    .withMessageContaining("certificate");
            assertThat(requests).hasValue(0);

            resolveTag("127.0.0.1", impostor);
            assertThat(requests).as("a private address needs no certificate").hasPositiveValue();
        } finally {
            impostor.stop(0);
        }
    }

    private static void resolveTag(String host, HttpServer server) throws Exception {
        try (RegistryClient client = new RegistryClient("panal-test")) {
            Reference name = Reference.parse(host + ":" + server.getAddress().getPort() + "/web");
            var _ = client.repository(name, RegistryCredentials.anonymous(), Access.PULL)
                    .resolve("latest");
        }
    }

    private static SSLContext selfSigned(Path file) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String line =
                "\"$0\" -genkeypair -keyalg EC -dname CN=x -ext san=ip:0.0.0.0 -storepass password -keystore \"$1\"";
        assertThat(new ProcessBuilder("sh", "-c", line, keytool, file.toString())
                        .start()
                        .waitFor())
                .isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(file.toFile(), PASSWORD), PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
