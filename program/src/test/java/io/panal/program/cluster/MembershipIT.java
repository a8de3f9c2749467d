package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests swarm membership through the incidents of a host's lifetime: full disks, address changes, clones, clock
/// jumps and expired certificates.
///
/// The three machines begin as managers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MembershipIT {
    private static final String SWARM = "/var/lib/panal/swarm";
    private static final String MESH = "curl -sS -m 3 http://127.0.0.1:8080/";
    private static final String ROUTE =
            "curl -sS -m 3 --noproxy '*' --cacert /root/ca.pem --resolve db.test:443:127.0.0.1 https://db.test/";

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;
    private String control;
    private String rows;

    @BeforeAll
    void joinWithoutNamingAddresses() throws IOException {
        control = Files.readString(Path.of("..", "setup", "machine-daemon"));
        place.create("one", "two", "three");
        registry = ImageRegistry.start(place, "busybox");
        place.runInside("three", "mkdir -p %1$s && mount -t tmpfs -o size=100m small %1$s".formatted(SWARM))
                .requireSuccess();
        docker("one", "swarm init").requireSuccess();
        join("two", "manager");
        join("three", "manager");
    }

    @AfterAll
    void tearDown() {
        try (place) {
            Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        }
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void theSwarmKeepsItsMembersThroughFaultsOfTheirHosts() {
        aManagerWithAFullDiskHasNoVoteSoNoOtherMayBeDemoted();
        aDaemonThatWasKilledBetweenItsNewKeyAndTheErasureErasesItsLog();
        aManagerFollowsItsHostsAddressAndName();
        aManagersCloneNeverOpensItsLog();
        aWorkersCloneRunsNothingAndBecomesANodeOfItsOwn();
        aWorkerFollowsItsHostsAddressWithItsOverlays();
        theOnlyManagerPrintsItsNewAddressAndAWorkerRejoinsThere();
        aSwarmOutlivesAStartWithAClockThatIsAhead();
        aWorkerWithAnExpiredCertificateRejoinsWithTheSameId();
        aForcedNewSwarmGetsItsSettingsAndKeepsTheOthers();
    }

    private void aManagerWithAFullDiskHasNoVoteSoNoOtherMayBeDemoted() {
        place.runInside("three", "cat /dev/zero >%s/ballast".formatted(SWARM));
        awaitOutput("three", "info -f {{.Swarm.Error}}", "is full");

        assertThat(docker("one", "node demote two").err()).contains("loss of quorum");
        awaitNode("three", "ready unreachable");
        awaitOutput(
                "one", "doctor", "WRONG  quorum: only 2 of 3", "manager three runs, but does not vote: the disk of");
        assertThat(place.runInside("two", "curl -s --unix-socket /run/docker.sock http://x/metrics")
                        .requireSuccess())
                .contains("panal_swarm_managers{state=\"unreachable\"} 1");

        place.runInside("three", "rm %s/ballast".formatted(SWARM)).requireSuccess();
        awaitNode("three", "ready reachable");
    }

    private void aDaemonThatWasKilledBetweenItsNewKeyAndTheErasureErasesItsLog() {
        place.runInside("three", "cp -a %1$s/raft %1$s/seat /root".formatted(SWARM))
                .requireSuccess();
        docker("three", "node demote three").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(place.runInside(
                                "three",
                                "openssl x509 -noout -subject -in %s/certificates/swarm-node.crt".formatted(SWARM))
                        .requireSuccess())
                .contains("swarm-worker"));
        controlDaemon("three", "stop");
        place.runInside("three", "cp -a /root/raft /root/seat " + SWARM).requireSuccess();
        controlDaemon("three", "start");

        Eventually.untilAsserted(() ->
                place.runInside("three", "test ! -e %s/raft".formatted(SWARM)).requireSuccess());
        docker("three", "swarm leave").requireSuccess();
        docker("one", "node rm three").requireSuccess();
    }

    private void aManagerFollowsItsHostsAddressAndName() {
        String address = changeAddress("two", 150);
        place.runInside("two", "hostname dos").requireSuccess();

        awaitOutput(
                "one",
                "node inspect dos -f {{.Status.Addr}},{{.ManagerStatus.Addr}}",
                "%1$s,%1$s:2377".formatted(address));
        place.runInside("two", "hostname two").requireSuccess();
        awaitNode("two", "ready reachable");
        // Of two managers, each write needs both.
        docker("one", "node update --label-add rack=7 two").requireSuccess();
    }

    private void aManagersCloneNeverOpensItsLog() {
        cloneTwo();

        assertThat(place.runInside(
                                "three",
                                "tail -n +$(grep -n 'daemon ready' /var/log/panal.log | tail -n 1 | cut -d: -f1) /var/log/panal.log")
                        .requireSuccess())
                .contains("START_AGENT")
                .doesNotContain("OPEN_LOG");
        docker("three", "swarm leave --force").requireSuccess();
        docker("one", "node demote two").requireSuccess();
        awaitNode("two", "ready");
    }

    private void aWorkersCloneRunsNothingAndBecomesANodeOfItsOwn() {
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
                .requireSuccess();
        rows = Eventually.awaitMatch(
                "the rows", () -> place.runInside("one", MESH).out(), text -> !text.isEmpty());
        String container = place.docker("two", "ps", "-q").requireSuccess();

        cloneTwo();
        controlDaemon("three", "start");
        awaitOutput("three", "info", "seems to be a clone");

        assertThat(docker("three", "ps -aq").requireSuccess()).isEmpty();
        docker("three", "swarm leave --force").requireSuccess();
        join("three", "worker");
        assertThat(panalOutput("one", "node ls --format {{.Hostname}},{{.Status}}")
                        .lines())
                .containsExactly("one,Ready", "three,Ready", "two,Ready");
        assertThat(place.docker("two", "ps", "-q").requireSuccess()).isEqualTo(container);
        place.machine("kill", "three").requireSuccess();
    }

    private void aWorkerFollowsItsHostsAddressWithItsOverlays() {
        String address = changeAddress("two", 151);

        awaitOutput("one", "node inspect two -f {{.Status.Addr}}", address);
        awaitRows(MESH);
    }

    private void theOnlyManagerPrintsItsNewAddressAndAWorkerRejoinsThere() {
        controlDaemon("one", "stop");
        String address = changeAddress("one", 152);
        controlDaemon("one", "start");

        awaitOutput("one", "swarm join-token worker", address + ":2377");
        awaitOutput("two", "info", "reaches no leader", "docker swarm join");
        join("two", "worker");
        awaitRows(MESH);
    }

    private void aSwarmOutlivesAStartWithAClockThatIsAhead() {
        Eventually.untilAsserted(
                () -> place.runInside("one", "panal route ca >/root/ca.pem").requireSuccess());
        awaitRows(ROUTE);
        controlDaemon("one", "start +100d");
        Eventually.untilAsserted(
                () -> assertThat(place.runInside("one", ROUTE).err()).contains("not yet valid"));

        controlDaemon("one", "start");

        awaitNode("one", "ready reachable");
        awaitRows(ROUTE);
    }

    private void aWorkerWithAnExpiredCertificateRejoinsWithTheSameId() {
        String id = docker("one", "node inspect two -f {{.ID}}").requireSuccess();
        controlDaemon("two", "start +100d");
        controlDaemon("one", "start +100d");

        awaitOutput("two", "info", "Swarm: error", "certificate expired at", "docker swarm join --token");
        awaitOutput("one", "doctor", "node two is down: its certificate expired at", "docker swarm join");
        join("two", "worker");

        assertThat(panalOutput("one", "node inspect two -f {{.ID}},{{.Status.State}},{{.Spec.Labels}}"))
                .isEqualTo(id + ",ready,map[rack:7]");
        awaitRows(MESH);
    }

    private void aForcedNewSwarmGetsItsSettingsAndKeepsTheOthers() {
        assertThat(docker("one", "swarm init --force-new-cluster --listen-addr 0.0.0.0:7946")
                        .err())
                .contains("cannot listen at");
        assertThat(docker("one", "swarm init --force-new-cluster --data-path-port 4790")
                        .err())
                .contains("keeps the swarm's networks");
        docker("one", "swarm update --task-history-limit 9").requireSuccess();

        assertThat(docker("one", "swarm init --force-new-cluster --autolock --cert-expiry 48h")
                        .requireSuccess())
                .contains("SWMKEY-1-");

        assertThat(docker("one", "info").requireSuccess())
                .contains("Autolock Managers: true", "Expiry Duration: 2 days", "Task History Retention Limit: 9");
        Eventually.untilAsserted(
                () -> place.runInside("one", "grep -q SEALED %s/certificates/swarm-node.key".formatted(SWARM))
                        .requireSuccess());
    }

    private ProcessResult docker(String machine, String words) {
        return place.docker(machine, words.split(" "));
    }

    private String panalOutput(String machine, String words) {
        return place.panal(machine, words.split(" ")).output().strip();
    }

    private void awaitOutput(String machine, String words, String... parts) {
        Eventually.untilAsserted(() -> assertThat(panalOutput(machine, words)).contains(parts));
    }

    private void awaitNode(String node, String expected) {
        Eventually.awaitEqual(
                node,
                expected,
                () -> place.panal(
                                "one",
                                "node",
                                "inspect",
                                node,
                                "-f",
                                "{{.Status.State}} {{with .ManagerStatus}}{{.Reachability}}{{end}}")
                        .output()
                        .strip());
    }

    private void awaitRows(String request) {
        Eventually.awaitEqual(
                "the rows", rows, () -> place.runInside("one", request).out());
    }

    /// Joins the machine to the swarm with the command that `docker swarm join-token` prints.
    private void join(String machine, String role) {
        docker(
                        machine,
                        docker("one", "swarm join-token " + role)
                                .requireSuccess()
                                .replaceFirst("(?s).*docker ", ""))
                .requireSuccess();
    }

    private void controlDaemon(String machine, String words) {
        place.runInside(machine, "set -- %s\n%s".formatted(words, control)).requireSuccess();
    }

    private String changeAddress(String machine, int number) {
        String address = place.network() + number;
        place.runInside(
                        machine,
                        "ip -4 address flush dev eth0 && ip address add %s/24 dev eth0 && ip route add default via %s"
                                .formatted(address, place.host()))
                .requireSuccess();
        return address;
    }

    /// Copies the identity and volumes of machine `two` to machine `three`, and waits until `three` is rejected as
    /// a clone.
    private void cloneTwo() {
        controlDaemon("three", "stop");
        String data = "/proc/%d/root/var/lib/panal/";
        Commands.run(
                        "sh",
                        "-c",
                        "cd %s && cp -a swarm $(ls -d volumes) %s"
                                .formatted(
                                        data.formatted(place.initPid("two")), data.formatted(place.initPid("three"))))
                .requireSuccess();
        controlDaemon("three", "start");
        awaitOutput("three", "info", "Swarm: error", "seems to be a clone", "docker swarm leave --force");
    }
}
