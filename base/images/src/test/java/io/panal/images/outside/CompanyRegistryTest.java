package io.panal.images.outside;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.testing.RequiresPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies access to a registry that has a private CA, requires client certificates, or is behind an HTTP proxy.
@RequiresPrograms("openssl")
class CompanyRegistryTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /// The bind address of the test servers: a free port on all addresses. Java connects to 0.0.0.0 at the address
    /// of the host's name, which is 127.0.1.1 on Debian.
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(0);

    private static final String PROXY_CREDENTIALS = "Basic YW5uOm1AcmtlciE=";

    @TempDir
    static Path certificateDirectory;

    @TempDir
    Path host;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> proxiedRequests = new CopyOnWriteArrayList<>();
    private final List<String> headersAtRegistry = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void createCertificates() throws Exception {
        String script = """
                new() { name=$1; shift; openssl req -x509 -days 2 -subj /CN=$name -key $name.key -out $name.cert "$@"; }
                for name in ca other server sec1; do openssl ecparam -genkey -name prime256v1 -out $name.key; done
                openssl genrsa -traditional -out pkcs1.key 2048
                openssl genpkey -algorithm ed25519 -out pkcs8.key
                new ca
                new other
                again() { name=$1; shift; openssl req -x509 -subj /CN=ca -key ca.key -out $name.cert "$@"; }
                again limited -addext nameConstraints=critical,permitted\\;DNS:elsewhere.example
                again fitting -addext nameConstraints=critical,permitted\\;DNS:example,permitted\\;DNS:internal
                openssl x509 -in ca.cert -key ca.key -days -1 -out expired.cert
                for name in server sec1 pkcs1 pkcs8; do
                    new $name -CA ca.cert -CAkey ca.key -addext basicConstraints=CA:FALSE \\
                        -addext subjectAltName=IP:0.0.0.0,DNS:registry.example,DNS:tokens.example,DNS:registry.internal
                done
                """;
        Process openssl = new ProcessBuilder("sh", "-ec", script)
                .directory(certificateDirectory.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(openssl.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(openssl.waitFor()).as(printed).isZero();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"certs.d/%s/any.crt", "bundle.pem", "second/any"})
    void aCaIsTrustedOnlyWhileItsFileContainsIt(String place) throws Exception {
        // Java maps this address to the local host, and the client does not treat the address as private.
        String name = "0.0.0.0:" + startRegistry(false, this::respondOk);
        RegistryClient client = client(Map.of());
        assertThatIOException()
                .isThrownBy(() -> ping(client, name))
                .withMessageContaining("x509: certificate signed by unknown authority")
                .withMessageContaining(host + "/certs.d/" + name + "/ca.crt")
                .withMessageNotContaining("insecure");

        Path file = installFile("ca.cert", place.formatted(name));
        Files.writeString(file, "é\n" + Pem.text("CERTIFICATE", new byte[9]) + Files.readString(file), ISO_8859_1);
        ping(client, name);

        Files.write(file, Files.readAllBytes(certificateDirectory.resolve("other.cert")));
        assertThatIOException().isThrownBy(() -> ping(client, name)).withMessageContaining("unknown authority");
    }

    @ParameterizedTest
    @CsvSource({"limited, may not sign for its names", "expired, is valid only from"})
    void theConstraintsOfACaCertificateAreEnforced(String root, String reason) throws Exception {
        String name = "0.0.0.0:" + startRegistry(false, this::respondOk);
        installFile(root + ".cert", "certs.d/" + name + "/old.crt");
        RegistryClient client = client(Map.of());
        assertThatIOException().isThrownBy(() -> ping(client, name)).withMessageContaining(reason);

        installFile("fitting.cert", "certs.d/" + name + "/renewed.crt");
        ping(client, name);
    }

    @Test
    void oneRegistrysCaIsNotTrustedForAnother() throws Exception {
        String first = "0.0.0.0:" + startRegistry(false, this::respondOk);
        String second = "0.0.0.0:" + startRegistry(false, this::respondOk);
        installFile("ca.cert", "certs.d/" + first + "/ca.crt");
        RegistryClient client = client(Map.of());

        ping(client, first);
        assertThatIOException().isThrownBy(() -> ping(client, second)).withMessageContaining("unknown authority");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pkcs1", "sec1", "pkcs8"})
    void theClientCertificateThatTheRegistryRequestsIsPresented(String form) throws Exception {
        String name = "0.0.0.0:" + startRegistry(true, this::respondOk);
        String directory = "certs.d/" + name + "/";
        installFile("ca.cert", directory + "ca.crt");
        installFile("other.cert", directory + "a.cert");
        installFile("other.key", directory + "a.key");
        RegistryClient client = client(Map.of());
        assertThatIOException().isThrownBy(() -> ping(client, name));

        installFile(form + ".cert", directory + "client.cert");
        assertThatIOException().isThrownBy(() -> ping(client, name)).withMessageContaining("missing key client.key");

        Files.delete(host.resolve(directory + "client.cert"));
        Path key = installFile("other.key", directory + "client.key");
        assertThatIOException().isThrownBy(() -> ping(client, name)).withMessageContaining("missing client cert");

        installFile(form + ".cert", directory + "client.cert");
        assertThatIOException().isThrownBy(() -> ping(client, name)).withMessageContaining("does not match");

        Files.write(key, Files.readAllBytes(certificateDirectory.resolve(form + ".key")));
        ping(client, name);
    }

    @Test
    void anInsecureRegistryGetsItsClientCertificateToo() throws Exception {
        String name = "127.0.0.1:" + startRegistry(true, this::respondOk);
        installFile("sec1.cert", "certs.d/" + name + "/client.cert");
        installFile("sec1.key", "certs.d/" + name + "/client.key");

        ping(client(Map.of()), name);
    }

    @Test
    void theProxyAloneGetsItsPasswordAndTheTokenServerSharesTheRegistrysCertificates() throws Exception {
        int tokens = startRegistry(true, exchange -> {
            headersAtRegistry.addAll(exchange.getRequestHeaders().keySet());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"token\":\"t\"}".getBytes(ISO_8859_1));
        });
        String name = "registry.example:"
                + startRegistry(true, exchange -> {
                    exchange.getResponseHeaders()
                            .set("WWW-Authenticate", "Bearer realm=\"https://tokens.example:%d/\"".formatted(tokens));
                    exchange.sendResponseHeaders(
                            exchange.getRequestHeaders().containsKey("Authorization") ? 200 : 401, -1);
                });
        installFile("ca.cert", "certs.d/" + name + "/ca.crt");
        installFile("sec1.cert", "certs.d/" + name + "/client.cert");
        installFile("sec1.key", "certs.d/" + name + "/client.key");
        String proxy = "@127.0.0.1:" + startProxy();

        ping(client(Map.of("https_proxy", "http://ann:m%40rker!" + proxy)), name);

        assertThat(proxiedRequests).contains("CONNECT " + name, "CONNECT tokens.example:" + tokens);
        assertThat(headersAtRegistry).isNotEmpty().noneMatch(header -> header.startsWith("Proxy"));
        assertThatIOException()
                .isThrownBy(() -> ping(client(Map.of("https_proxy", "http://ann:wrong-marker" + proxy)), name))
                .withMessageContaining("refuses the user and password")
                .withMessageNotContaining("marker");
    }

    @Test
    void behindAProxyAnInternalRegistryMayUseHttpOnlyIfItIsListed() throws Exception {
        String name = "registry.internal:" + start(HttpServer.create(ANY_PORT, 0), this::respondOk);
        String proxy = "ann:m@rker!@127.0.0.1:" + startProxy();
        RegistryClient client = client(Map.of("HTTP_PROXY", proxy, "HTTPS_PROXY", "127.0.0.1:1"));

        assertThatIOException()
                .isThrownBy(() -> ping(client, name))
                .withMessageEndingWith("proxyconnect tcp: dial tcp 127.0.0.1:1: connect: connection refused");
        assertThat(proxiedRequests).isEmpty();

        client.reconfigure(List.of(name), List.of());
        ping(client, name);
        assertThat(proxiedRequests).contains("GET http://" + name + "/v2/");
    }

    private RegistryClient client(Map<String, String> proxies) {
        Map<String, String> environment = new HashMap<>(proxies);
        environment.put("SSL_CERT_FILE", host + "/bundle.pem");
        environment.put("SSL_CERT_DIR", host + "/first:" + host + "/second");
        var client = new RegistryClient(
                "panal-test", List.of(), List.of(), new OutboundSettings(environment, host.resolve("certs.d")));
        opened.add(client);
        return client;
    }

    private static void ping(RegistryClient client, String name) throws IOException {
        client.ping(name, RegistryCredentials.anonymous());
    }

    private Path installFile(String file, String place) throws IOException {
        Files.createDirectories(host.resolve(place).getParent());
        return Files.copy(certificateDirectory.resolve(file), host.resolve(place));
    }

    private interface Responder {
        void respond(HttpExchange exchange) throws IOException;
    }

    private void respondOk(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, -1);
    }

    /// Starts a fake HTTPS registry with a certificate of the private CA.
    ///
    /// @param wantsCertificate whether the registry requires a client certificate
    /// @return the registry's port
    private int startRegistry(boolean wantsCertificate, Responder response) throws IOException {
        var context = TlsContexts.of(
                Optional.of(TlsContexts.keys(
                        certificateDirectory.resolve("server.cert"), certificateDirectory.resolve("server.key"))),
                TlsContexts.trusting(Pem.certificates(certificateDirectory.resolve("ca.cert"))));
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters desired = context.getDefaultSSLParameters();
                desired.setNeedClientAuth(wantsCertificate);
                parameters.setSSLParameters(desired);
            }
        });
        return start(server, response);
    }

    private int start(HttpServer server, Responder response) {
        server.createContext("/", exchange -> {
            try (exchange) {
                response.respond(exchange);
            }
        });
        server.start();
        opened.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    /// Starts an HTTP proxy that requires the password of the user `ann`, and that resolves every name to this
    /// host.
    ///
    /// @return the proxy's port
    private int startProxy() throws IOException {
        var listener = new ServerSocket(0, 0, LOOPBACK);
        opened.add(listener);
        runInBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                runInBackground(() -> relay(client));
            }
        });
        return listener.getLocalPort();
    }

    private void relay(Socket client) throws IOException {
        try (client) {
            String head = readRequestHead(client.getInputStream());
            if (!head.contains("Proxy-Authorization: " + PROXY_CREDENTIALS)) {
                client.getOutputStream()
                        .write("HTTP/1.1 407 Who\r\nProxy-Authenticate: Basic realm=\"p\"\r\nContent-Length: 0\r\n\r\n"
                                .getBytes(ISO_8859_1));
                return;
            }
            String[] words = head.split(" ", 3);
            proxiedRequests.add(words[0] + " " + words[1]);
            boolean isTunnel = words[0].equals("CONNECT");
            int port = URI.create(isTunnel ? "//" + words[1] : words[1]).getPort();
            try (var server = new Socket(LOOPBACK, port)) {
                (isTunnel ? client : server)
                        .getOutputStream()
                        .write((isTunnel ? "HTTP/1.1 200 OK\r\n\r\n" : head).getBytes(ISO_8859_1));
                runInBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
                server.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    private static String readRequestHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        for (int nextByte = in.read(); nextByte >= 0; nextByte = in.read()) {
            if (head.append((char) nextByte).indexOf("\r\n\r\n") >= 0) {
                break;
            }
        }
        return head.toString();
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    /// Runs a task on a virtual thread, and ignores exceptions. The task ends when the task's socket is closed.
    private static void runInBackground(SocketTask work) {
        Thread.ofVirtual().start(new FutureTask<>(() -> {
            work.run();
            return true;
        }));
    }
}
