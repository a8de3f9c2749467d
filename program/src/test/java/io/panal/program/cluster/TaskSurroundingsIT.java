package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the behaviour of Docker Swarm that programs in tasks rely on: restarts, DNS names, logs and connections.
class TaskSurroundingsIT extends OnApplicationSwarm {
    private static final String ON_ONE = "placement: {constraints: [node.hostname==one]}";

    /// Runs a Python program in the network namespace of the service's task on machine `one`.
    private String runPython(String service, String program) {
        return runOn(
                "one",
                "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $(docker ps -qf name=%s)) python3 - <<'END'\n%s\nEND"
                        .formatted(service, program));
    }

    @Test
    void anExitCausedByTheHostConsumesNoRestartAttempt() throws IOException {
        deploy("""
                services:
                  web: {<<: *idle, deploy: {%1$s, restart_policy: {condition: on-failure, max_attempts: 1}}}
                  never: {<<: *idle, deploy: {%1$s, mode: global, restart_policy: {condition: none}}}
                  once: {image: busybox, command: 'true', deploy: {%1$s, restart_policy: {condition: on-failure}}}
                """.formatted(ON_ONE));
        awaitRunning("s_web");
        awaitRunning("s_never");
        awaitTask("s_once", "Complete");

        for (String how : List.of("stop", "kill", "kill")) {
            swarm.place().machine(how, "one").requireSuccess();
            swarm.place().machine("start", "one").requireSuccess();
            Eventually.untilAsserted(
                    () -> assertThat(runOn("one", "docker ps")).as(how).contains("s_web"));
        }

        Eventually.untilAsserted(() -> assertThat(swarm.panal("node ls")).doesNotContain("Down", "Unknown"));
        assertThat(swarm.panal("service ps -q s_once s_never").lines()).hasSize(2);
        assertThat(swarm.panal("service why s_once")).contains("0 of 1 tasks", "1 ended with status 0");
    }

    @Test
    void aHostNameResolvesBeforeItsTaskIsReadyAndTheServicesNamesDoNot() throws IOException {
        deploy("""
                services:
                  x: {<<: *idle, hostname: "x-{{.Task.Slot}}", healthcheck: {test: 'false', start_period: 1h}, deploy: {replicas: 3}}
                  client: {<<: *idle}
                """);
        awaitRunning("s_client");

        Eventually.untilAsserted(
                () -> runOn("one", "docker exec s_client.1 sh -ec 'for n in 1 2 3; do nslookup -type=a x-$n.; done'"));
        assertThat(swarm.place()
                        .runInside("one", "docker exec s_client.1 nslookup -type=a tasks.x.")
                        .output())
                .contains("NXDOMAIN");
    }

    /// Verifies that the embedded DNS server forwards 300 concurrent queries. The task's upstream server responds
    /// only after receiving all queries.
    @Test
    void hundredsOfConcurrentDnsQueriesSucceed() throws IOException {
        deploy("services: {asks: {<<: *idle, dns: 127.0.0.53, deploy: {%s}}}".formatted(ON_ONE));
        awaitRunning("s_asks");

        Eventually.untilAsserted(() -> assertThat(runPython("s_asks", """
                import socket
                socket.setdefaulttimeout(5)
                server, client, held = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM), []
                server.bind(("127.0.0.53", 53))
                for number in range(300):
                    client.sendto(number.to_bytes(2, "big") + bytes.fromhex("01000001000000000000 0161 0474657374 00 00010001"), ("127.0.0.11", 53))
                    held.append(server.recvfrom(512))
                codes = []
                for query, sender in held:
                    server.sendto(query[:2] + bytes.fromhex("8180") + query[4:], sender)
                    codes.append(client.recv(512)[3] & 15)
                print(codes.count(0))
                """)).isEqualTo("300"));
    }

    /// Verifies that each log line is sent as a separate HTTP chunk. rsyslog's `imdocker` reads only a single
    /// frame from each chunk.
    @Test
    void eachLineOfALogIsOneChunk() {
        runOn("one", "docker run --name lines busybox seq 101 130");

        String raw = runOn(
                "one",
                "curl -s --raw --unix-socket /var/run/docker.sock 'http://x/containers/lines/logs?stdout=1&follow=1' | tr -cd '0-9a-f'");

        assertThat(raw).matches("(c1[0-3][0-9]){30}0");
    }

