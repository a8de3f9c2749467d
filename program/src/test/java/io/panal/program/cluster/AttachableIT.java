package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Users' own containers on an overlay of the swarm, started by the docker client on a manager and on workers.
@OnSharedCluster
class AttachableIT {
    private static final String NAME = "attachable";
    /// Has room for one service with one task, and for three containers.
    private static final String SUBNET = "10.78.0.0/29";

    private static final List<String> PLACES = List.of("manager-2", "worker-1", "worker-2");

    private final Cluster cluster;
    private final MachineFixture place;

    AttachableIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @BeforeEach
    void makeNetwork() {
        cluster.docker("network", "create", "-d", "overlay", "--attachable", "--subnet", SUBNET, NAME)
                .must();
    }

    @AfterEach
    void clear() {
        PLACES.forEach(machine -> place.docker(machine, "rm", "-f", called(machine)));
        cluster.remove(NAME);
        Eventually.asserted(
                () -> assertThat(cluster.docker("network", "rm", NAME).isWell()).isTrue());
    }

    private static String called(String machine) {
        return "guest-of-" + machine;
    }

    private ProcessResult run(String machine, String... options) {
        List<String> words = new ArrayList<>(List.of("run", "-d", "--name", called(machine)));
        words.addAll(List.of(options));
        words.addAll(List.of(cluster.image("busybox"), "sleep", "600"));
        return place.docker(machine, words.toArray(String[]::new));
    }

    private ProcessResult inside(String machine, String... words) {
        List<String> all = new ArrayList<>(List.of("exec", called(machine)));
        all.addAll(List.of(words));
        return place.docker(machine, all.toArray(String[]::new));
    }

    private ProcessResult ping(String machine, String name) {
        return inside(machine, "ping", "-c", "1", "-W", "2", name);
    }

    @Test
    void containersOnAllNodesFindEachOtherAndTheServicesAndGiveTheirAddressesBack() {
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        NAME,
                        "--network",
                        NAME,
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        "echo it works >/tmp/index.html; exec httpd -f -p 80 -h /tmp")
                .must();
        cluster.awaitRunning(NAME, 1);
        run("manager-2", "--network", NAME, "--network-alias", "first").must();
        run("worker-1", "--network", NAME).must();
        run("worker-2").must();
        place.docker("worker-2", "network", "connect", NAME, called("worker-2")).must();

        for (String from : PLACES) {
            for (String to : PLACES) {
                Eventually.asserted(() -> ping(from, called(to)).must());
            }
            Eventually.asserted(() -> ping(from, "first").must());
            Eventually.is(
                    "the service's page",
                    "it works",
                    () -> inside(from, "wget", "-qO-", "http://" + NAME + "/")
                            .out()
                            .strip());
        }
        assertThat(cluster.docker("network", "rm", NAME).said()).contains("is in use by");
        assertThat(place.docker("worker-1", "run", "--rm", "--network", NAME, cluster.image("busybox"), "true")
                        .said())
                .contains("network " + NAME + " has no free address: 5 of 5 are in use");

        place.docker("worker-2", "network", "disconnect", NAME, called("worker-2"))
                .must();
        Eventually.asserted(
                () -> place.docker("worker-1", "run", "--rm", "--network", NAME, cluster.image("busybox"), "true")
                        .must());
    }

    @Test
    void whoIsTakenOffAndPutBackAtOnceHasTheAddressThatItAsksFor() {
        run("manager-2", "--network", NAME).must();
        run("worker-1", "--network", NAME).must();
        place.docker("worker-1", "network", "disconnect", NAME, called("worker-1"))
                .must();
        assertThat(place.docker("worker-1", "network", "connect", "--ip6", "fd00::5", NAME, called("worker-1"))
                        .err())
                .contains("cannot choose an IPv6 address in network " + NAME);
        place.docker("worker-1", "network", "connect", NAME, called("worker-1")).must();
        for (String address : List.of("10.78.0.6", "10.78.0.5")) {
            place.docker("worker-1", "network", "disconnect", NAME, called("worker-1"))
                    .must();
            place.docker("worker-1", "network", "connect", "--ip", address, NAME, called("worker-1"))
                    .must();
            assertThat(place.docker(
                                    "worker-1",
                                    "inspect",
                                    "-f",
                                    "{{(index .NetworkSettings.Networks \"%s\").IPAddress}}".formatted(NAME),
                                    called("worker-1"))
                            .must())
                    .isEqualTo(address);
            Eventually.asserted(() ->
                    assertThat(ping("manager-2", called("worker-1")).must()).contains(address));
        }
    }

    @Test
    void aKilledDaemonKeepsItsContainersConnectedAndGivesBackWhatEndedMeanwhile() {
        run("manager-2", "--network", NAME).must();
        run("worker-1", "--network", NAME).must();
        Eventually.asserted(() -> ping("manager-2", called("worker-1")).must());

        place.inside("worker-1", FaultIT.toDaemon("KILL")).must();
        ping("manager-2", called("worker-1")).must();
        Eventually.asserted(() -> place.panal("worker-1", "version").must());
        ping("manager-2", called("worker-1")).must();

        String process = place.docker("worker-1", "inspect", "-f", "{{.State.Pid}}", called("worker-1"))
                .must()
                .strip();
        place.inside("worker-1", FaultIT.toDaemon("KILL") + "; kill -9 " + process)
                .must();
        Eventually.asserted(
                () -> assertThat(ping("manager-2", called("worker-1")).said()).contains("bad address"));
        place.docker("manager-2", "rm", "-f", called("manager-2")).must();
        Eventually.asserted(() -> assertThat(cluster.docker("network", "inspect", "-f", "{{len .Peers}}", NAME)
                        .out()
                        .strip())
                .isEqualTo("0"));
        cluster.awaitWhole();
    }

    @Test
    void noLookupFailsWhileTheDaemonRestarts() {
        run("manager-2", "--network", NAME).must();
        // Two attempts last only for a restart of five seconds, and a busy host may need more.
        run("worker-1", "--network", NAME, "--dns-option", "attempts:5").must();
        Eventually.asserted(() -> ping("worker-1", called("manager-2")).must());
        String lookups = "until [ -e /stop ]; do ping -c 1 -W 5 %s 2>&1 | head -n 1; usleep 100000; done >/lookups"
                .formatted(called("manager-2"));
        place.docker("worker-1", "exec", "-d", called("worker-1"), "sh", "-c", lookups + "; echo end >>/lookups")
                .must();
        String daemon = place.inside("worker-1", "pgrep -o -x java").must();

        place.inside("worker-1", FaultIT.toDaemon("TERM")).must();

        Eventually.holds(
                "another daemon",
                () -> place.inside("worker-1", "pgrep -o -x java").out().strip(),
                now -> !now.isEmpty() && !now.equals(daemon));
        Eventually.asserted(() -> inside("worker-1", "touch", "/stop").must());
        Eventually.asserted(
                () -> assertThat(inside("worker-1", "cat", "/lookups").out()).contains("end"));
        assertThat(inside("worker-1", "cat", "/lookups").must())
                .contains("PING")
                .doesNotContain("bad address");
        cluster.awaitWhole();
    }

    @Test
    void aNetworkThatIsNotAttachableIsRefusedInDockersWords() {
        cluster.docker("network", "create", "-d", "overlay", "closed").must();
        try {
            assertThat(run("worker-1", "--network", "closed").said())
                    .contains("Could not attach to network closed: rpc error: code = PermissionDenied desc ="
                            + " network closed not manually attachable");
        } finally {
            cluster.docker("network", "rm", "closed").must();
        }
    }
}
