package io.panal.proxy.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.kernel.testing.RequiresRoot;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares Panal's routes with a real Traefik: `compare.js` sends the same requests to an application through
/// both proxies.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = {"of this host", "3.0"})
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class TraefikComparisonTest extends HaproxyHarness {
    private static final String TRAEFIK = "/var/cache/panal/traefik";
    private static final Path RESOURCES = Path.of("src/test/resources");

    private static Process traefik;

    /// A documented difference between Panal's proxy and Traefik.
    ///
    /// @param row the first cell of the manual's table row that describes the difference
    /// @param pattern a regex for the matching output lines of `compare.js`
    private record KnownDifference(String row, String pattern) {}

    @BeforeAll
    static void startTraefik() throws Throwable {
        assertThat(run("../../setup/test-program traefik %s && echo installed".formatted(TRAEFIK)))
                .endsWith("installed");
        enterNamespace();
        traefik = new ProcessBuilder(
                        TRAEFIK + "/bin/traefik",
                        "--global.checkNewVersion=false",
                        "--entryPoints.websecure.address=127.0.0.2:8443",
                        "--providers.file.filename=" + RESOURCES.resolve("traefik.yaml"))
                .redirectOutput(Path.of("target/traefik.log").toFile())
                .redirectErrorStream(true)
                .start();
        await(() -> run("curl -sk -H host:a.test https://127.0.0.2:8443").equals("Bad Gateway"));
    }

    @AfterAll
    static void stopTraefik() {
        traefik.destroyForcibly();
    }

    /// Verifies that the proxy retries a GET or HEAD when a task closes a reused connection, but only if the
    /// service has a single task.
    ///
    /// An NTLM header forces the reuse of backend connections without load; on a busy node, connections are reused
    /// for all clients.
    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource({
        "GET, 127.0.0.1, true",
        "HEAD, 127.0.0.1, true",
        "POST, 127.0.0.1, false",
        "GET, 127.0.0.1 127.0.0.3, false"
    })
    void aReadThatMeetsAClosingConnectionIsRepeatedUnlessItCouldReachAnotherTask(
            String method, String addresses, boolean isRepeated) throws Exception {
        var deliveries = new AtomicInteger();
        HttpServer application = HttpServer.create(new InetSocketAddress(0), 0, "/", exchange -> {
            if (deliveries.incrementAndGet() != 2) {
                exchange.sendResponseHeaders(204, -1);
            }
            exchange.close();
        });
        application.start();
        try {
            taskAddresses = List.of(addresses.split(" ", -1));
            serve("a.test:" + application.getAddress().getPort());

            String responses = run("""
                    printf '%%s / HTTP/1.1\\nHost: a.test\\n%%s\\n\\n' GET 'Authorization: NTLM a' %s 'Connection: close' |
                        openssl s_client -quiet -crlf -servername a.test 127.0.0.1:443 2>/dev/null | grep -c ' 204 '
                    """.formatted(method));

            assertThat(responses).isEqualTo(isRepeated ? "2" : "1");
            assertThat(deliveries).hasValue(isRepeated ? 3 : 2);
        } finally {
            application.stop(0);
        }
    }

    @Test
    void eachDifferenceFromTraefikIsARowOfTheManual() throws Exception {
        serve("a.test:8080", "a.test/guarded:8080|auth=login:8080/auth|auth.headers=Authorization");
        List<KnownDifference> known = Files.readAllLines(RESOURCES.resolve("differences.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" +=> ", 2))
                .map(parts -> new KnownDifference(parts[0], parts[1]))
                .toList();

        List<String> lines =
                run("node " + RESOURCES.resolve("compare.js")).lines().toList();

        assertThat(lines).last().asString().matches("compared [0-9]{3} exchanges");
        List<String> differences = lines.subList(0, lines.size() - 1);
        assertThat(differences)
                .filteredOn(line -> known.stream().noneMatch(difference -> line.matches(difference.pattern())))
                .isEmpty();
        assertThat(differences).anyMatch(line -> line.contains("X-Made-Up"));
        assertThat(Files.readString(Path.of("../../docs/reference/traefik.md")))
                .contains(known.stream()
                        .map(difference -> "| " + difference.row() + " |")
                        .toList());
    }
}
