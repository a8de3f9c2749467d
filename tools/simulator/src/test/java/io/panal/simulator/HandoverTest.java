package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that no node still routes traffic to a task when the task gets the stop signal. The simulated kernels
/// need time to apply the leader's orders.
class HandoverTest {
    private static final int REPLICAS = 6;
    private static final String WEB = """
            {"Name": "web", "Mode": {"Replicated": {"Replicas": %d}},
             "TaskTemplate": {"ContainerSpec": {"Image": "web:%d"}},
             "UpdateConfig": {"Parallelism": 2, "Order": "%s"},
             "EndpointSpec": {"Ports": [{"TargetPort": 80}]}}
            """;

    private final Id<Service> web = new Id<>("0123456789abcdefghijklmno");
    private final Set<Id<Task>> ended = new TreeSet<>();
    private final List<String> lost = new ArrayList<>();

    @ParameterizedTest(name = "{1}, seed {0}, a kernel {2} times slower")
    @CsvSource({"1, stop-first, 1", "2, start-first, 1", "3, stop-first, 60", "4, start-first, 60", "5, stop-first, 25"
    })
    void aTaskIsSignalledToStopOnlyAfterAllNodesStoppedRoutingToIt(long seed, String order, int slowness) {
        World world = new World(seed);
        SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 3);
        submit(swarm, new Command.CreateService(web, spec(REPLICAS, 1, order), ""));
        swarm.settle();
        swarm.machines().getLast().slowDown(slowness);

        submit(swarm, update(swarm, REPLICAS, 2, order));
        advanceAndCheckRouting(swarm, Duration.ofMinutes(2));
        submit(swarm, update(swarm, REPLICAS / 2, 2, order));
        advanceAndCheckRouting(swarm, Duration.ofMinutes(1));

        assertThat(ended).hasSize(REPLICAS + REPLICAS / 2);
        assertThat(lost).isEmpty();
    }

    private static ServiceSpec spec(int replicas, int version, String order) {
        byte[] json = WEB.formatted(replicas, version, order).getBytes(StandardCharsets.UTF_8);
        return Codec.JSON.read(json, ServiceSpec.class);
    }

    private Command update(SimulatedSwarm swarm, int replicas, int version, String order) {
        long known = swarm.view().services().require(web).meta().version().index();
        return new Command.UpdateService(web, known, spec(replicas, version, order), false, "");
    }

    private static void submit(SimulatedSwarm swarm, Command command) {
        assertThat(swarm.await(swarm.managers().getFirst(), command)).isInstanceOf(Response.Done.class);
    }

    /// Advances virtual time, and after each event records the nodes that still route traffic to a task that just
    /// got the stop signal.
    private void advanceAndCheckRouting(SimulatedSwarm swarm, Duration duration) {
        Map<Id<Task>, String> addresses = new TreeMap<>();
        boolean _ = swarm.world()
                .runUntil(
                        () -> {
                            swarm.view()
                                    .tasksOf(web)
                                    .forEach(task -> task.networksAttachments()
                                            .forEach(attachment -> addresses.put(
                                                    task.id(),
                                                    attachment
                                                            .addresses()
                                                            .getFirst()
                                                            .replaceAll("/.*", ""))));
                            swarm.machines().forEach(machine -> recordStaleRoutes(swarm, machine, addresses));
                            return false;
                        },
                        duration);
    }

    private void recordStaleRoutes(SimulatedSwarm swarm, SimulatedMachine machine, Map<Id<Task>, String> addresses) {
        for (Id<Task> task : swarm.agentOn(machine).containers().stopRequests()) {
            String ip = addresses.getOrDefault(task, "");
            if (!ip.isEmpty() && ended.add(task)) {
                swarm.machines().stream()
                        .filter(other -> swarm.agentOn(other).containers().sendsTo(ip))
                        .forEach(other -> lost.add("%s sends to %s on %s".formatted(other, task, machine)));
            }
        }
    }
}
