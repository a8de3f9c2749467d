package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// One pass through Panal on one cluster: a user makes the lab, does the challenge, and goes on with its stack.
///
/// Each test builds on those before it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LabIT {
    private static final List<String> MANAGERS =
            List.of("docker-swarm-manager-1", "docker-swarm-manager-2", "docker-swarm-manager-3");
    private static final String FIRST = MANAGERS.getFirst();
    private static final Duration TIMEOUT = Duration.ofMinutes(12);

    /// Beginnings of output lines: while machines are created, nodes join and tasks start.
    private static final List<String> MOMENTS =
            List.of("  $ panal machine create", "4. Join the managers", "7. Scale it");

    private final Place place = Place.make();

    @TempDir
    private Path outputs;

    @AfterAll
    void clear() {
        lab("rm");
        place.close();
    }

    @Test
    @Order(1)
    void aLabThatCannotBeFinishedSaysWhyAndHowToGoOn() throws Exception {
        Ran failed = lab("--cidr", place.network() + "1/29");
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.err().lines())
                .anyMatch(line -> line.contains("no free address"))
                .last()
                .isEqualTo("When you have solved this, panal lab continues from here, panal lab rm removes the lab.");
        lab("rm").must();
        leavesNothing();
    }

    @Test
    @Order(2)
    void anInterruptedLabSaysHowToGoOnAndGoesOn() throws Exception {
        for (String moment : MOMENTS) {
            interruptAt(moment);
        }

        Ran ran = lab("--cidr", place.cidr());

        assertThat(ran.must()).contains("every address serves the same page").contains("The lab is ready");
        assertThat(ran.out()).contains("5. Join the workers").contains("6 already running");
        assertThat(lab("status").must()).contains("docker-swarm-worker-3", " Leader ", "10/10");
    }

    @Test
    @Order(3)
    void aStoppedLabStartsAgain() {
        assertThat(lab("stop").must()).contains("6 machines are off");
        assertThat(lab("start").must()).contains(" Leader ").doesNotContain(" Down ");
    }

    /// The exercise itself checks the content of the pages.
    @Test
    @Order(4)
    void theChallengesStackIsBuiltDeployedAndReachedByItsRoute() {
        assertThat(lab("challenge").must())
                .contains("¡Hola, mundo!", "Reach the frontend at https://greetings.test", "The challenge is done");
        // Each backend that the next tests restart costs seconds.
        place.docker(FIRST, "service", "scale", "-d", "challenge_backend=1").must();
    }

    /// An empty database would fill itself with the other greetings again, so this test adds one.
    @Test
    @Order(5)
    void theDatabaseMovesWithItsRows() {
        String insert = "INSERT INTO greeting VALUES ('it', 'Ciao, mondo')";
        place.docker(FIRST, "exec", "challenge_database.1", "psql", "-U", "greetings", "-c", insert)
                .must();
        String source = place.panal(
                        FIRST,
                        "service",
                        "ps",
                        "-f",
                        "desired-state=running",
                        "--format",
                        "{{.Node}}",
                        "challenge_database")
                .must();
        String target = managerBut(source);

        place.panal(FIRST, "volume", "move", "challenge_data", target).must();

        awaitItalian(target);
        assertThat(place.docker(target, "ps", "-q", "-f", "name=challenge_database")
                        .must())
                .isNotEmpty();
        assertThat(place.docker(source, "ps", "-q", "-f", "name=challenge_database")
                        .must())
                .isEmpty();
    }

    @Test
    @Order(6)
    void aKilledLeaderIsReplacedAndComesBack() {
        String leader = nodes(FIRST).replaceFirst("(?s).*?(\\S+) Ready Leader.*", "$1");
        String other = managerBut(leader);

        place.machine("kill", leader).must();

        Eventually.asserted(
                () -> assertThat(nodes(other)).contains(" Leader").doesNotContain(leader + " Ready Leader"));
        place.docker(other, "service", "scale", "-d", "nginx_server=2").must();
        place.machine("start", leader).must();
        Eventually.asserted(() -> assertThat(nodes(leader)).doesNotContain("Down", "Unknown", "Unreachable"));
        awaitReplicas(leader, "nginx_server", "2/2");
        awaitItalian(leader);
    }

    @Test
    @Order(7)
    void theDashboardShowsTheStackInABrowserAndChangesIt() throws Exception {
        awaitReplicas(FIRST, "challenge_frontend", "2/2");
        try (var dashboard = PageServer.start(outputs.resolve("dashboard.log"), place.byNetwork(FIRST), "dashboard")) {
            dashboard.run("lab.mjs").must();
        }
        awaitReplicas(FIRST, "challenge_frontend", "3/3");
    }

    @Test
    @Order(8)
    void aRemovedLabLeavesNothing() throws IOException {
        assertThat(lab("rm").must()).contains("6 machines removed");
        leavesNothing();
    }

    private static String managerBut(String machine) {
        return machine.equals(FIRST) ? MANAGERS.getLast() : FIRST;
    }

    private String nodes(String manager) {
        return place.panal(manager, "node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")
                .must();
    }

    private void awaitReplicas(String manager, String service, String wanted) {
        place.panal(manager, "service", "inspect", service).must();
        Eventually.is(
                service,
                wanted,
                () -> place.panal(manager, "service", "ls", "-f", "name=" + service, "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }

    /// The request passes the machine's proxy, a frontend, a backend and the database.
    private void awaitItalian(String machine) {
        String root = place.panal(machine, "route", "ca").must();
        String curl =
                "echo \"$0\" | curl -sS -m 5 --cacert /dev/stdin --connect-to ::$1: https://greetings.test/api/greetings/it";
        Eventually.asserted(() -> assertThat(Commands.run("sh", "-c", curl, root, place.address(machine))
                        .must())
                .contains("Ciao, mondo"));
    }

    /// Does what a terminal does at Ctrl-C: signals every process in the foreground. In a shell's background, where
    /// tests may run, processes ignore the signal.
    private void interruptAt(String moment) throws IOException, InterruptedException {
        Path out = Files.createTempFile(outputs, "lab", ".out");
        Path err = Files.createTempFile(outputs, "lab", ".err");
        ProcessBuilder builder = new ProcessBuilder(
                        "setsid",
                        "env",
                        "--default-signal=INT",
                        place.launcher().toString(),
                        "lab",
                        "--cidr",
                        place.cidr())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment());
        Process lab = builder.start();
        Eventually.holds(
                "the line " + moment, () -> read(out), said -> said.lines().anyMatch(line -> line.startsWith(moment)));
        // This process leads the group that setsid created.
        Commands.run("kill", "-INT", "--", "-" + lab.pid()).must();

        assertThat(lab.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lab.exitValue()).as(moment).isEqualTo(130);
        assertThat(read(err).strip())
                .as(moment)
                .endsWith("Interrupted: panal lab continues from here, panal lab rm removes the lab.");
    }

    /// There is no process, mount, address, firewall rule or file of the lab.
    private void leavesNothing() throws IOException {
        String storage = place.storage().toString();
        try (Stream<ProcessHandle> processes = ProcessHandle.allProcesses()) {
            assertThat(processes.filter(process -> commandLine(process).contains(storage)))
                    .as("processes")
                    .isEmpty();
        }
        assertThat(read(Path.of("/proc/self/mountinfo"))).doesNotContain(storage);
        assertThat(Commands.run("ip", "-o", "addr").must()).doesNotContain(place.network());
        assertThat(Commands.run("nft", "list", "ruleset").must()).doesNotContain(place.network());
        assertThat(Path.of(storage + "-lab")).doesNotExist();
        assertThat(place.storage()).doesNotExist();
    }

    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Ran lab(String... words) {
        List<String> line = new ArrayList<>(List.of(place.launcher().toString(), "lab"));
        line.addAll(List.of(words));
        return Commands.run(environment(), line, TIMEOUT);
    }

    private Map<String, String> environment() {
        return Map.of("MACHINE_STORAGE_PATH", place.storage().toString());
    }
}
