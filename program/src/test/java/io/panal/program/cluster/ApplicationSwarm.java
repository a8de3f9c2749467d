package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A three-node test swarm for a stack of `examples/apps`, with typical operator actions.
///
/// Only the first node is a manager, so no other node can replace the manager's tasks during a reboot.
record ApplicationSwarm(MachineFixture place, ImageRegistry registry) implements AutoCloseable {
    static final List<String> MACHINES = List.of("one", "two", "three");

    /// Creates three machines and a registry, and forms the swarm.
    ///
    /// @param images the images that the registry serves, such as `library/mariadb:10.11`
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

    /// Deploys an application of `examples/apps` as a stack, and waits until the stack is running.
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

    /// Returns the nodes on which the service's desired tasks are running.
    List<String> nodesOf(String service) {
        return panal("service ps -f desired-state=running --format {{.Node}}/{{.CurrentState}} " + service)
                .lines()
                .filter(line -> line.contains("/Running"))
                .map(line -> line.split("/")[0])
                .toList();
    }

    /// Configures each machine with a search domain and a DNS server that logs queries to `/run/queries` but never
    /// responds.
    void silenceNameServers() {
        MACHINES.forEach(machine -> place.runInside(machine, """
                setsid python3 -uc 'import socket
                server = socket.socket(type=socket.SOCK_DGRAM)
                server.bind(("127.0.0.9", 53))
                while True: print(server.recv(512)[12:])' >>/run/queries 2>&1 </dev/null &
                printf 'nameserver 127.0.0.9\\nsearch corp.test\\n' >/etc/resolv.conf
                """).requireSuccess());
    }

    /// Restarts the daemons in turn, with CPU priority over other tests: a container's DNS lookup fails if the
    /// daemon is away for too long. The next restart does not wait until the node has found a manager.
    void restartEachDaemon() {
        place.withCpuPriority(() -> MACHINES.forEach(this::restartDaemon));
    }

    private void restartDaemon(String machine) {
        String stop = "old=$(pgrep -f '^[^ ]*java .*Main daemon'); kill $old; timeout 90 tail --pid $old -f /dev/null";
        place.runInside(machine, stop).requireSuccess();
        Eventually.awaitEqual(
                machine,
                "active",
                () -> place.panal(machine, "info", "-f", "{{.Swarm.LocalNodeState}}")
                        .out()
                        .strip());
    }

    /// Stops and restarts all machines. The manager stops first, and therefore observes no task exit.
    void rebootEverything() {
        MACHINES.forEach(machine -> place.machine("stop", machine).requireSuccess());
        place.machine("start", "one", "two", "three").requireSuccess();
    }

    /// Waits until `panal doctor` reports healthy services, nodes and volumes. Other findings are ignored, because
    /// the machines share this host's clock and programs.
    void awaitNoProblem() {
        Eventually.untilAsserted(
                () -> assertThat(place.runInside("one", "panal doctor").output())
                        .contains("ok     services", "ok     nodes", "ok     volumes"));
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
