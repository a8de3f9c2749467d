package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates each row of the fault table in `docs/reference/standby.md`, and compares the result with the
/// documented action, data loss and outage.
class FailoverTableTest {
    private final DatabaseScenario scenario = new DatabaseScenario(
            SimulatedSwarm.of(new World(1), 3, 3), "60s", "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}");
    private final SimulatedSwarm swarm = scenario.swarm;
    private final SimulatedMachine owner = scenario.owner();
    private final SimulatedMachine standby = scenario.standby().orElseThrow();
    private final List<SimulatedMachine> managers = swarm.machines().subList(0, 3);
    private boolean clientsReachOwner = true;
    private int outageSeconds;

    static Stream<Arguments> rows() throws IOException {
        return Files.readAllLines(Path.of("../../docs/reference/standby.md")).stream()
                .dropWhile(line -> !line.startsWith("| the owner |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> Arguments.of(
                        (Object[]) line.substring(2, line.length() - 2).split(" \\| ")));
    }

    @ParameterizedTest(name = "{0}; standby {1}")
    @MethodSource("rows")
    void eachFaultHasTheDocumentedOutcome(String ofOwner, String ofStandby, String action, String loss, String outage) {
        advanceSeconds(40);
        Id<Task> task = scenario.user.liveTasks("db").getFirst().id();

        injectStandbyFault(ofStandby);
        injectOwnerFault(ofOwner);
        advanceSeconds(300);

        assertThat(action).startsWith("**%s**".formatted(describeAction(task)));
        assertThat(scenario.invariants.discardedRows() == 0 ? "none" : "since the last round")
                .isEqualTo(loss);
        assertThat(scenario.isServed()).isEqualTo(!outage.matches("until (you act|either is back)"));
        if (!outage.startsWith("until")) {
            assertThat(outageSeconds).isLessThanOrEqualTo(Integer.parseInt(outage.replace(" s", "")));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void slowTurnsDuringARescueDiscardNoWrite(int turns) {
        advanceSeconds(47);
        Instant failedAt = swarm.world().now();
        swarm.changeDisk(owner, DiskState.READ_ONLY);
        BooleanSupplier hasStopped = () -> swarm.view().tasksFenced().isEmpty()
                && scenario.user.volume(DatabaseScenario.VOLUME).transfer().isPresent();
        assertThat(swarm.world().runUntil(hasStopped, Duration.ofMinutes(2))).isTrue();

        swarm.machine("leader").flatMap(swarm::managerOn).orElseThrow().slowDown(turns, Duration.ofSeconds(75));
        swarm.world().advance(Duration.ofSeconds(75L * turns + 30));

        assertThat(scenario.owner()).isEqualTo(standby);
        var failover = scenario.user.volume(DatabaseScenario.VOLUME).standbys().takeover();
        assertThat(failover.orElseThrow().copiedAt()).isAfter(failedAt);
    }

    private String describeAction(Id<Task> firstTask) {
        if (scenario.user.volume(DatabaseScenario.VOLUME).home().epoch() == 1) {
            return swarm.runningTasks().contains(firstTask) && outageSeconds == 0 ? "runs on" : "waits";
        }
        if (!scenario.owner().equals(standby)) {
            return scenario.owner().equals(owner) ? "gives back" : "moves";
        }
        return owner.isUp() && scenario.invariants.discardedRows() == 0 ? "hands over" : "fails over";
    }

    private void injectStandbyFault(String fault) {
        switch (fault) {
            case "ready" -> {}
            case "down" -> swarm.crash(standby);
            case "drained" -> scenario.setAvailability(standby, Node.Availability.DRAIN);
            case "disk read-only" -> swarm.changeDisk(standby, DiskState.READ_ONLY);
            case "disk fails during the handover" ->
                swarm.world().schedule(Duration.ofMillis(7_200), () -> swarm.changeDisk(standby, DiskState.UNREADABLE));
            case "lacks a bind source" -> standby.removePath(DatabaseScenario.BIND_SOURCE);
            case "daemon stopped in order for 1 minute" -> {
                scenario.stopDaemonGracefully(standby);
                restartAfter(60, standby);
            }
            case "cut off from the owner for 6 minutes" -> {
                swarm.drop(swarm.machines().subList(3, 6), List.of(owner), SimulatedNetwork.TOTAL_LOSS);
                advanceSeconds(360);
            }
            case "cannot start the service" -> {
                swarm.images().configure("db", new ImageBehaviour.Script.PullFails("its layers are damaged"));
                swarm.world()
                        .schedule(
                                Duration.ofSeconds(60),
                                () -> swarm.machines().stream()
                                        .filter(machine -> !machine.equals(owner))
                                        .forEach(machine -> machine.removePath(DatabaseScenario.BIND_SOURCE)));
                swarm.world()
                        .schedule(Duration.ofSeconds(70), () -> swarm.images().reset("db"));
            }
            default -> throw new AssertionError("no such fault of the standby: " + fault);
        }
        advanceSeconds(7);
    }

    private void injectOwnerFault(String fault) {
        switch (fault) {
            case "healthy" -> {}
            case "daemon stopped in order for 30 s" -> interrupt(scenario::stopDaemonGracefully, 30);
            case "daemon stopped in order for 3 minutes" -> interrupt(scenario::stopDaemonGracefully, 180);
            case "daemon stopped in order, drained, back in 1 minute" -> {
                interrupt(scenario::stopDaemonGracefully, 60);
                scenario.setAvailability(owner, Node.Availability.DRAIN);
            }
            case "daemon stopped in order for good" -> scenario.stopDaemonGracefully(owner);
            case "daemon killed, back in 10 s" -> interrupt(swarm::stopDaemon, 9);
            case "daemon killed for good" -> swarm.stopDaemon(owner);
            case "daemon hangs" -> swarm.agentOn(owner).hang(Duration.ofHours(1));
            case "host rebooted, back in 3 minutes" -> interrupt(scenario::shutDown, 180);
            case "host shut down for good" -> scenario.shutDown(owner);
            case "host without power" -> swarm.crash(owner);
            case "host without power, back in 2 minutes" -> interrupt(swarm::crash, 120);
            case "host without power, service at 0 replicas for 20 minutes" -> loseIdleOwner();
            case "drained" -> scenario.setAvailability(owner, Node.Availability.DRAIN);
            case "disk read-only" -> swarm.changeDisk(owner, DiskState.READ_ONLY);
            case "disk unreadable" -> swarm.changeDisk(owner, DiskState.UNREADABLE);
            case "disk frozen for good" -> swarm.changeDisk(owner, DiskState.FROZEN);
            case "disk full" -> swarm.changeDisk(owner, DiskState.FULL);
            case "disk not mounted" -> swarm.changeDisk(owner, DiskState.UNMOUNTED);
            case "disk frozen for 20 s" -> {
                swarm.changeDisk(owner, DiskState.FROZEN);
                advanceSeconds(20);
                swarm.changeDisk(owner, DiskState.HEALTHY);
            }
            case "bind source gone, and the task restarts" -> {
                owner.removePath(DatabaseScenario.BIND_SOURCE);
                swarm.kill(scenario.user.liveTasks("db").getFirst());
            }
            case "network cut for 15 s" -> cutNetwork(15);
            case "network cut for 20 s of every 40" -> {
                for (int cut = 0; cut < 5; cut++) {
                    cutNetwork(20);
                    advanceSeconds(20);
                }
            }
            case "network cut for good" -> cutNetwork(300);
            case "overlay cut, managers reachable" -> {
                clientsReachOwner = false;
                swarm.agentOn(owner)
                        .reportConditions(List.of(Condition.critical(Condition.Kind.PEERS, "it reaches no peer", "")));
            }
            case "quorum lost for 2 minutes" ->
                managers.subList(0, 2).forEach(manager -> {
                    swarm.crash(manager);
                    restartAfter(120, manager);
                });
            case "all daemons stopped in order, the owner's last and for 3 minutes" -> {
                managers.forEach(scenario::stopDaemonGracefully);
                interrupt(scenario::stopDaemonGracefully, 180);
                managers.forEach(manager -> restartAfter(10, manager));
            }
            case "blackout of 20 minutes, back a minute after the others" -> {
                blackOut();
                restartAfter(60, owner);
            }
            case "blackout of 20 minutes, never back" -> blackOut();
            default -> throw new AssertionError("no such fault of the owner: " + fault);
        }
    }

    private void interrupt(Consumer<SimulatedMachine> stop, int seconds) {
        stop.accept(owner);
        restartAfter(seconds, owner);
    }

    private void restartAfter(int seconds, SimulatedMachine machine) {
        swarm.world().schedule(Duration.ofSeconds(seconds), () -> swarm.restart(machine));
    }

    private void cutNetwork(int seconds) {
        HostFault.ISOLATED.apply(swarm, owner);
        clientsReachOwner = false;
        advanceSeconds(seconds);
        swarm.heal();
        clientsReachOwner = true;
    }

    private void blackOut() {
        swarm.machines().forEach(swarm::crash);
        advanceSeconds(1200);
        swarm.machines().stream().filter(machine -> !machine.equals(owner)).forEach(swarm::restart);
    }

    private void loseIdleOwner() {
        var client = new StackClient(swarm, managers.getFirst());
        assertThat(client.panal("service", "scale", "-d", "db=0")).isZero();
        advanceSeconds(70);
        swarm.crash(owner);
        advanceSeconds(1200);
        assertThat(client.panal("volume", "ls")).isZero();
        assertThat(client.takeOutput()).contains("lacks no write");
        assertThat(client.panal("service", "scale", "-d", "db=1")).isZero();
    }

    private void advanceSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) {
            scenario.invariants.advance(Duration.ofSeconds(1));
            boolean isReached = clientsReachOwner || !scenario.owner().equals(owner);
            outageSeconds += scenario.isServed() && isReached ? 0 : 1;
        }
    }
}
