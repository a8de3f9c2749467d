package io.panal.web.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.Response;
import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpServer;
import io.panal.kernel.system.Interrupts;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.PageFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what the served dashboard lets through to a fake daemon, which knows the users `ana` and `bea`. Their
/// tokens are their names. Both deploy only `blog`, and have not signed in recently.
@Timeout(60)
class ServedDashboardTest {
    private static final String ORIGIN = "https://panal.test";
    private static final String AS_ANA = "Cookie: __Host-panal=ana";
    private static final String FROM_PAGE = "Origin: " + ORIGIN;

    /// The daemon's requests, each with its token and client address.
    private final List<String> requests = new CopyOnWriteArrayList<>();
    /// Ends the daemon's event streams.
    private final CountDownLatch revocation = new CountDownLatch(1);
    private final List<HttpConnection> connections = new ArrayList<>();
    private final HttpServer daemon =
            new HttpServer(this::respondAsDaemon, ClientLimits.standard(), Map.of("Api-Version", "1.50"));
    private ServedDashboard dashboard;
    private DaemonAddress address;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("index.html"), "<html>");
        daemon.listenUnix(
                directory.resolve("daemon"),
                Files.readAttributes(directory, PosixFileAttributes.class).group());
        dashboard = new ServedDashboard(directory.resolve("daemon"), ORIGIN, PageFiles.of(directory));
        dashboard.listen(directory.resolve("page"));
        address = DaemonAddress.parse("unix://" + directory.resolve("page"), Optional.empty());
    }

    @AfterEach
    void stop() throws IOException {
        for (HttpConnection connection : connections) {
            connection.close();
        }
        dashboard.close();
        daemon.close();
    }

    private void respondAsDaemon(Exchange exchange) throws IOException {
        String user = exchange.header("Authorization").orElse("").replace("Bearer ", "");
        requests.add(String.join(
                        " ",
                        exchange.toString(),
                        user,
                        exchange.header("X-Forwarded-For").orElse(""))
                .strip());
        if (exchange.path().contains("sign")) {
            JsonRecords.respond(
                    exchange, 200, Map.of("Token", "secret", "User", "ana", "ExpiresAt", "2100-01-01T00:00:00Z"));
        } else if (!List.of("ana", "bea").contains(user)) {
            exchange.refuse(user.equals("leaderless") ? 503 : 401, "no");
        } else if (exchange.path().contains("/panal/volumes/")) {
            exchange.refuse(428, "sign in again");
        } else if (exchange.path().endsWith("/large/releases")) {
            JsonRecords.respond(exchange, 200, Map.of("Message", "a".repeat(4 << 20)));
        } else if (exchange.path().equals("/events") || exchange.path().endsWith("/logs")) {
            OutputStream events = exchange.stream(200, Exchange.JSON);
            Interrupts.runOrFail(revocation::await, "closed");
            events.write("{}".getBytes(UTF_8));
        } else {
            JsonRecords.respond(
                    exchange, 200, Map.of("UserId", user, "Name", user, "Rights", Map.of("Deploy", List.of("blog"))));
        }
    }

    private Response send(String request, String... headers) throws IOException {
        connections.add(new HttpConnection(address));
        String[] words = request.split(" ", -1);
        return connections.getLast().send(words[0], words[1], String.join("\r\n", headers) + "\r\n", new byte[0]);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /api/cluster/engine/a | Accept: */*
            POST /api/cluster/engine/a | Origin: null
            PUT /api/cluster/engine/a  | Origin: http://panal.test
            POST /api/cluster/engine/a | Origin: https://panal.test:8443
            POST /api/sign-in/link     | Origin: https://shop.panal.test
            DELETE /api/sign-in        | Accept: */*
            OPTIONS /api/cluster       | Origin: https://shop.test
            GET /api/cluster/live      | Upgrade: websocket
            GET /api/cluster           | Origin: https://shop.test
            GET /api/cluster           | Sec-Fetch-Site: same-site
            GET /cluster               | Sec-Fetch-Site: same-site
            """)
    void aRequestFromElsewhereNeverReachesTheDaemon(String request, String header) throws IOException {
        assertThat(send(request, AS_ANA, header).status()).isEqualTo(403);
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Cookie: a="; __Host-panal=ana; b="         | 200
            Cookie: __host-panal=ana                   | 401
            Cookie: a=b, __Host-panal=ana              | 401
            Cookie: __Host-panal=bea; __Host-panal=ana | 401
            Cookie: __Host-panal=a a                   | 401
            Cookie: __Host-panal=ended                 | 401
            Cookie: __Host-panal=leaderless            | 503
            Authorization: Bearer ana                  | 401
            """)
    void onlyTheExactCookieCountsAndNoRefusalDeletesIt(String header, int status) throws IOException {
        Response response = send("GET /api/cluster?token=ana", header);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.headers()).doesNotContainKey("set-cookie");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /api/cluster/engine/v1.50/panal/sign%2Din/link | 404
            GET /api/cluster/tasks/a/terminals/a                | 426
            POST /api/cluster/stacks/shop/review                | 403
            DELETE /api/cluster/stacks/shop                     | 403
            """)
    void aViewerGetsNoTokenAndStartsNoWork(String request, int status) throws IOException {
        assertThat(send(request, AS_ANA, FROM_PAGE).status()).isEqualTo(status);
        assertThat(requests).allMatch(line -> line.matches(".*/(session|whoami|_ping) ana"));
    }

    @ParameterizedTest
    @CsvSource({"DELETE /api/cluster/stacks/blog", "POST /api/cluster/engine/panal/volumes/blog_data/takeover"})
    void anOldSignInDiscardsNoData(String request) throws IOException {
        assertThat(send(request, AS_ANA, FROM_PAGE).status()).isEqualTo(428);
        assertThat(requests).allMatch(line -> line.matches(".*/(session|whoami|_ping|takeover) ana"));
    }

    @Test
    void aSignInPutsTheTokenOnlyIntoTheCookie() throws IOException {
        Response response = send("POST /api/sign-in/link", FROM_PAGE);

        assertThat(response.body()).hasContent("{\"User\":\"ana\"}");
        assertThat(response.headers().get("set-cookie"))
                .matches("__Host-panal=secret; Path=/; Max-Age=\\d+; Secure; HttpOnly; SameSite=Strict");
    }

    @Test
    void theDaemonGetsTheCookiesTokenAndTheClientsAddress() throws IOException {
        send(
                "POST /api/cluster/engine/a%0d%0a",
                AS_ANA, FROM_PAGE, "Authorization: Bearer bea", "X-Forwarded-For: ::1");

        assertThat(requests).containsExactly("GET /panal/session ana ::1", "POST /a%0d%0a ana ::1");
    }

    @Test
    void aLiveSocketEndsWithTheDaemonsStream() throws IOException {
        Response socket = send(
                "GET /api/cluster/live",
                AS_ANA,
                FROM_PAGE,
                "Upgrade: websocket",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: a");
        assertThat(socket.status()).isEqualTo(101);
        assertThat(dashboard.idleTime()).isZero();

        revocation.countDown();

        socket.body().transferTo(OutputStream.nullOutputStream());
    }

    @Test
    void aUserReadsALimitedNumberOfLogsAtOnce() throws IOException {
        assertThat(send("GET /api/cluster/logs?service=a", AS_ANA).status()).isEqualTo(200);

        assertThat(send("GET /api/cluster/logs?" + "task=a&".repeat(250), AS_ANA)
                        .status())
                .isEqualTo(429);
    }

    @Test
    void aLargeResponseIsNotParsedButCanBeStreamed() throws IOException {
        assertThat(send("GET /api/cluster/releases/large", AS_ANA).status()).isEqualTo(413);
        assertThat(send("GET /api/cluster/engine/large/releases", AS_ANA).body().readAllBytes())
                .hasSizeGreaterThan(4 << 20);
    }

    @Test
    void aBrowserInsistsOnAValidCertificateForAsLongAsItsCookieLasts() throws IOException {
        assertThat(send("POST /api/sign-in/link", FROM_PAGE).headers())
                .containsEntry("strict-transport-security", "max-age=86400");
    }

    @Test
    void floodsOfAViewerAndOfAnonymousClientsLeaveAnotherUsersStream() throws IOException {
        Response stream = send("GET /api/cluster/engine/events", "Cookie: __Host-panal=bea");
        Response first = send("GET /api/cluster/engine/events", AS_ANA);
        for (int count = 0; count < 100; count++) {
            send("GET /api/cluster/engine/events", AS_ANA);
        }
        for (int count = 0; count < 600; count++) {
            send("GET /", FROM_PAGE);
        }

        revocation.countDown();

        assertThat(stream.body()).hasContent("{}");
        assertThatThrownBy(first.body()::readAllBytes).isInstanceOf(IOException.class);
    }
}
