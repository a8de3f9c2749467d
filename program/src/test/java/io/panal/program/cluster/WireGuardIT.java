package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Captures all packets between three nodes while a marked text travels through a route, a published port and an
/// overlay, and while the swarm goes through what could leave a tunnel down.
class WireGuardIT {
    private static final String MARK = "marked-text-of-a-test";
    private static final String WALL =
            "nft 'table inet wall { chain in { type filter hook input priority 0; udp dport 7946 drop; }; }'";
    private static final String STACK = """
            services:
              web:
                image: IMAGE
                command: [sh, -c, 'mkdir /www; echo MARK >/www/index.html; trap exit TERM; httpd -f -h /www & wait']
                ports: ['8080:80']
                deploy:
                  labels: {io.panal.https: 'shop.test:80'}
                  placement: {constraints: [node.role == worker]}
              client:
                image: IMAGE
                command: [sh, -c, 'while sleep 0.2; do timeout 20 wget -q -O - http://web/ || echo lost; done']
                stop_grace_period: 0s
                depends_on: [web]
                deploy:
                  placement: {constraints: [node.role == manager]}
            """;

    private final MachineFixture place = MachineFixture.make();
    private Process capture;

    private record Packets(int readable, int tunnelled) {}

    @AfterEach
    void tearDown() {
        if (capture != null) {
            capture.destroy();
        }
        place.close();
    }

    private String run(String machine, String script) {
        return place.runInside(machine, "set -e\n" + script).requireSuccess();
    }

    private ProcessResult join(String machine) {
        return place.docker(
                machine,
                "swarm",
                "join",
                "--token",
                run("a", "docker swarm join-token -q worker"),
                place.address("a") + ":2377");
    }

    /// Returns the counts of packets since the last call.
    private Packets countPackets() {
        try {
            capture.outputWriter().append('\n').flush();
            String[] counts = capture.inputReader().readLine().split(" ");
            return new Packets(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void awaitPages() {
        Eventually.untilAsserted(
                () -> assertThat(place.runInside("a", """
                        exec 2>&1
                        curl -sSfk -m 5 -b session=%s --resolve shop.test:443:127.0.0.1 https://shop.test/
                        curl -sSf -m 5 http://127.0.0.1:8080/
                        docker exec $(docker ps -qf name=shop_client) timeout 5 wget -q -O - http://web/
                        """.formatted(MARK)).out().lines())
                        .containsExactly(MARK, MARK, MARK));
    }

    private void assertNothingWasReadable(String during) {
        awaitPages();
        Packets packets = countPackets();
        assertThat(packets.readable()).as("readable packets during " + during).isZero();
        assertThat(packets.tunnelled())
                .as("WireGuard's packets during " + during)
                .isPositive();
    }

    private void awaitProblem(String text) {
        Eventually.untilAsserted(
                () -> assertThat(place.panal("a", "doctor").output().replaceAll("\\s+", " "))
                        .contains(text));
    }

    @Test
    void noMarkedTextCrossesTheNetworkOnceTheSwarmHasSwitched() throws IOException {
        place.create("a", "b", "c");
        capture = new ProcessBuilder("python3", "src/test/resources/capture.py", place.network(), MARK)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (ImageRegistry registry = ImageRegistry.start(place, "busybox")) {
            run("a", "docker swarm init --dispatcher-heartbeat 5s --advertise-addr " + place.address("a"));
            join("b").requireSuccess();
            run(
                    "a",
                    "cat >/root/shop.yaml <<'END'\n%sEND\npanal stack deploy -c /root/shop.yaml shop"
                            .formatted(STACK.replace("IMAGE", registry.image("busybox"))
                                    .replace("MARK", MARK)));
            awaitPages();
            assertThat(countPackets().readable())
                    .as("readable packets on a trusted network")
                    .isPositive();

            switchWithoutALostRequest();
            joinWithAClosedPort();
            place.restartDaemon("b", "KILL", this::awaitPages);
            assertNothingWasReadable("a daemon's restart");
            run("a", "docker swarm ca --rotate --quiet");
            assertNothingWasReadable("a rotation of the CA");

            String key = run("b", "tail -n 1 /run/panal/network/wireguard.key");
            place.machine("kill", "b").requireSuccess();
            assertNothingWasReadable("a failover");
            place.machine("start", "b").requireSuccess();
            Eventually.untilAsserted(() -> assertThat(place.runInside("b", "curl -sf -m 5 http://127.0.0.1:8080/")
                            .out())
                    .contains(MARK));
            assertNothingWasReadable("a reboot");
            assertThat(peersOf("c")).hasSize(2).doesNotContain(key);

            run("a", "docker node rm --force b");
            Eventually.untilAsserted(() -> assertThat(peersOf("c")).hasSize(1));
        }
    }

    private List<String> peersOf(String machine) {
        return run(machine, "nsenter --net=/run/panal/network/wireguard wg show all peers | cut -f 2")
                .lines()
                .toList();
    }

    /// Goes through the stages of an upgraded swarm, at first with a closed port.
    private void switchWithoutALostRequest() {
        String logs = "docker service logs --raw shop_client 2>&1";
        long lostAtStart = run("a", logs).lines().filter("lost"::equals).count();
        run("b", WALL);
        run("a", "panal swarm update --trusted-network=false");
        awaitProblem("open 7946/udp between the nodes");
        run("b", "nft delete table inet wall");
        for (String machine : List.of("a", "b")) {
            Eventually.untilAsserted(() -> assertThat(run(machine, "ss -Hlun")).doesNotContain(":4789"));
        }
        countPackets();
        assertNothingWasReadable("ordinary requests");
        assertThat(run("a", logs).lines().filter("lost"::equals).count()).isEqualTo(lostAtStart);
        assertThat(place.panal("a", "doctor").output()).doesNotContain("not encrypted");
    }

    private void joinWithAClosedPort() {
        run("c", WALL);
        ProcessResult joined = join("c");
        assertThat(joined.isSuccess()).isFalse();
        assertThat(joined.output()).contains("this node has joined", "open 7946/udp");
        awaitProblem("open 7946/udp between them");
        run("c", "nft delete table inet wall");
        Eventually.untilAsserted(() -> assertThat(place.runInside("c", "curl -sf -m 5 http://127.0.0.1:8080/")
                        .out())
                .contains(MARK));
        assertNothingWasReadable("a join");
    }
}
