package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Three servers for a stack of `examples/apps`, and what an operator does to them.
///
/// Only the first is a manager, so that its reboot leaves nobody who could replace its tasks meanwhile.
record ApplicationSwarm(MachineFixture place, ImageRegistry registry) implements AutoCloseable {
    static final List<String> MACHINES = List.of("one", "two", "three");

    /// @param images such as `library/mariadb:10.11`
    static ApplicationSwarm create(String... images) throws IOException {
        MachineFixture place = MachineFixture.make();
        place.createWithDisks(MACHINES);
        var swarm = new ApplicationSwarm(place, ImageRegistry.start(place, images));
        swarm.panal("swarm init --advertise-addr " + place.address("one"));
        String token = swarm.panal("swarm join-token -q worker");
        for (String worker : List.of("two", "three")) {
            place.panal(worker, "swarm", "join", "--token", token, place.address("one"))
                    .requireSuccess();
        }
        return swarm;
    }

    String panal(String words) {
        return place.panal("one", words.split(" ")).requireSuccess();
    }

    void createSecret(String name, String value) {
        place.runInside("one", "printf %s | docker secret create %s -".formatted(value, name))
                .requireSuccess();
    }

    /// Returns when the stack runs.
    void deploy(String application, String stack, Map<String, String> variables, String... overrides) {
        Map<String, String> environment = new HashMap<>(place.clientEnvironment("one"));
        environment.putAll(variables);
        Path file = Path.of("../examples/apps", application, "compose.yaml")
                .toAbsolutePath()
                .normalize();
        List<String> words =
                new ArrayList<>(List.of("stack", "deploy", stack, "--timeout", "8m", "-c", file.toString()));
        for (String override : overrides) {
            words.addAll(List.of("-c", file.resolveSibling(override).toString()));
        }
        MachineFixture.runCliInProcess(environment, words).requireSuccess();
    }

    /// The nodes on which a service's wanted tasks run.
    List<String> nodesOf(String service) {
        return panal("service ps -f desired-state=running --format {{.Node}}/{{.CurrentState}} " + service)
                .lines()
                .filter(line -> line.contains("/Running"))
                .map(line -> line.split("/")[0])
                .toList();
    }

    /// Gives each machine a search domain, and a DNS server that only writes its queries to `/run/queries`.
    void silenceNameServers() {
        MACHINES.forEach(machine -> place.runInside(machine, """
                setsid python3 -uc 'import socket
                server = socket.socket(type=socket.SOCK_DGRAM)
                server.bind(("127.0.0.9", 53))
                while True: print(server.recv(512)[12:])' >>/run/queries 2>&1 </dev/null &
                printf 'nameserver 127.0.0.9\\nsearch corp.test\\n' >/etc/resolv.conf
                """).requireSuccess());
    }

    void restartEachDaemon() {
        String daemon = "-f '^[^ ]*java .*Main daemon'";
        for (String machine : MACHINES) {
            place.runInside(
                            machine,
                            "old=$(pgrep %s); kill $old; timeout 90 tail --pid $old -f /dev/null".formatted(daemon))
                    .requireSuccess();
            Eventually.awaitEqual(
                    machine,
                    "active",
                    () -> place.panal(machine, "info", "-f", "{{.Swarm.LocalNodeState}}")
                            .out()
                            .strip());
        }
    }

    /// The manager stops first, so that it sees no task end.
    void rebootEverything() {
        MACHINES.forEach(machine -> place.machine("stop", machine).requireSuccess());
        place.machine("start", "one", "two", "three").requireSuccess();
    }

    /// The machines have this host's clock and programs, whose findings do not count.
    void awaitNoProblem() {
        Eventually.untilAsserted(() -> assertThat(place.runInside("one", "panal doctor").output())
                .contains("ok     services", "ok     nodes", "ok     volumes"));
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
