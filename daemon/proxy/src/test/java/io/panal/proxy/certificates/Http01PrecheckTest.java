package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.api.model.Certificate;
import io.panal.api.model.Issuer;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the leader's test of a name agrees with Let's Encrypt's validation (`va/http.go` in Boulder). Each
/// test has its own thread, and a network namespace for the ports 80 and 443.
@RequiresRoot
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class Http01PrecheckTest {
    private static final int CLONE_NEWNET = 0x40000000;
    private static final String HOST = "shop.example.net";
    private static final String PATH = "/.well-known/acme-challenge/" + Certificate.Order.TEST_TOKEN;

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private Issuer issuer;

    private void enterNamespace() throws Throwable {
        Linker linker = Linker.nativeLinker();
        assertThat((int) linker.downcallHandle(
                                linker.defaultLookup().findOrThrow("unshare"),
                                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
                        .invokeExact(CLONE_NEWNET))
                .isZero();
        assertThat(new ProcessBuilder("ip", "link", "set", "lo", "up").start().waitFor())
                .isZero();
        issuer = LocalCa.create(Instant.now());
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    /// Starts a server whose certificate, at port 443, is for another name and from an unknown CA.
    ///
    /// @param behaviour `token`, `close`, or a status with an optional location, in which `PATH` is the token's
    private void serve(String address, int port, String behaviour) throws IOException {
        var place = new InetSocketAddress(InetAddress.ofLiteral(address), port);
        HttpServer server = port == 443 ? HttpsServer.create(place, 0) : HttpServer.create(place, 0);
        if (server instanceof HttpsServer secure) {
            String pem = new LocalCa(issuer).issue("other.test", Instant.now()).pem();
            secure.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.of(
                    Optional.of(TlsContexts.keys(Pem.certificates(pem), Pem.key(pem))), TlsContexts.trustingAnyone())));
        }
        server.createContext("/", exchange -> respond(exchange, behaviour));
        server.start();
        servers.add(server);
    }

    private void respond(HttpExchange exchange, String behaviour) throws IOException {
        paths.add(exchange.getRequestURI().getPath());
        String[] words = behaviour.replace("PATH", PATH).split(" ");
        exchange.getResponseHeaders().add("Content-Security-Policy", "a".repeat(6000));
        if (behaviour.equals("token")) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write((Certificate.Order.TEST_TOKEN + "." + issuer.thumbprint()).getBytes(UTF_8));
        } else if (!behaviour.equals("close")) {
            Stream.of(words)
                    .skip(1)
                    .forEach(location -> exchange.getResponseHeaders().add("Location", location));
            exchange.sendResponseHeaders(Integer.parseInt(words[0]), -1);
        }
        exchange.close();
    }

    /// Tests the host at these addresses. Other names are at 127.0.0.2.
    private String verify(String... addresses) throws InterruptedException {
        View view = View.EMPTY.after(new Batch(Instant.now(), List.of(new Change.Put(issuer))));
        try {
            new Http01Precheck(
                            HOST,
                            view,
                            name -> (name.equals(HOST) ? Stream.of(addresses) : Stream.of("127.0.0.2"))
                                    .map(InetAddress::ofLiteral)
                                    .toArray(InetAddress[]::new))
                    .verify();
            return "passes";
        } catch (IOException failed) {
            return failed.getMessage();
        }
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @CsvSource(delimiter = '|', textBlock = """
            301 https://shop.example.netPATH      | token | passes
            302 https://SHOP.example.net:443PATH  | token | passes
            307 //www.example.netPATH             | 404   | passes
            308 https://shop.example.netPATH      | 307 http://www.example.netPATH | passes
            303 https://shop.example.netPATH      | token | responds with status 303
            301 https://shop.example.net:8443PATH | token | where a CA does not follow
            301 ftp://shop.example.netPATH        | token | where a CA does not follow
            301 http://[                          | token | where a CA does not follow
            301 http://www.example.net/admin      | token | where a CA does not follow
            301 PATH                              | token | redirects more than 10 times
            301 https://shop.example.netPATH      | 525   | which responds with status 525 and no token. Behind a CDN
            301 https://www.example.netPATH       | token | which does not respond
            """)
    void redirectsAreFollowedAsByTheCa(String atPort80, String atPort443, String outcome) throws Throwable {
        enterNamespace();
        serve("127.0.0.1", 80, atPort80);
        serve("127.0.0.1", 443, atPort443);
        serve("127.0.0.2", 80, "token");

        assertThat(verify("127.0.0.1")).contains(outcome);
        assertThat(paths).containsOnly(PATH);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"token, passes", "nothing, passes", "404, points to ::1", "close, the CA prefers IPv6"})
    void ipv4HelpsOnlyIfTheIpv6AddressTakesNoConnection(String atIpv6, String outcome) throws Throwable {
        enterNamespace();
        serve("127.0.0.1", 80, "token");
        if (!atIpv6.equals("nothing")) {
            serve("::1", 80, atIpv6);
        }

        assertThat(verify("127.0.0.1", "::1")).contains(outcome);
    }
}
