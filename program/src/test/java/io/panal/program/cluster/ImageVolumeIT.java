package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Tests that `image: postgres` without a mount keeps its rows on a swarm of several nodes.
class ImageVolumeIT {
    private static final String FILE = """
            services:
              db:
                image: postgres:15
                environment: {POSTGRES_PASSWORD: secret, ROUND: "%d"}
                healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 2m, start_interval: 1s}
                deploy: {update_config: {order: start-first, monitor: 1s}, placement: {constraints: [node.hostname!=one]}}
            """;

    private static void deploy(ApplicationSwarm swarm, int round) throws IOException {
        Path file = Files.writeString(swarm.place().storage().resolve("compose.yaml"), FILE.formatted(round));
        swarm.place()
                .panal("one", "stack", "deploy", "-c", file.toString(), "s")
                .requireSuccess();
    }

    private static void awaitResult(ApplicationSwarm swarm, String query, String expected) {
        Eventually.awaitEqual(
                query,
                expected,
                () -> swarm.place()
                        .runInside("one", "docker exec s_db.1 psql -h 127.0.0.1 -U postgres -Atc '%s'".formatted(query))
                        .output()
                        .strip());
    }

    @Test
    void postgresKeepsItsRowsAndAnEventSaysWhereTheyStay() throws IOException {
        try (ApplicationSwarm swarm = ApplicationSwarm.create("library/postgres:15")) {
            deploy(swarm, 1);
            awaitResult(swarm, "create table rows as select 42", "SELECT 1");
            String home = swarm.nodesOf("s_db").getFirst();

            deploy(swarm, 2);
            awaitResult(swarm, "table rows", "42");

            swarm.panal("node update --availability drain " + home);
            Eventually.untilAsserted(() -> assertThat(swarm.panal("events"))
                    .contains("files left behind", "path=/var/lib/postgresql/data", "node=" + home));
            swarm.place()
                    .runInside(home, "docker system prune -f --volumes; docker volume prune -af")
                    .requireSuccess();
            swarm.panal("node update --availability active " + home);
            swarm.panal("service update -d --constraint-add node.hostname==%s s_db".formatted(home));
            awaitResult(swarm, "table rows", "42");
        }
    }
}