    @Test
    void eachLineOfAnotherNodesLogIsOneChunk() throws IOException {
        deploy("""
                services:
                  far: {image: busybox, command: [sh, -c, 'seq 101 130; exec sleep 9999'], deploy: {placement: {constraints: [node.hostname==two]}}}
                """);
        Eventually.untilAsserted(
                () -> assertThat(runOn("one", "docker logs s_far.1")).endsWith("130"));

        String raw = runOn(
                "one",
                "curl -s --raw --unix-socket /var/run/docker.sock 'http://x/containers/s_far.1/logs?stdout=1' | tr -cd '0-9a-f'");

        assertThat(raw).matches("(c1[0-3][0-9]){30}0");
    }

    @Test
    void aForcedUpdateRunsTheNewerBuildOfItsTag() {
        String build = "printf 'FROM busybox\\nENV BUILD=%d' | docker build -q -t app:1 - && ";

        runOn("one", build.formatted(1) + "docker service create -q --name app --stop-signal KILL app:1 sleep 9999");

        runOn("one", build.formatted(2) + "docker service update -q --force app");

        assertThat(runOn("one", "docker exec app.1 env")).contains("BUILD=2");
    }

    @Test
    void aTaskThatLogsSteadilyIsNotBlockedWhileItsDaemonIsSuspended() {
        runOn("two", """
                docker run -d --name steady -v /srv/steady:/out busybox sh -c 'for n in $(seq 999); do printf "%1999s\\n" $n; touch /out/$n; sleep 0.1; done'
                timeout 60 sh -c 'until [ "$(docker logs steady | wc -l)" -gt 20 ]; do sleep 0.2; done'
                """);
        String daemon = "$(pgrep -f '^[^ ]*java .*Main daemon')";
        runOn("two", "kill -STOP " + daemon);
        try {
            // Waits for 240 kB of output; two pipes of default size and the shim buffer only about 160 kB.
            runOn(
                    "two",
                    "export n=$(($(ls /srv/steady | wc -l) + 120)); timeout 60 sh -c 'until [ -e /srv/steady/$n ]; do sleep 0.2; done'");
        } finally {
            runOn("two", "kill -CONT %s; docker rm -f steady".formatted(daemon));
        }
        Eventually.untilAsserted(() -> assertThat(swarm.panal("node ls")).doesNotContain("Down", "Unknown"));
    }

    @Test
    void multicastBetweenMachinesKeepsTheSourceAddress() {
        String socket = "import socket, time; s = socket.socket(type=socket.SOCK_DGRAM); ";
        runOn(
                "two",
                "setsid python3 -c '%s[(s.sendto(b\"x\", (\"224.0.0.1\", 5405)), time.sleep(0.2)) for _ in range(150)]' >/dev/null 2>&1 &"
                        .formatted(socket));

        assertThat(runOn(
                        "three",
                        "timeout 30 python3 -c '%ss.bind((\"\", 5405)); print(s.recvfrom(9)[1][0])'".formatted(socket)))
                .isEqualTo(swarm.place().address("two"));
    }

    @Test
    void aHalfClosedConnectionReceivesALateResponse() throws IOException {
        deploy("""
                services:
                  slow: {image: busybox, command: [nc, -ll, -p, '7', -e, sh, -c, 'cat >/dev/null; sleep 65; echo late'], deploy: {%1$s}}
                  waits: {<<: *idle, deploy: {%1$s}}
                """.formatted(ON_ONE));
        awaitRunning("s_slow");
        awaitRunning("s_waits");
        String address = runOn("one", "docker service inspect -f '{{(index .Endpoint.VirtualIPs 0).Addr}}' s_slow")
                .split("/")[0];

        assertThat(runPython(
                        "s_waits",
                        "import socket; s = socket.create_connection(('%s', 7), 90); s.shutdown(socket.SHUT_WR); print(s.recv(4).decode())"
                                .formatted(address)))
                .isEqualTo("late");
    }

    @Test
    void deployingACheckoutWithAnotherUmaskUpdatesNothing() {
        assertThat(runOn("one", """
                for mask in 022 002; do
                    umask $mask; mkdir -p /root/$mask/site; cd /root/$mask; echo page >site/index.html; echo x >file
                    echo 'services: {web: {image: busybox, command: sleep 9999, volumes: ["./site:/www:ro", "./file:/file:ro"]}}' >compose.yaml
                    panal stack deploy --detach s
                done
                """)).contains("Creating service s_web").doesNotContain("Updating");
    }
}
