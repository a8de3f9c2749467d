package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Three test servers on which a real Docker swarm runs the stacks `blog`, `notes` and `edge`. Panal is not in a
/// swarm yet.
///
/// @param password the content of WordPress's secrets
record DockerSwarm(MachineFixture place, ImageRegistry registry, String password) implements AutoCloseable {
    static final List<String> MACHINES = List.of("one", "two", "three");
    private static final String TRAEFIK = "/var/cache/panal/traefik";

    static DockerSwarm create() throws IOException {
        MachineDocker docker = MachineDocker.fetch();
        Commands.run("../setup/test-program", "traefik", TRAEFIK).requireSuccess();
        MachineFixture place = MachineFixture.make();
        place.create(MACHINES.toArray(String[]::new));
        MACHINES.forEach(machine -> docker.start(place, machine, "--insecure-registry", place.cidr()));
        return new DockerSwarm(
                place,
                ImageRegistry.start(place, "library/wordpress:6", "library/mariadb:10.11", "busybox"),
                UUID.randomUUID().toString());
    }

    /// Forms the Docker swarm, deploys the stacks, and waits until both sites respond through Traefik.
    void deploy() throws IOException {
        runOnManager("docker swarm init --advertise-addr eth0").requireSuccess();
        String join = "docker swarm join --token %s %s"
                .formatted(runOnManager("docker swarm join-token -q worker").requireSuccess(), place.address("one"));
        MACHINES.subList(1, 3).forEach(worker -> place.runInside(worker, join).requireSuccess());
        Path home = Path.of("/proc/%d/root/root".formatted(place.initPid("one")));
        for (String file : List.of("compose.yaml", "migrate.php")) {
            Files.copy(Path.of("../examples/apps/wordpress", file), home.resolve(file));
        }
        Files.copy(Path.of("src/test/resources/migration/stacks.sh"), home.resolve("stacks.sh"));
        var gone = new InetSocketAddress(place.host(), 5001);
        try (var _ = RegistryServer.start(gone, place.storage().resolve("gone"))) {
            runOnManager("REGISTRY=%1$s:5000 GONE=%1$s:5001 TRAEFIK=%2$s/bin/traefik PASSWORD=%3$s bash stacks.sh"
                            .formatted(place.host(), TRAEFIK, password))
                    .requireSuccess();
            installPanal();
            Eventually.untilAsserted(
                    () -> assertThat(runOnManager("docker service ls --format '{{.Name}} {{.Replicas}}'")
                                    .requireSuccess()
                                    .lines())
                            .allMatch(line -> line.matches(".* (1/1|3/3)")));
        }
        String node = runOnManager("docker service ps -f desired-state=running --format {{.Node}} blog_web")
                .requireSuccess();
        Eventually.untilAsserted(
                () -> place.runInside(node, "docker exec $(docker ps -qf name=blog_web) php /migrate.php")
                        .requireSuccess());
        Eventually.untilAsserted(
                () -> assertThat(get("blog.test/").requireSuccess()).contains("Hello world!"));
        Eventually.untilAsserted(() -> get("notes.test/?first").requireSuccess());
    }

    /// Simulates installing Panal's package beside Docker on each server: starts the daemon and opens the
    /// firewall. The first server also gets a small package to serve with invitations.
    private void installPanal() throws IOException {
        runOnManager(InviteIT.PACKAGE.formatted(Files.readString(Path.of("../setup/package/pack"))))
                .requireSuccess();
        openFirewalls(place, MACHINES);
    }

    /// Permits Panal to open Docker's firewall on each machine, as installing the package does, then restarts the
    /// daemons and waits until each daemon responds.
    static void openFirewalls(MachineFixture place, List<String> machines) {
        for (String machine : machines) {
            place.runInside(machine, """
                    touch /etc/panal/open-firewall
                    old=$(pgrep -f '^[^ ]*java .*Main daemon'); kill $old; tail --pid $old -s 0.1 -f /dev/null
                    """).requireSuccess();
        }
        machines.forEach(machine ->
                Eventually.untilAsserted(() -> place.panal(machine, "info").requireSuccess()));
    }

    /// Runs a shell script in `/root` on the manager.
    ProcessResult runOnManager(String script) {
        return place.runInside("one", "cd /root; " + script);
    }

    /// Fetches an HTTPS page, including headers, through whichever proxy runs on the first server.
    ProcessResult get(String address) {
        return Commands.run(
                "curl",
                "-sSfki",
                "-m",
                "5",
                "--connect-to",
                "::%s:".formatted(place.address("one")),
                "https://" + address);
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
