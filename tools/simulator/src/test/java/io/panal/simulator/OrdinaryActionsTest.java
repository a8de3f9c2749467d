package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.node.ObjectNode;

/// Tests that no sequence of everyday commands gives a volume two writers, or starts a task without the volume's
/// data. [VolumeInvariants] checks both rules. The module `program` has the same test with a real PostgreSQL.
class OrdinaryActionsTest {
    /// Verifies that each of 200 random actions per seed keeps every row or is rejected. `-Dpanal.seeds=FROM-TO`
    /// selects other seeds.
    @Test
    @Timeout(1800)
    void eachActionKeepsAllRowsOrIsRejected() {
        String[] range = System.getProperty("panal.seeds", "1-10").split("-");
        LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .parallel()
                .forEach(seed -> {
                    var history = new History(seed);
                    try {
                        history.run();
                    } catch (RuntimeException | AssertionError broken) {
                        throw new AssertionError(
                                "seed %d: %s after\n%s"
                                        .formatted(
                                                seed,
                                                broken,
                                                String.join(
                                                        "\n",
                                                        history.actionLog.subList(
                                                                Math.max(0, history.actionLog.size() - 8),
                                                                history.actionLog.size()))),
                                broken);
                    }
                });
    }

    private static final class History {
        private final SplittableRandom random;
        private final SimulatedSwarm swarm;
        private final StackClient client;
        private final VolumeUser user;
        private final List<String> actionLog = new ArrayList<>();
        private String service = "db";
        private List<String> volumes = List.of("rows");

        History(long seed) {
            random = new SplittableRandom(seed);
            swarm = SimulatedSwarm.of(new World(seed), 1, 2);
            client = new StackClient(swarm, swarm.machines().getFirst());
            user = new VolumeUser(swarm);
        }

        void run() {
            for (int action = 0; action < 200; action++) {
                performRandomAction();
                // Often the next command comes before the last has taken effect.
                swarm.world().advance(Duration.ofMillis(random.nextLong(random.nextBoolean() ? 500 : 15_000)));
            }
            swarm.machines()
                    .forEach(machine -> user.submit(user.availabilityCommand(machine, Node.Availability.ACTIVE)));
            volumes = List.of("rows");
            deploy(1, "--prune", "--leave-data=shop_rows", "--leave-data=shop_log", "--leave-data=shop_other");
            swarm.world().advance(Duration.ofMinutes(3));
            long rows = swarm.volumeInvariants().rows();
            swarm.world().advance(Duration.ofSeconds(1));
            assertThat(swarm.volumeInvariants().rows())
                    .as("rows of a service that is %s", user.placements("shop_" + service))
                    .isGreaterThan(rows);
        }

        private <T> T pickRandom(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private void performRandomAction() {
            String machine = pickRandom(swarm.machines()).toString();
            switch (random.nextInt(12)) {
                case 0 -> deploy(pickRandom(List.of(0, 1, 1, 2)));
                case 1, 2 -> {
                    service = pickRandom(List.of("db", "database", "store"));
                    deploy();
                }
                case 3 -> {
                    volumes = pickRandom(
                            List.of(List.of("rows"), List.of("rows", "log"), List.of("log", "rows"), List.of("other")));
                    deploy();
                }
                case 4 -> panal("service", "scale", "-d", "shop_%s=%d".formatted(service, random.nextInt(3)));
                case 5 -> panal("service", "rollback", "-d", "shop_" + service);
                case 6 ->
                    panal(
                            "node",
                            "update",
                            "--availability",
                            pickRandom(List.of("drain", "active", "active")),
                            machine);
                case 7, 8 -> panal("volume", "move", "-d", "shop_" + pickRandom(volumes), machine);
                case 9 -> panal("service", "rm", "shop_" + pickRandom(List.of("db", "database", "store")));
                case 10 -> panal("stack", "rm", "--detach", "shop");
                default -> deploy();
            }
        }

        private void panal(String... words) {
            logAction(String.join(" ", words), client.panal(words));
        }

        private void logAction(String what, int status) {
            actionLog.add(
                    "%s: %d %s".formatted(what, status, client.takeOutput().strip()));
        }

        private void deploy() {
            switch (random.nextInt(3)) {
                case 0 -> deploy(1);
                case 1 -> deploy(1, "--prune");
                default -> deployAsDocker();
            }
        }

        private void deploy(int replicas, String... options) {
            String file = "services: {%s: {image: 'db:%d', volumes: %s, deploy: {replicas: %d}}}\nvolumes: {%s}\n"
                    .formatted(
                            service,
                            random.nextInt(2),
                            volumes.stream()
                                    .map(name -> "'%s:/%s'".formatted(name, name))
                                    .toList(),
                            replicas,
                            volumes.stream()
                                    .map(name -> name + ": {labels: {io.panal.volume.move: drain}}")
                                    .collect(Collectors.joining(", ")));
            logAction(
                    file + List.of(options),
                    client.deploy(
                            file,
                            Stream.concat(Stream.of("--detach"), Stream.of(options))
                                    .toArray(String[]::new)));
        }

        /// Deploys the service like the stock Docker client, which does not list the other services of the
        /// same deployment.
        private void deployAsDocker() {
            ServiceSpec plain = VolumeUser.spec(
                    "shop_" + service,
                    "db:" + random.nextInt(2),
                    1,
                    "",
                    volumes.stream()
                            .map(name -> "shop_%s,com.docker.stack.namespace=shop,io.panal.volume.move=drain"
                                    .formatted(name))
                            .toArray(String[]::new));
            ObjectNode tree = (ObjectNode) Codec.JSON.tree(plain);
            tree.putObject("Labels").put("com.docker.stack.namespace", "shop");
            var run = Deployment.ofId(swarm.world().freshName());
            Command command = switch (user.deployCommand(Codec.JSON.bind(tree, ServiceSpec.class))) {
                case Command.CreateService create -> create.withDeployment(run);
                case Command.UpdateService update -> update.withDeployment(run);
                case Command other -> other;
            };
            actionLog.add("docker deploys %s with %s: %s"
                    .formatted(service, volumes, swarm.await(swarm.managers().getFirst(), command)));
        }
    }
}
