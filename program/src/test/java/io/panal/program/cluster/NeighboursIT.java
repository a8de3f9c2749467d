package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the migration of a stack from real Docker, where the stack has a cron job and shares an overlay with a
/// standalone container on another server.
class NeighboursIT {
    private static final List<String> MACHINES = List.of("one", "two");
    private static final String IN_PANAL = "DOCKER_HOST=unix:///run/panal/docker.sock ";
    private static final String CUT_OFF = " on two: it stays behind, and no longer reaches app_web on network shared";
    private static final String ORPHAN = "service app_job: service app_cron drives it";
    private static final String STACK = """
            docker swarm init --advertise-addr eth0
            docker network create -d overlay --attachable --subnet 10.20.0.0/24 shared
            create='docker service create -d --stop-signal KILL --endpoint-mode dnsrr --constraint node.hostname==one
                -l com.docker.stack.namespace=app'
            $create --name app_web --network shared %1$s sleep 1000
            $create --name app_cron --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock %1$s sleep 1000
            $create --name app_job --restart-condition none -l swarm.cronjob.enable=true %1$s true
            """;

    private MachineFixture place;

    @Test
    void aStackLeavesItsNeighboursOnlyByForce() throws IOException {
        MachineDocker docker = MachineDocker.fetch();
        place = MachineFixture.make();
        try {
            place.create("one", "two");
            MACHINES.forEach(machine -> docker.start(place, machine));
            try (var registry = ImageRegistry.start(place, "busybox")) {
                deploy(registry.image("busybox"));
                moveThereAndBack("docker run -d --name visitor --network shared %s sleep 1000"
                        .formatted(registry.image("busybox")));
            }
        } finally {
            place.close();
        }
    }

    private void deploy(String image) {
        run("one", STACK.formatted(image));
        join("docker", 2377);
        DockerSwarm.openFirewalls(place, MACHINES);
        run(
                "one",
                "panal swarm init --listen-addr 0.0.0.0:2387 --data-path-port 4889 --advertise-addr "
                        + place.address("one"));
        Eventually.untilAsserted(
                () -> assertThat(run("one", "docker stack ps --format '{{.Name}} {{.CurrentState}} {{.Error}}' app"))
                        .contains("app_web.1 Running", "app_cron.1 Running", "app_job.1 Complete"));
    }

    private void moveThereAndBack(String startVisitor) {
        String id = run("two", startVisitor).substring(0, 12);
        // Until its server joins Panal, only Docker's manager knows the container, and only by its id.
        Eventually.untilAsserted(
                () -> assertThat(expectRefusal("panal stack move app")).contains(id + CUT_OFF));
        join("panal", 2387);
        Eventually.untilAsserted(
                () -> place.panal("one", "volume", "carry", "--list").requireSuccess());

        assertThat(run("one", "panal import"))
                .contains("visitor" + CUT_OFF, ORPHAN)
                .containsOnlyOnce(CUT_OFF);
        assertThat(expectRefusal("panal stack move app")).contains("visitor" + CUT_OFF, ORPHAN);
        awaitName();

        run("one", "docker service scale -d app_job=0");
        assertThat(run("one", "panal stack move --force app"))
                .contains(CUT_OFF, "Starting service app_job")
                .doesNotContain(ORPHAN);

        run("two", IN_PANAL + startVisitor);
        assertThat(expectRefusal("panal stack move --back app")).contains("visitor" + CUT_OFF);
        assertThat(run("one", "panal stack move --back --force app")).contains("visitor" + CUT_OFF);
        awaitName();
    }

    private void join(String client, int port) {
        String token = run("one", client + " swarm join-token -q worker");
        run("two", "%s swarm join --token %s %s:%d".formatted(client, token, place.address("one"), port));
    }

    private void awaitName() {
        Eventually.untilAsserted(() -> run("two", "docker exec visitor nslookup -type=a app_web."));
    }

    private ProcessResult attempt(String machine, String script) {
        ProcessResult ran = place.runInside(machine, "set -e; " + script);
        System.out.printf("$ %s%n%s", script, ran.output());
        return ran;
    }

    private String run(String machine, String script) {
        return attempt(machine, script).requireSuccess();
    }

    private String expectRefusal(String script) {
        ProcessResult ran = attempt("one", script);
        assertThat(ran.status()).as(ran.output()).isOne();
        assertThat(ran.output()).contains("Nothing was stopped");
        return ran.output();
    }
}
