package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs the manual's guides on three servers as a reader would: in sequence, in a shell on `server-1`.
///
/// A block that begins with `# on NAME` switches the server. `-Dpanal.rewrite=true` writes the outputs into the
/// pages.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManualIT {
    private static final String FIRST = "server-1";
    private static final List<String> SERVERS = List.of(FIRST, "server-2", "server-3");
    private static final List<String> GUIDES_WITHOUT_FAULTS = List.of(
            "start/servers.md",
            "guides/deploy-a-stack.md",
            "guides/rotate-a-secret.md",
            "guides/troubleshoot.md",
            "guides/https.md",
            "guides/scale.md",
            "guides/share-images.md",
            "guides/schedule-a-job.md",
            "guides/database.md",
            "guides/back-up-a-volume.md",
            "guides/environments.md",
            "guides/change-a-database.md",
            "guides/alerts.md",
            "guides/servers.md");
    private static final Pattern SERVER = Pattern.compile("```sh\n# on (\\S+)\n");
    private static final Pattern TOKEN = Pattern.compile("SWMTKN\\S+");

    private final MachineFixture place = MachineFixture.make();
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private ImageRegistry registry;
    private HttpServer chat;
    private Process s3;
    private String repository;

    @BeforeAll
    void prepare() throws IOException {
        place.create(SERVERS.toArray(String[]::new));
        // Caches the addresses, because a powered-off machine reports no address.
        SERVERS.forEach(place::address);
        registry =
                ImageRegistry.start(place, "library/nginx", "library/postgres", "library/" + ImageRegistry.postgres());
        s3 = new ProcessBuilder(
                        "../setup/s3-server", place.storage().resolve("s3").toString(), place.host())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        chat = HttpServer.create(new InetSocketAddress(place.host(), 0), 0);
        chat.createContext("/", exchange -> {
            messages.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        chat.start();
        runOnManager("swarm", "init", "--advertise-addr", place.address(FIRST));
        String token = runOnManager("swarm", "join-token", "-q", "manager");
        for (String other : SERVERS.subList(1, 3)) {
            place.panal(other, "swarm", "join", "--token", token, place.address(FIRST) + ":2377")
                    .requireSuccess();
        }
        Eventually.untilAsserted(
                () -> assertThat(runOnManager("node", "ls", "--format", "{{.Status}}{{.ManagerStatus}}")
                                .lines())
                        .containsExactlyInAnyOrder("ReadyLeader", "ReadyReachable", "ReadyReachable"));
        repository = Files.readString(Path.of(s3.inputReader().readLine())).replaceFirst("RESTIC_PASSWORD=.*\n?", "");
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(chat).ifPresent(server -> server.stop(0));
        Optional.ofNullable(s3).ifPresent(Process::destroy);
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        place.close();
    }

    /// The guides build on each other, so they are one test.
    @Test
    void aReaderFollowsTheGuidesFromTheFirstServerToTheLastRecovery() throws IOException {
        failOverToTheStandby();
        for (String page : GUIDES_WITHOUT_FAULTS) {
            runGuide(page);
        }
        prepareTheShopAndLoseAServer();
        recoverFromALostNodeAndQuorum();
    }

    private void prepareTheShopAndLoseAServer() throws IOException {
        messages.clear();
        runGuide("start/production.md", () -> {
            assertThatTheShopIsReady();
            awaitFreshStandby("shop_db");
            place.machine("kill", "server-3").requireSuccess();
        });

        assertThat(runOnManager("volume", "inspect", "-f", "{{.Hostname}}", "shop_db"))
                .isNotEqualTo("server-3");
    }

    private void assertThatTheShopIsReady() {
        assertThat(runOnManager("volume", "ls", "--format", "{{.Name}} {{.Proven}}"))
                .contains("shop_db")
                .doesNotContain("Never");
        assertThat(messages).isNotEmpty();
        assertThat(runOnManager("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
                .contains("shop_db 1/1")
                .containsPattern("shop_web \\d+/([3-9]|10)");
    }

    private void failOverToTheStandby() throws IOException {
        runGuide(
                "guides/standby.md",
                () -> awaitFreshStandby("till_db"),
                () -> place.machine("kill", "server-3").requireSuccess(),
                () -> place.machine("start", "server-3").requireSuccess());
        Eventually.untilAsserted(
                () -> assertThat(runOnManager("volume", "ls", "-q")).isEmpty());
    }

    private void awaitFreshStandby(String volume) {
        moveToLastServer(volume);
        place.awaitStandby(FIRST, volume);
    }

    private void moveToLastServer(String volume) {
        if (!runOnManager("volume", "inspect", "-f", "{{.Hostname}}", volume).equals("server-3")) {
            runOnManager("volume", "move", volume, "server-3");
        }
    }

    private void recoverFromALostNodeAndQuorum() throws IOException {
        place.machine("start", "server-3").requireSuccess();
        String withoutStandby = "sed '/standby:/d; /takeover:/d' /root/compose.yaml | panal stack deploy -c - shop";
        place.runInside(FIRST, withoutStandby, Duration.ofMinutes(5)).requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(runOnManager("node", "ls", "--format", "{{.Status}}{{.ManagerStatus}}")
                                .lines())
                        .containsExactlyInAnyOrder("ReadyLeader", "ReadyReachable", "ReadyReachable"));
        moveToLastServer("shop_db");
        place.machine("kill", "server-3").requireSuccess();

        runGuide("guides/recovery.md", () -> place.machine("kill", "server-2").requireSuccess());

        assertThat(runOnManager("node", "ls", "-q")).hasLineCount(1);
    }

    private String runOnManager(String... words) {
        return place.panal(FIRST, words).requireSuccess();
    }

    /// Runs the commands of a manual page, and compares the output with the page. Each `# on NAME` block begins a
    /// new part.
    ///
    /// @param actionsBetweenParts the reader's actions before the second part and before each later part
    private void runGuide(String name, Runnable... actionsBetweenParts) throws IOException {
        Iterator<Runnable> next = List.of(actionsBetweenParts).iterator();
        Path page = Guide.page(name);
        String printed = "";
        for (String part : Guide.read(page).split("(?=" + SERVER + ")", -1)) {
            String token = firstMatch(TOKEN, printed).map(MatchResult::group).orElse("");
            String script = Guide.script(
                    part.lines().toList(),
                    Path.of("/root"),
                    line -> adaptToTestEnvironment(line).replace("--token TOKEN", "--token " + token));
            String server =
                    firstMatch(SERVER, part).map(found -> found.group(1)).orElse(FIRST);
            printed += place.runInside(server, Guide.LONGER_WAITS + script, Duration.ofMinutes(10))
                            .requireSuccess() + "\n";
            if (next.hasNext()) {
                next.next().run();
            }
        }
        for (int i = 0; i < SERVERS.size(); i++) {
            String real = place.address(SERVERS.get(i));
            String documentedAddress = "10.0.0." + (i + 1);
            // A column of a table keeps its width.
            printed = printed.replace(
                            real + "   ",
                            documentedAddress + " ".repeat(real.length() - documentedAddress.length() + 3))
                    .replace(real, documentedAddress);
        }
        Guide.compare(page, printed);
    }

    private static Optional<MatchResult> firstMatch(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst();
    }

    /// Replaces the placeholders in a line of a guide with the test's values, and PostgreSQL 15 with the version
    /// in this host's Debian.
    private String adaptToTestEnvironment(String line) {
        if (line.matches("AWS_\\w+=YOUR_\\w+")) {
            return "";
        }
        String hooks = "http://%s:%d/".formatted(place.host(), chat.getAddress().getPort());
        return Pattern.compile("10\\.0\\.0\\.([123])\\b")
                .matcher(line)
                .replaceAll(address -> place.address("server-" + address.group(1)))
                .replace("RESTIC_REPOSITORY=s3:https://s3.example.com/backups", repository)
                .replaceFirst("https://(chat|watch)\\.example\\.com/", hooks)
                .replace("10.0.0.10", place.host().replaceFirst("\\d+$", "10"))
                .replace("YOUR_PASSWORD", UUID.randomUUID().toString())
                .replace("postgres:15", ImageRegistry.postgres());
    }
}
