package io.panal.proxy.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Dashboard;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a real HAProxy passes requests to the dashboard's socket, beside a route that matches any host.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = {"of this host", "3.0"})
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class DashboardRouteTest extends HaproxyHarness {
    private final AtomicInteger questions = new AtomicInteger();
    private volatile String admission = "ready";
    private LineServer daemon;

    @BeforeAll
    static void prepare() throws Throwable {
        enterNamespace();
    }

    @BeforeEach
    void serveDashboard() throws Exception {
        dashboard = Optional.of(Dashboard.at("a.test"));
        serve(List.of(spec(
                "any",
                Map.of(
                        "traefik.enable",
                        "true",
                        "traefik.http.routers.r.rule",
                        "PathPrefix(`/api`)",
                        "traefik.http.services.s.loadbalancer.server.port",
                        "1"))));
        daemon = new LineServer(
                testDirectory.resolve("run/empty/wake.sock"),
                _ -> questions.incrementAndGet() < 4 ? "wait" : admission);
        daemon.setListening(true);
    }

    @AfterEach
    void stopDaemon() {
        daemon.stop();
    }

    private static String curl(String words) throws IOException {
        return run("curl -sk --no-progress-meter --cacert /dev/null -m 60 --connect-to ::127.0.0.1: " + words);
    }

    @Test
    void aRequestWaitsForTheProcessAndBringsOnlyItsRealAddress() throws Exception {
        Process page = new ProcessBuilder(
                        "node",
                        "-e",
                        """
                require('http').createServer((request, response) => response.end(request.headers['x-forwarded-for']))
                    .listen({path: process.argv[1], writableAll: true}, () => console.log('ready'))
                """,
                        testDirectory.resolve("run/empty/dashboard.sock").toString())
                .start();
        try {
            assertThat(page.inputReader().readLine()).isEqualTo("ready");
            assertThat(curl("https://www.a.test/api")).contains("not available right now");

            for (String protocol : List.of("--http2 -d x", "--http2", "--http1.1")) {
                assertThat(curl(protocol + " --interface 127.0.1.1 -H x-forwarded-for:192.0.2.1 https://a.test/api"))
                        .isEqualTo("127.0.1.1");
            }
            assertThat(questions).hasValue(6);
        } finally {
            page.destroyForcibly();
        }
    }

    @Test
    void aFloodIsLimitedForItsAddressBeforeItReachesTheDaemon() throws IOException {
        admission = "failed";

        assertThat(curl("-Z 'https://a.test/[1-3000]'")).contains("Too many requests");
        assertThat(questions).hasValueBetween(1000, 2999);
        assertThat(curl("--interface 127.0.1.1 https://a.test/")).contains("cannot serve the dashboard");
    }
}
