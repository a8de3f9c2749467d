package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What hosts go through over the years. The steps share three machines, which begin as managers; each step needs
/// the ones before it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MembershipIT {
    private static final String SWARM = "/var/lib/panal/swarm";
    private static final String MESH = "curl -sS -m 3 http://127.0.0.1:8080/";
    private static final String ROUTE =
            "curl -sS -m 3 --noproxy '*' --cacert /root/ca.pem --resolve db.test:443:127.0.0.1 https://db.test/";

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;
    private String control;
    private String rows;
    private boolean hasFailed;

    @RegisterExtension
    private final AfterEachCallback failures =
            test -> hasFailed |= test.getExecutionException().isPresent();

    @BeforeAll
    void joinWithoutNamingAddresses() throws IOException {
        control = Files.readString(Path.of("..", "setup", "machine-daemon"));
        place.create("one", "two", "three");
        registry = ImageRegistry.in(place, "busybox");
        place.inside("three", "mkdir -p %1$s && mount -t tmpfs -o size=100m small %1$s".formatted(SWARM))
                .must();
        docker("one", "swarm init").must();
        join("two", "manager");
        join("three", "manager");
    }

    @BeforeEach
    void stopAfterAFailure() {
        assertThat(hasFailed).as("an earlier step has failed").isFalse();
    }

    @AfterAll
    void clear() {
        try (place) {
            Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        }
    }

    @Test
    @Order(1)
    void aManagerWithAFullDiskHasNoVoteSoNoOtherMayGo() {
        place.inside("three", "cat /dev/zero >%s/ballast".formatted(SWARM));
        awaitSaid("three", "info -f {{.Swarm.Error}}", "is full");

        assertThat(docker("one", "node demote two").err()).contains("loss of quorum");
        awaitNode("three", "ready unreachable");
        awaitSaid("one", "doctor", "WRONG  quorum: only 2 of 3", "manager three runs, but does not vote: the disk of");
        assertThat(place.inside("two", "curl -s --unix-socket /run/docker.sock http://x/metrics")
                        .must())
                .contains("panal_swarm_managers{state=\"unreachable\"} 1");

        place.inside("three", "rm %s/ballast".formatted(SWARM)).must();
        awaitNode("three", "ready reachable");
    }

    @Test
    @Order(2)
    void aDaemonThatWasKilledBetweenItsNewKeyAndTheErasureErasesItsLog() {
        place.inside("three", "cp -a %1$s/raft %1$s/seat /root".formatted(SWARM))
                .must();
        docker("three", "node demote three").must();
        Eventually.asserted(() -> assertThat(place.inside(
                                "three",
                                "openssl x509 -noout -subject -in %s/certificates/swarm-node.crt".formatted(SWARM))
                        .must())
                .contains("swarm-worker"));
        daemon("three", "stop");
        place.inside("three", "cp -a /root/raft /root/seat " + SWARM).must();
        daemon("three", "start");

        Eventually.asserted(() ->
                place.inside("three", "test ! -e %s/raft".formatted(SWARM)).must());
        docker("three", "swarm leave").must();
        docker("one", "node rm three").must();
    }

    @Test
    @Order(3)
    void aManagerFollowsItsHostsAddressAndName() {
        String address = move("two", 150);
        place.inside("two", "hostname dos").must();

        awaitSaid(
                "one",
                "node inspect dos -f {{.Status.Addr}},{{.ManagerStatus.Addr}}",
                "%1$s,%1$s:2377".formatted(address));
        place.inside("two", "hostname two").must();
        awaitNode("two", "ready reachable");
        // Of two managers, each write needs both.
        docker("one", "node update --label-add rack=7 two").must();
    }

    @Test
    @Order(4)
    void aManagersCloneNeverOpensItsLog() {
        cloneTwo();

        assertThat(place.inside(
                                "three",
                                "tail -n +$(grep -n 'daemon ready' /var/log/panal.log | tail -n 1 | cut -d: -f1) /var/log/panal.log")
                        .must())
                .contains("START_AGENT")
                .doesNotContain("OPEN_LOG");
        docker("three", "swarm leave --force").must();
        docker("one", "node demote two").must();
        awaitNode("two", "ready");
    }

    @Test
    @Order(5)
    void aWorkersCloneRunsNothingAndBecomesANodeOfItsOwn() {
        place.docker(
                        "one",
                        "service",
                        "create",
                        "-d",
                        "--name=db",
                        "--constraint=node.labels.rack==7",
                        "--publish=8080:80",
                        "--label=io.panal.https=db.test:80",
                        "--stop-signal=KILL",
                        "--mount=type=volume,src=rows,dst=/rows",
                        registry.image("busybox"),
                        "sh",
                        "-c",
                        "test -e /rows/index.html || hostname >/rows/index.html; exec httpd -f -h /rows")
                .must();
        rows = Eventually.holds("the rows", () -> place.inside("one", MESH).out(), text -> !text.isEmpty());
        String container = place.docker("two", "ps", "-q").must();

        cloneTwo();
        daemon("three", "start");
        awaitSaid("three", "info", "seems to be a clone");

        assertThat(docker("three", "ps -aq").must()).isEmpty();
        docker("three", "swarm leave --force").must();
        join("three", "worker");
        assertThat(ask("one", "node ls --format {{.Hostname}},{{.Status}}").lines())
                .containsExactly("one,Ready", "three,Ready", "two,Ready");
        assertThat(place.docker("two", "ps", "-q").must()).isEqualTo(container);
        place.machine("kill", "three").must();
    }

    @Test
    @Order(6)
    void aWorkerFollowsItsHostsAddressWithItsOverlays() {
        String address = move("two", 151);

        awaitSaid("one", "node inspect two -f {{.Status.Addr}}", address);
        awaitRows(MESH);
    }

    @Test
    @Order(7)
    void theOnlyManagerPrintsItsNewAddressAndAJoinLeadsAWorkerThere() {
        daemon("one", "stop");
        String address = move("one", 152);
        daemon("one", "start");

        awaitSaid("one", "swarm join-token worker", address + ":2377");
        awaitSaid("two", "info", "reaches no leader", "docker swarm join");
        join("two", "worker");
        awaitRows(MESH);
    }

    @Test
    @Order(8)
    void aSwarmOutlivesAStartWithAClockThatIsAhead() {
        Eventually.asserted(
                () -> place.inside("one", "panal route ca >/root/ca.pem").must());
        awaitRows(ROUTE);
        daemon("one", "start +100d");
        Eventually.asserted(() -> assertThat(place.inside("one", ROUTE).err()).contains("not yet valid"));

        daemon("one", "start");

        awaitNode("one", "ready reachable");
        awaitRows(ROUTE);
    }

    @Test
    @Order(9)
    void aWorkerWhoseCertificateHasExpiredReturnsAsItself() {
        String id = docker("one", "node inspect two -f {{.ID}}").must();
        daemon("two", "start +100d");
        daemon("one", "start +100d");

        awaitSaid("two", "info", "Swarm: error", "certificate expired at", "docker swarm join --token");
        awaitSaid("one", "doctor", "node two is down: its certificate expired at", "docker swarm join");
        join("two", "worker");

        assertThat(ask("one", "node inspect two -f {{.ID}},{{.Status.State}},{{.Spec.Labels}}"))
                .isEqualTo(id + ",ready,map[rack:7]");
        awaitRows(MESH);
    }

    @Test
    @Order(10)
    void aForcedNewSwarmGetsItsSettingsAndKeepsTheOthers() {
        assertThat(docker("one", "swarm init --force-new-cluster --listen-addr 0.0.0.0:7946")
                        .err())
                .contains("cannot listen at");
        assertThat(docker("one", "swarm init --force-new-cluster --data-path-port 4790")
                        .err())
                .contains("keeps the swarm's networks");
        docker("one", "swarm update --task-history-limit 9").must();

        assertThat(docker("one", "swarm init --force-new-cluster --autolock --cert-expiry 48h")
                        .must())
                .contains("SWMKEY-1-");

        assertThat(docker("one", "info").must())
                .contains("Autolock Managers: true", "Expiry Duration: 2 days", "Task History Retention Limit: 9");
        Eventually.asserted(() -> place.inside("one", "grep -q SEALED %s/certificates/swarm-node.key".formatted(SWARM))
                .must());
    }

    private ProcessResult docker(String machine, String words) {
        return place.docker(machine, words.split(" "));
    }

    private String ask(String machine, String words) {
        return place.panal(machine, words.split(" ")).said().strip();
    }

    private void awaitSaid(String machine, String words, String... parts) {
        Eventually.asserted(() -> assertThat(ask(machine, words)).contains(parts));
    }

    private void awaitNode(String node, String expected) {
        Eventually.is(
                node,
                expected,
                () -> place.panal(
                                "one",
                                "node",
                                "inspect",
                                node,
                                "-f",
                                "{{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}")
                        .said()
                        .strip());
    }

    private void awaitRows(String request) {
        Eventually.is("the rows", rows, () -> place.inside("one", request).out());
    }

    /// Runs the line that the manager prints.
    private void join(String machine, String role) {
        docker(machine, docker("one", "swarm join-token " + role).must().replaceFirst("(?s).*docker ", ""))
                .must();
    }

    private void daemon(String machine, String words) {
        place.inside(machine, "set -- %s\n%s".formatted(words, control)).must();
    }

    private String move(String machine, int number) {
        String address = place.network() + number;
        place.inside(
                        machine,
                        "ip -4 address flush dev eth0 && ip address add %s/24 dev eth0 && ip route add default via %s"
                                .formatted(address, place.host()))
                .must();
        return address;
    }

    /// Gives `three` a copy of the identity and the volumes of `two`, and waits for its refusal.
    private void cloneTwo() {
        daemon("three", "stop");
        String data = "/proc/%d/root/var/lib/panal/";
        Commands.run(
                        "sh",
                        "-c",
                        "cd %s && cp -a swarm $(ls -d volumes) %s"
                                .formatted(
                                        data.formatted(place.process("two")), data.formatted(place.process("three"))))
                .must();
        daemon("three", "start");
        awaitSaid("three", "info", "Swarm: error", "seems to be a clone", "docker swarm leave --force");
    }
}
