package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.manager.orchestrator.BudgetWaits;
import io.panal.simulator.ImageBehaviour.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a service with a disruption budget under random commands and faults. [BudgetInvariant] checks each Raft
/// batch. At the end, no work may be waiting, and the service's tasks must be on separate nodes again.
class BudgetChaosTest {
    /// Verifies for many random seeds that the disruption budget is never exceeded and all work completes.
    /// `-Dpanal.seeds=FROM-TO` selects other seeds.
    @Test
    @Timeout(3600)
    void theBudgetHoldsAndAllWorkEnds() {
        String[] range = System.getProperty("panal.seeds", "1-200").split("-");
        long first = Long.parseLong(range[0]);
        long last = Long.parseLong(range[1]);
        var failures = new ConcurrentLinkedQueue<AssertionError>();
        long waits = LongStream.rangeClosed(first, last)
                .parallel()
                .map(seed -> {
                    try {
                        return new History(seed).run();
                    } catch (RuntimeException | AssertionError broken) {
                        failures.add(new AssertionError("seed %d: %s".formatted(seed, broken), broken));
                        return 0;
                    }
                })
                .sum();
        assertThat(failures).isEmpty();
        assertThat(waits).as("steps in which the budget held work back").isGreaterThanOrEqualTo(last - first);
    }

    @ParameterizedTest
    @ValueSource(longs = {3210, 6794, 8771, 9214, 9233})
    void aNodeThatChangedTwiceInOneTurnCanStillBeUpdated(long seed) {
        new History(seed).run();
    }

    private static final class History {
        private final SplittableRandom random;
        private final World world;
        private final SimulatedSwarm swarm;
        private final VolumeUser user;
        private final boolean isGlobal;
        private final boolean hasVolumes;
        private final int limit;

        History(long seed) {
            random = new SplittableRandom(seed);
            world = new World(seed);
            swarm = SimulatedSwarm.of(world, 3, random.nextInt(2));
            user = new VolumeUser(swarm);
            isGlobal = seed % 5 == 0;
            hasVolumes = seed % 5 > 1;
            limit = seed % 7 == 0 ? 2 : 1;
            swarm.images()
                    .configure("slow", new Script.HealthCheck(Optional.of(Duration.ofSeconds(4)), Optional.empty()));
            swarm.images()
                    .configure(
                            "sick",
                            new Script.HealthCheck(
                                    Optional.of(Duration.ofSeconds(1)), Optional.of(Duration.ofSeconds(12))));
            swarm.images().configure("never", new Script.HealthCheck(Optional.empty(), Optional.empty()));
            swarm.images().configure("crash", new Script.Exits(1, Duration.ofSeconds(2)));
        }

        private Command deploy(String image, int replicas) {
            String[] mounts = hasVolumes
                    ? new String[] {
                        "data-{{.Task.Slot}},io.panal.volume.move=drain,io.panal.backup.to=s3,io.panal.backup.schedule=* * * * *"
                    }
                    : new String[0];
            return user.deployCommand(VolumeUser.withBudget(
                    VolumeUser.spec("db", image, isGlobal ? 0 : replicas, "", mounts),
                    limit,
                    random.nextBoolean() ? "start-first" : "stop-first",
                    random.nextInt(3)));
        }

        private Service service() {
            return swarm.view().serviceNamed("db").orElseThrow();
        }

        long run() {
            if (hasVolumes) {
                user.createRepository();
            }
            user.submit(deploy("db:0", 3));
            swarm.log().setFaultFree(false);
            long waits = 0;
            for (int step = 0; step < 14; step++) {
                actAsUser();
                world.advance(Duration.ofMillis(random.nextLong(3_000)));
                injectFault();
                world.advance(Duration.ofMillis(random.nextLong(random.nextInt(4) == 0 ? 20_000 : 4_000)));
                waits += BudgetWaits.of(service(), swarm.view()).isEmpty() ? 0 : 1;
            }
            heal();
            swarm.log().setFaultFree(true);
            world.advance(Duration.ofSeconds(30));
            swarm.machines()
                    .forEach(machine ->
                            submitWithRetries(() -> user.availabilityCommand(machine, Node.Availability.ACTIVE)));
            submitWithRetries(() -> deploy("db:9", 3));
            // Simulated copies also fail without a fault, and each failure costs a member ten minutes.
            for (int look = 0; look < 500 && !unfinishedWork().isEmpty(); look++) {
                world.advance(Duration.ofSeconds(10));
            }
            assertThat(unfinishedWork()).isEmpty();
            return waits;
        }

        private void submitWithRetries(Supplier<Command> command) {
            Response response = swarm.await(swarm.managers().getFirst(), command.get());
            for (int attempt = 0; attempt < 10 && !(response instanceof Response.Done); attempt++) {
                world.advance(Duration.ofSeconds(1));
                response = swarm.await(swarm.managers().getFirst(), command.get());
            }
            assertThat(response).isInstanceOf(Response.Done.class);
        }

        private List<String> unfinishedWork() {
            List<String> open = new ArrayList<>(ConvergenceChecks.findDifferences(swarm));
            BudgetWaits.of(service(), swarm.view()).forEach(wait -> open.add(wait.sentence()));
            List<String> places = user.placements("db");
            if (Set.copyOf(places).size() < places.size()
                    || service().rebalanceUnderWay().isPresent()) {
                open.add("members are on %s%n%s%n%s"
                        .formatted(places, service().updateStatus(), service().rebalance()));
            }
            return open;
        }

        private <T> T pickRandom(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private void actAsUser() {
            Service known = service();
            String volume = "data-" + random.nextInt(1, 4);
            switch (random.nextInt(13)) {
                case 0, 1, 2 ->
                    submit(deploy(
                            pickRandom(List.of("db:1", "db:2", "slow:1", "slow:2", "sick", "never", "crash")),
                            pickRandom(List.of(3, 3, 3, 5))));
                case 3 ->
                    submit(new Command.UpdateService(
                            known.id(), known.meta().version().index(), known.spec(), true, ""));
                case 4, 5 -> submit(user.availabilityCommand(pickRandom(swarm.machines()), Node.Availability.DRAIN));
                case 6, 7, 8 ->
                    swarm.machines()
                            .forEach(machine -> submit(user.availabilityCommand(machine, Node.Availability.ACTIVE)));
                case 9 -> submit(new Command.RebalanceServices(List.of()));
                case 10 ->
                    submit(new Command.ChangeVolume(volume, new VolumeRequest.BackUp(world.freshName(), "", false)));
                default -> submit(user.moveCommand(volume, pickRandom(swarm.machines())));
            }
        }

        private void submit(Command command) {
            swarm.managers().stream()
                    .filter(manager -> manager.machine().isUp())
                    .findFirst()
                    .ifPresent(manager -> swarm.submit(manager, command, _ -> {}));
        }

        private void injectFault() {
            switch (random.nextInt(9)) {
                case 0, 1 -> pickRandom(List.of(HostFault.values())).apply(swarm, pickRandom(swarm.machines()));
                case 2 ->
                    user.liveTasks("db").stream()
                            .filter(task -> swarm.runningTasks().contains(task.id()))
                            .findFirst()
                            .ifPresent(swarm::kill);
                case 3 -> swarm.log().transferLeadership();
                default -> heal();
            }
        }

        private void heal() {
            swarm.heal();
            swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
        }
    }
}
