package io.panal.proxy.haproxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.TrafficReport;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.testing.RequiresRoot;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests route guards (IP allow lists, passwords, forward auth, rate limits) and other route rules, from the
/// labels to the responses of a real HAProxy.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = {"of this host", "3.0"})
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class GuardsTest extends HaproxyHarness {
    private static final String UPGRADE =
            "GET / HTTP/1.1\r\nHost: a.test\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n\r\n";
    private static final List<String> PROTOCOLS = List.of(
            "--http1.1",
            "--http2",
            "--http2 -d x",
            "--http2 --compressed",
            "--http2 -d x -H content-type:application/grpc -H te:trailers",
            "--http1.1 -H connection:upgrade -H upgrade:websocket -H sec-websocket-key:MDEyMzQ1Njc4OWFiY2RlZg== -H x-close:1");

    private static Process application;

    @BeforeAll
    static void startApplication() throws Throwable {
        enterNamespace();
        application = new ProcessBuilder("node", "../../program/src/test/resources/web.js").start();
        await(() -> run("curl -s 127.0.0.1:8080/held").equals("held 0"));
    }

    @AfterAll
    static void stopApplication() {
        application.destroyForcibly();
    }

    /// Runs curl against the local HAProxy, and returns the response's headers and body.
    private static String curl(String words) throws IOException {
        return run(
                "curl -sik --cacert /dev/null -m 30 --path-as-is --resolve a.test:443:127.0.0.1 --resolve www.a.test:443:127.0.0.1 --resolve a.test:80:127.0.0.1 "
                        + words);
    }

    private static String status(String words) throws IOException {
        return curl(words).replaceFirst("(?s)HTTP/\\S+ (\\d+).*", "$1");
    }

    private static List<String> statusPerProtocol(String words) throws IOException {
        List<String> all = new ArrayList<>();
        for (String protocol : PROTOCOLS) {
            all.add(status(protocol + " https://a.test/ " + words));
        }
        return all;
    }

    private static Socket connect() throws IOException {
        var socket = (SSLSocket) TlsContexts.of(Optional.empty(), TlsContexts.trustingAnyone())
                .getSocketFactory()
                .createSocket(new Socket("127.0.0.1", 443), "a.test", 443, true);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private static Socket send(Socket socket, String request) throws IOException {
        socket.getOutputStream()
                .write((request.contains("\n") ? request : request + " HTTP/1.1\r\nHost: a.test\r\n\r\n")
                        .getBytes(UTF_8));
        return socket;
    }

    private static String readHeaders(Socket socket) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) new DataInputStream(socket.getInputStream()).readByte());
        }
        return head.toString();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            allow=127.0.1.0/24,fd00:1::/64 ; -H x-real-ip:127.0.1.1 -H x-forwarded-for:127.0.1.1 ; 403 ; --interface 127.0.1.1
            users=secret                   ; -u B:wrong                                          ; 401 ; -u B:año:1
            auth=login:8080/auth           ; -b user=eve                                         ; 401 ; -b user=ana
            """)
    void aGuardAppliesToEveryProtocolAndToConnectionsFromBeforeAReload(
            String guard, String wrong, String refusal, String right) throws Exception {
        serve("a.test:8080");
        try (Socket plain = connect();
                Socket upgrading = connect()) {
            assertThat(readHeaders(send(plain, "HEAD /"))).contains(" 200 ");
            assertThat(readHeaders(send(upgrading, "HEAD /"))).contains(" 200 ");
            settings = Map.of(Label.HTTPS_CLIENT_LIMIT.key(), "99");
            serve("a.test:8080");
            await(() -> run("cat %s/log/access".formatted(testDirectory)).contains("stopped"));
            serve("a.test:8080|compress=true|" + guard);
            assertThat(readHeaders(send(plain, "HEAD /"))).contains(" " + refusal + " ");
            assertThat(readHeaders(send(upgrading, UPGRADE))).contains(" " + refusal + " ");
        }
        assertThat(statusPerProtocol(right)).containsExactly("200", "200", "200", "200", "200", "101");
        assertThat(statusPerProtocol(wrong)).containsOnly(refusal);
    }

    /// Verifies that the proxy responds to a CORS preflight before authentication, without forwarding the request.
    /// Traefik 3.7.1 sends the same headers for a listed origin, but `Vary` only if configured.
    @Test
    void aCorsPreflightNeedsNoPasswordAndNeverReachesTheApplication() throws Exception {
        Map<String, String> labels = new TreeMap<>(Map.of("traefik.enable", "true"));
        """
        routers.r.rule=Host(`a.test`)
        routers.r.middlewares=c,u,p
        services.s.loadbalancer.server.port=8080
        middlewares.c.headers.accessControlAllowOriginList=https://o
        middlewares.c.headers.accessControlAllowOriginListRegex=^https://.+\\.b\\.test$
        middlewares.c.headers.accessControlAllowMethods=GET, PUT
        middlewares.c.headers.accessControlExposeHeaders=E
        middlewares.p.addPrefix.prefix=/p
        """.lines().map(line -> line.split("=", 2)).forEach(pair -> labels.put("traefik.http." + pair[0], pair[1]));
        labels.put("traefik.http.middlewares.u.basicAuth.users", users.getFirst());
        serve(List.of(spec("web", labels)));

        String preflight = "https://a.test/ -X OPTIONS -H access-control-request-method:PUT -H origin:https://";
        assertThat(curl(preflight + "o"))
                .contains(" 200", "allow-origin: https://o", "allow-methods: GET,PUT")
                .doesNotContain("url", "credentials");
        assertThat(curl(preflight + "x.b.test")).contains("allow-origin: https://x.b.test");
        assertThat(curl(preflight + "xb.test")).contains(" 200").doesNotContain("allow-origin");
        assertThat(status("https://a.test/ -X OPTIONS -H origin:https://o")).isEqualTo("401");
        assertThat(curl("https://a.test/q?r -u B:año:1 -H origin:https://o"))
                .contains("\"url\":\"/p/q?r\"", "allow-origin: https://o", "expose-headers: E", "vary: Origin");
    }

    @Test
    void aGuardFailsClosed() throws Exception {
        serve("a.test:8080|auth=missing:8080/auth");
        assertThat(statusPerProtocol("-b user=ana")).containsOnly("503");
        serve("a.test:8080|auth=login:1/auth");
        assertThat(status("-b user=ana https://a.test/")).isEqualTo("503");
        serve("a.test:8080|users=secret");
        assertThat(status("-u B:año:1 https://a.test/")).isEqualTo("200");
        haproxy.detach();
        await(() -> run("ss -xlH src %s/run/empty/passwords.sock".formatted(testDirectory))
                .isEmpty());
        assertThat(status("-u B:año:1 https://a.test/")).as("remembered").isEqualTo("200");
        assertThat(status("-u m:año:1 https://a.test/")).isEqualTo("503");
        startDaemon();
        haproxy.runMaintenance();
        for (String hash : List.of("m", "s", "2", "5")) {
            assertThat(status("-u %s:año:1 https://a.test/".formatted(hash)))
                    .as(hash)
                    .isEqualTo("200");
            assertThat(status("-u %s:año https://a.test/".formatted(hash)))
                    .as(hash)
                    .isEqualTo("401");
        }
        assertThat(status("-u stranger:año:1 https://a.test/")).isEqualTo("401");
        assertThat(curl("https://B:guess[1-200]@a.test/")).contains("HTTP/2 429");
        assertThat(status("--interface 127.0.0.2 -u B:other https://a.test/")).isEqualTo("401");
    }

    @Test
    void aGuardAddedWhileARequestIsHeldAppliesToThatRequest() throws Exception {
        serve("a.test:8080");
        replaced = Set.of("web1");
        serve("a.test:8080");
        try (Socket held = send(connect(), "GET /")) {
            held.setSoTimeout(300);
            assertThatThrownBy(() -> readHeaders(held)).isInstanceOf(SocketTimeoutException.class);
            held.setSoTimeout(30_000);
            replaced = Set.of();
            serve("a.test:8080|users=secret");
            assertThat(readHeaders(held)).contains(" 401 ");
        }
    }

    @Test
    void theAuthServiceReceivesTheRequestAndUserHeadersCannotBeForged() throws Exception {
        serve("a.test/api:8080|auth=login:8080/auth|auth.headers=X-User,X-Role|strip-prefix=true");
        String forged =
                " -H x-user:root -H X_User:root -H x.role:root -H x-forwarded-uri:/root -H x-original-url:/root";
        assertThat(curl("https://a.test/api/x?y" + forged))
                .contains(
                        "set-cookie: a=1",
                        "set-cookie: b=2",
                        "-method\":\"GET",
                        "-uri\":\"/api/x?y",
                        "-host\":\"a.test")
                .doesNotContain("root")
                .endsWith("sign in");
        assertThat(curl("-d x -H x-dots:9000 https://a.test/api"))
                .contains("-method\":\"POST")
                .endsWith("sign in");
        assertThat(curl("-b user=ana https://a.test/api/a%2Fb?y" + forged).replace("url\":\"/root", ""))
                .contains("\"x-user\":\"ana\"", "\"url\":\"/a%2Fb?y\"", "-prefix\":\"/api\"")
                .doesNotContain("root");
    }

    @Test
    void noOtherSpellingOfAGuardedPathReachesTheOpenRoute() throws Exception {
        serve("a.test:8080,a.test/admin/logo$:8080", "a.test/admin:8080|users=secret");
        assertThat(
                        curl("-I 'https://a.test{//admin,//x/admin,/admin.%20,/%2561dmin,/%61dmin/x,/./admin,/admin;x,/ADMIN,/admin%2fx,/x/../admin,/x/%2e.%2fadmin}'")
                                .lines()
                                .filter(line -> line.startsWith("HTTP")))
                .hasSize(11)
                .allMatch(line -> line.contains("400"));
        assertThat(status("https://a.test/admin/logo/")).isEqualTo("401");
        for (String open : List.of("/admin/logo?x", "/administer", "/dav/..%20notes.txt")) {
            assertThat(status("https://a.test" + open)).as(open).isEqualTo("200");
        }
    }

    @Test
    void accentsReachTheTaskAsTypedAndNoOtherViolationDoes() throws Exception {
        // Node's HTTP server refuses such a URL itself.
        Process echo = new ProcessBuilder("node", "-e", """
                require('net').createServer(socket => socket.on('error', () => {}).once('data', request =>
                    socket.end('HTTP/1.1 200 OK\\r\\nConnection: close\\r\\n\\r\\n' + request.toString('hex')))).listen(8099)
                """).start();
        try {
            await(() -> run("curl -s 127.0.0.1:8099").startsWith("474554"));
            serve("a.test:8099");
            for (String protocol : List.of("--http1.1", "--http2")) {
                assertThat(curl(protocol + " \"https://a.test/?q=caf$(printf '\\303\\251')\""))
                        .contains(" 200", HexFormat.of().formatHex("/?q=café ".getBytes(UTF_8)));
            }
        } finally {
            echo.destroyForcibly();
        }
        serve("a.test:8080");
        String start = "POST / HTTP/1.1\r\nHost: a.test\r\n";
        for (String request : List.of(
                "GET /admin#.png",
                "GET / HTTP/1.10\r\nHost: a.test\r\n\r\n",
                start + "Transfer-Encoding : chunked\r\n\r\n",
                start + "a\r\nContent-Length: 5\r\n\r\n",
                start + "é: 1\r\n\r\n",
                start + "a: 1\0b\r\n\r\n",
                start + "a: 1\rb: 2\r\n\r\n")) {
            try (Socket socket = send(connect(), request)) {
                assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                        .as(request)
                        .contains(" 400 ")
                        .doesNotContain("\"url\"");
            }
        }
    }

    @Test
    void requestsAndResponsesAreRewritten() throws Exception {
        String text = "100% of a; b, 'c' #%[src] $x+" + "x".repeat(2500);
        serve("a.test:8080");
        serve(
                "a.test:8080|redirect-from=www.a.test|compress=true|request-header.X-Note=%1$s|request-header.Cookie=|response-header.X-Note=%1$s|response-header.Server="
                        .formatted(text));
        assertThat(curl("https://www.a.test/a?b")).contains(" 308", "location: https://a.test/a?b", "x-note: " + text);
        assertThat(curl("-b a=b -H host:a.test:8443 https://a.test/"))
                .contains("\"x-note\":\"" + text, "-host\":\"a.test:8443", "-port\":\"8443")
                .doesNotContain("cookie");
        for (String protocol : List.of("--http1.1", "--http2", "--http2 -d x")) {
            assertThat(curl(protocol + " --compressed https://a.test/text"))
                    .containsIgnoringCase("content-encoding: gzip")
                    .contains("x-note: " + text)
                    .doesNotContainIgnoringCase("server:")
                    .endsWith("text ".repeat(9000).strip());
        }
        assertThat(status("--http1.1 --data-binary @<(seq 50000) https://a.test/"))
                .isEqualTo("200");
        assertThat(curl("http://a.test/.well-known/acme-challenge/own")).endsWith("own.thumb");
        assertThat(curl("http://a.test/.well-known/acme-challenge/other"))
                .contains("\"url\":\"/.well-known/acme-challenge/other");
    }

    @Test
    void eachClientHasItsOwnRateAndAnIpv6NetworkIsOneClient() throws Exception {
        serve("a.test:8080|rate-limit=6/h|allow=127.0.0.0/8,fd00:1::/64");
        assertThat(statusPerProtocol("")).containsOnly("200", "101");
        assertThat(statusPerProtocol("")).containsOnly("429");
        assertThat(status("--interface 127.0.0.2 https://a.test/")).isEqualTo("200");
        assertThat(curl("--connect-to ::[fd00:1::1]: https://a.test/[1-6]")).contains("\"/6\"");
        assertThat(curl("--connect-to ::[fd00:1::2]: https://a.test/")).contains(" 429", "retry-after: ");
        assertThat(status("--connect-to ::[fd00:2::1]: https://a.test/")).isEqualTo("403");
    }

    @Test
    void oneHostCannotTakeTheConnectionsOrRequestsOfOthers() throws Exception {
        settings = Map.of(Label.HTTPS_CLIENT_LIMIT.key(), "3");
        serve("a.test:8080");
        try (var _ = new Socket("fd00:1::1", 443);
                var _ = new Socket("fd00:1::1", 443);
                var _ = new Socket("fd00:1::1", 443)) {
            await(() -> status("--connect-to ::[fd00:1::2]: https://a.test/").isEmpty());
            assertThat(status("--connect-to ::[fd00:2::1]: https://a.test/")).isEqualTo("200");
        }
        run("""
                node -e "const client = require('http2').connect('https://127.0.0.1', {servername: 'a.test', rejectUnauthorized: false});
                for (const _ of '123') client.request({':path': '/hold', ':authority': 'a.test'}).resume()" >/dev/null 2>&1 &""");
        await(() -> curl("--interface 127.0.0.2 https://a.test/held").endsWith("held 3"));
        assertThat(status("https://a.test/")).isEqualTo("429");
        curl("--interface 127.0.0.2 https://a.test/release=0");
        await(() -> status("https://a.test/").equals("200"));
    }

    @Test
    void forwardedHeadersAreAcceptedOnlyFromATrustedProxy() throws Exception {
        settings = Map.of(Label.HTTPS_TRUSTED_PROXIES.key(), "127.0.2.0/24");
        serve("a.test:8080|allow=192.0.2.0/24,127.0.2.0/24");
        String proxy = "--interface 127.0.2.1 ";
        String tunnel = "-H x-forwarded-proto:https http://a.test/ -H x-forwarded-for:";
        assertThat(curl(proxy + tunnel + "203.0.113.9,192.0.2.7,127.0.2.2"))
                .contains("-for\":\"192.0.2.7\"", "-proto\":\"https", "-port\":\"443");
        assertThat(status(proxy + tunnel + "192.0.2.7,203.0.113.9")).isEqualTo("403");
        assertThat(status(proxy + tunnel + "192.0.2.7,unknown")).isEqualTo("403");
        assertThat(curl(proxy + tunnel + "'\"a, 192.0.2.7'")).contains("-for\":\"192.0.2.7");
        assertThat(status(tunnel + "192.0.2.7")).isEqualTo("308");
        assertThat(status(proxy + "http://a.test/")).isEqualTo("308");
        assertThat(statusPerProtocol(proxy)).as("without a client").containsOnly("403");
        assertThat(curl(proxy + "-H x-forwarded-for:192.0.2.7 https://a.test/[1-2] -d x"))
                .doesNotContain(" 403");
        assertThat(status("http://127.0.0.1/.well-known/panal/ready")).isEqualTo("200");

        settings = Map.of(Label.HTTPS_TRUSTED_PROXIES.key(), "127.0.0.1", Label.HTTPS_PROXY_PROTOCOL.key(), "true");
        serve("a.test:8080|allow=192.0.2.0/24");
        await(() -> run("cat %s/log/access".formatted(testDirectory)).contains("stopped"));
        for (var client : Map.of("192.0.2.7", " 200 ", "203.0.113.9", " 403 ").entrySet()) {
            try (var balancer = new Socket("127.0.0.1", 80)) {
                send(balancer, "PROXY TCP4 %s 192.0.2.1 999 443\r\n".formatted(client.getKey()));
                assertThat(readHeaders(
                                send(balancer, "GET / HTTP/1.1\r\nHost: a.test\r\nX-Forwarded-For: 192.0.2.7\r\n\r\n")))
                        .contains(client.getValue());
            }
        }
        assertThat(status("--interface 127.0.0.2 https://a.test/")).isEqualTo("403");
    }

    @Test
    void aHaproxyWhoseSocketIsFullKeepsItsStreams() throws Exception {
        serve("a.test:8080");
        List<SocketChannel> waiting = new ArrayList<>();
        try (Socket kept = connect()) {
            readHeaders(send(kept, "HEAD /"));
            await(() -> {
                try {
                    waiting.add(SocketChannel.open(StandardProtocolFamily.UNIX));
                    waiting.getLast().configureBlocking(false);
                    return !waiting.getLast()
                            .connect(UnixDomainSocketAddress.of(testDirectory.resolve("run/haproxy.sock")));
                } catch (IOException full) {
                    return true;
                }
            });
            assertThatThrownBy(haproxy::runMaintenance).hasMessage("HAProxy does not respond");
            assertThatThrownBy(() -> serve("a.test:8080,a.test/new:1")).hasMessageContaining("too busy");
            assertThat(readHeaders(send(kept, "HEAD /"))).contains(" 200 ");
        } finally {
            for (SocketChannel channel : waiting) {
                channel.close();
            }
        }
    }

    @Test
    void onlyRequestsThatPassTheGuardsWakeAServiceAndCount() throws Exception {
        Set<Id<Service>> web = Set.of(new Id<>("web1"));
        var calls = new AtomicInteger();
        counter.onWaiting(calls::incrementAndGet);
        counted = Optional.of(new NetworkOrders.RequestCounting(true));
        replaced = Set.of("web1");
        serve("a.test:8080|allow=127.0.0.1/32");

        assertThat(statusPerProtocol("--interface 127.0.1.1")).containsOnly("403");
        assertThat(counter.count(web)).isEmpty();
        assertThat(calls).hasValue(0);

        try (Socket plain = send(connect(), "HEAD /");
                Socket lasting = send(connect(), UPGRADE)) {
            await(() -> counter.count(web).equals(Map.of("web1", 2)));
            assertThat(calls).hasPositiveValue();
            replaced = Set.of();
            serve("a.test:8080|allow=127.0.0.1/32");
            assertThat(readHeaders(plain)).contains(" 200 ");
            assertThat(readHeaders(lasting)).contains(" 101 ");
            await(() -> counter.count(web).equals(Map.of("web1", 1)));

            settings = Map.of(Label.HTTPS_CLIENT_LIMIT.key(), "99");
            serve("a.test:8080|allow=127.0.0.1/32");
            assertThat(counter.count(web).get("web1"))
                    .as("the WebSocket of the former process")
                    .isPositive();
        }
        await(() -> counter.count(web).isEmpty());
        assertThat(statusPerProtocol("--interface 127.0.1.1")).containsOnly("403");
        assertThat(counter.count(web)).isEmpty();
        assertThat(status("https://a.test/")).isEqualTo("200");
        assertThat(counter.count(web)).containsKey("web1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http1.1", "--http2", "--http2 --compressed", "--http2 -X DELETE"})
    void aRequestWithoutAResponseIsNotRetried(String protocol) throws Exception {
        serve("a.test:8080|compress=true");
        assertThat(status(protocol + " https://a.test/")).isEqualTo("200");
        int before = Integer.parseInt(run("curl -s 127.0.0.1:8080/drops"));

        assertThat(status(protocol + " https://a.test/drop")).isEqualTo("502");

        assertThat(run("curl -s 127.0.0.1:8080/drops")).asInt().isEqualTo(before + 1);
        assertThat(curl(protocol + " https://a.test/")).doesNotContain("x-panal");
        await(() -> run("cat %s/log/access".formatted(testDirectory)).matches("(?s).*/drop\" (unix:)?127.0.0.1 .*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http1.1", "--http2"})
    void aLargeCookiePassesAndTheAuthServiceRenewsIt(String protocol) throws Exception {
        serve("a.test:8080|auth=login:8080/auth");
        String request = " https://a.test/ -H 'cookie: user=ana; token=%s'";

        assertThat(curl(protocol + request.formatted("x".repeat(16 << 10))))
                .contains(" 200", "x".repeat(16 << 10))
                .containsIgnoringCase("set-cookie: session=renewed")
                .containsIgnoringCase("set-cookie: seen=1");
    }

    /// Verifies that a request for a sleeping service keeps waiting while the daemon is unresponsive. On a busy
    /// host, the daemon responds late.
    @Test
    void aRequestThatWakesAServiceSurvivesASlowDaemon() throws Exception {
        counted = Optional.of(new NetworkOrders.RequestCounting(true));
        replaced = Set.of("web1");
        serve("a.test:8080");
        var heard = new CountDownLatch(1);
        var released = new Semaphore(0);
        counter.onWaiting(() -> {
            heard.countDown();
            released.acquireUninterruptibly();
        });
        try (Socket client = send(connect(), "GET /")) {
            heard.await();
            client.setSoTimeout(5000);
            assertThatThrownBy(() -> readHeaders(client)).isInstanceOf(SocketTimeoutException.class);
            released.release(1000);
            replaced = Set.of();
            serve("a.test:8080");

            client.setSoTimeout(30_000);
            assertThat(readHeaders(client)).contains(" 200 ");
        }
    }

    @Test
    void onlyALabelAllowsOtherTunnelsThanWebSockets() throws Exception {
        String offer = "--http1.1 https://a.test/ -H x-close:1 -H connection:upgrade -H upgrade:";
        String connect = "CONNECT a.test:443 HTTP/1.1\r\nHost: a.test:443\r\n\r\n";
        serve("a.test:8080");
        for (String protocol : List.of("example", "h2c -H http2-settings:AAMAAABk")) {
            assertThat(curl(offer + protocol)).contains(" 200 ").doesNotContain("\"upgrade\":");
        }
        assertThat(status("--http1.1 https://a.test/switch")).isEqualTo("502");
        assertThat(connectByHttp2("example")).isEqualTo("403");
        assertThat(connectByHttp2("websocket")).isEqualTo("200");
        try (Socket client = send(connect(), connect)) {
            assertThat(readHeaders(client)).contains(" 403 ");
        }

        serve("a.test:8080|tunnels=true|compress=true");
        assertThat(status(offer + "example")).isEqualTo("101");
        try (Socket client = send(connect(), connect)) {
            assertThat(readHeaders(client)).contains(" 200 ");
        }
        serve("a.test:8080|tunnels=true|users=secret");
        assertThat(status(offer + "example")).isEqualTo("401");
    }

    private static String connectByHttp2(String protocol) throws IOException {
        return run("""
                timeout 30 node -e "const client = require('http2').connect('https://127.0.0.1', {servername: 'a.test', rejectUnauthorized: false});
                client.on('remoteSettings', () => client.request({':method': 'CONNECT', ':protocol': '%s', ':path': '/', ':authority': 'a.test'})
                    .on('response', (head) => process.exit(console.log(head[':status']))))"
                """.formatted(protocol));
    }

    @Test
    void aNodePassesTheAllowListOnlyIfItsExactAddressIsListed() throws Exception {
        String node = "--interface 198.51.100.1";
        String nodeByIpv6 = "--connect-to ::[fd00:1::1]: https://a.test/";
        serve("a.test:8080");
        nodes = List.of("198.51.100.1", "fd00:1::1", "127.0.0.1", "no address", "");
        serve("a.test:8080|allow=198.51.100.0/24,fd00:1::/32,127.0.0.0/8");
        assertThat(statusPerProtocol(node)).containsOnly("403");
        assertThat(status(nodeByIpv6)).isEqualTo("403");
        assertThat(status("--interface 198.51.100.2 https://a.test/")).isEqualTo("200");
        assertThat(status("https://a.test/")).isEqualTo("200");

        serve("a.test:8080|allow=198.51.100.0/24,198.51.100.1,fd00:1::1");
        assertThat(statusPerProtocol(node)).containsOnly("200", "101");
        assertThat(status(nodeByIpv6)).isEqualTo("200");
    }

    @ParameterizedTest
    @CsvSource({"198.51.100.0/24,403", "198.51.100.1/32,200"})
    void aNodesForwardedForHeaderCountsOnlyIfItsExactAddressIsTrusted(String trusted, String expected)
            throws Exception {
        nodes = List.of("198.51.100.1");
        settings = Map.of(Label.HTTPS_TRUSTED_PROXIES.key(), trusted);
        serve("a.test:8080|allow=192.0.2.0/24");
        assertThat(status("--interface 198.51.100.1 -H x-forwarded-for:192.0.2.7 https://a.test/"))
                .isEqualTo(expected);
    }

    @Test
    void haproxyReportsALeaderToNeighboursOnlyWhileTheDaemonConfirmsOne() throws Exception {
        String question = "-H host:panal-leader http://127.0.0.1/";
        String probe = "http://127.0.0.1/.well-known/panal/ready";
        serve("a.test:8080");
        var socket = new HaproxySocket(new HaproxyFiles(testDirectory.resolve("run")));
        socket.updateContactState(true, Instant.now().minusSeconds(1));
        assertThat(List.of(status(question), status(probe), status("https://a.test/")))
                .containsExactly("404", "503", "200");
        socket.updateContactState(false, Instant.now().plusSeconds(90));
        assertThat(List.of(status(question), status(probe))).containsExactly("204", "200");
    }

    @Test
    void anAbortedUploadIsNotCountedAsATimeoutIfHaproxyDistinguishesThem() throws Exception {
        String program = version.equals("3.0") ? "" : run(HaproxyProgram.OF_HOST.find() + " -v");
        Path log = testDirectory.resolve("log/access");
        serve("a.test:8080");
        curl("--http1.1 -m 2 -H content-length:99 -d a https://a.test/hold");
        await(() -> Files.readString(log).contains("/hold"));

        counter.traffic().read(log);

        // HAProxy 3.0 logs an aborted upload like a request without a response.
        assertThat(counter.traffic().takeReport().isEmpty()).isEqualTo(program.contains("version 2.6"));
    }

    @Test
    void aDeletedAccessLogIsRecreated() throws Exception {
        Path log = testDirectory.resolve("log/access");
        serve("a.test:8080");
        Files.delete(log);

        haproxy.runMaintenance();

        await(() -> status("https://a.test/later").equals("200")
                && Files.readString(log).contains("/later"));
    }

    @Test
    void eachRoutesRequestsAreCountedAsItsClientsSeeThemAlsoAcrossAReload() throws Exception {
        Path log = testDirectory.resolve("log/access");
        for (String protocol : List.of("--http1.1", "--http2")) {
            settings = Map.of(Label.HTTPS_CLIENT_LIMIT.key(), "10" + protocol.length());
            serve("a.test:8080, a.test/api:8080, a.test/closed:1", "www.a.test:8080|allow=192.0.2.1/32");
            for (String path : List.of(
                    "", "status=404", "status=501", "api/status=500", "drop", "closed", "hold -m 2", "endless -m 1")) {
                curl(protocol + " https://a.test/" + path);
            }
            curl(protocol + " https://www.a.test/");
            await(() -> Files.readString(log).contains("/hold")
                    && run("curl -s 127.0.0.1:8080/held").equals("held 0"));
        }
        curl(PROTOCOLS.getLast() + " https://a.test/");
        await(() -> Files.readString(log).contains("127.0.0.1 101 "));

        counter.traffic().read(log);

        TrafficReport report = counter.traffic().takeReport().orElseThrow();
        assertThat(report.routes())
                .map(route -> "%s %d %d %d"
                        .formatted(
                                route.name(),
                                route.counts().requests(),
                                route.counts().errors(),
                                route.counts().timeouts()))
                .containsExactly("a.test 13 2 2", "a.test/api 2 2 0", "a.test/closed 2 2 0");
        assertThat(report.tasks().getFirst().counts().errors()).isEqualTo(6);
    }
}
