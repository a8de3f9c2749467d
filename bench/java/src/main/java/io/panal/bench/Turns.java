package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Benchmarks the CPU time of the leader's turns (passes of the reconciliation loop), without Raft log, network
/// links or real nodes.
///
/// The arguments are `place NODES TASKS [SERVICES]`, `steps NODES TASKS`, `features NODES FEW MANY`, or any of
/// `more`, `waiting`, `network`, `what-if` and `lists` with `NODES SERVICES TASKS_OF_EACH`.
public final class Turns {
    private static final String NETWORK_ATTACHMENT_JSON = "\"Networks\": [{\"Target\": \"net\"}],";
    private static final String UNSATISFIABLE_PLACEMENT_JSON =
            "\"Placement\": {\"Constraints\": [\"node.labels.zone==none\"]},";

    private Turns() {}

    /// Runs the benchmark that the first argument names, with the remaining arguments as sizes.
    public static void main(String[] arguments) {
        int[] numbers = java.util.Arrays.stream(arguments)
                .skip(1)
                .mapToInt(Integer::parseInt)
                .toArray();
        switch (arguments[0]) {
            case "place" -> measureScheduling(numbers[0], numbers[1], numbers.length > 2 ? numbers[2] : 1);
            case "more" -> measureOneMoreService(numbers[0], numbers[1], numbers[2]);
            case "waiting" -> measureWithPendingTasks(numbers[0], numbers[1], numbers[2]);
            case "network" -> measureOverlayUpdates(numbers[0], numbers[1], numbers[2]);
            case "features" -> Features.measure(numbers[0], numbers[1], numbers[2], System.getProperty("only", ".*"));
            case "steps" -> measureIncrementalSteps(numbers[0], numbers[1]);
            case "what-if" ->
                Lists.measureWhatIf(new Fleet(numbers[0])
                        .addRunningServices(numbers[1], numbers[2])
                        .view());
            case "lists" ->
                Lists.measure(new Fleet(numbers[0])
                        .addRunningServices(numbers[1], numbers[2])
                        .view());
            default -> throw new IllegalArgumentException("no measurement is called " + arguments[0]);
        }
    }

    private static void measureScheduling(int nodes, int tasks, int services) {
        View empty = new Fleet(nodes).view();
        for (int round = 1; round <= 3; round++) {
            Leader leader = new Leader(empty);
            for (int i = 0; i < services; i++) {
                leader.submit(new Command.CreateService(
                        new Id<>("service" + i), Fleet.spec("web" + i, tasks / services), ""));
            }
            Map<String, Integer> tasksPerNode = new TreeMap<>();
            for (Task task : leader.view().tasks().all()) {
                if (task.isAssigned()) {
                    tasksPerNode.merge(task.nodeId().orElseThrow().value(), 1, Integer::sum);
                }
            }
            int placed =
                    tasksPerNode.values().stream().mapToInt(Integer::intValue).sum();
            double seconds = (leader.turnMillis() + leader.commitMillis()) / 1_000;
            System.out.printf(
                    "round %d: %,d tasks on %,d nodes (%d to %d on each) in %d batches: turns %.0f ms, commits %.0f ms,"
                            + " %,.0f a second%n",
                    round,
                    placed,
                    tasksPerNode.size(),
                    tasksPerNode.values().stream().min(Integer::compare).orElse(0),
                    tasksPerNode.values().stream().max(Integer::compare).orElse(0),
                    leader.batches(),
                    leader.turnMillis(),
                    leader.commitMillis(),
                    placed / seconds);
        }
    }

    /// Measures the heap per task in a large cluster, and the CPU time for adding one service.
    private static void measureOneMoreService(int nodes, int services, int tasksPerService) {
        long before = usedHeapBytes();
        View view =
                new Fleet(nodes).addRunningServices(services, tasksPerService).view();
        long after = usedHeapBytes();
        System.out.printf(
                "%,d tasks run: %d bytes of heap for each%n",
                view.tasks().size(), (after - before) / view.tasks().size());
        Leader leader = new Leader(view);
        for (int round = 0; round < 300; round++) {
            leader.resetCounters();
            leader.submit(new Command.CreateService(new Id<>("one" + round), Fleet.spec("one" + round, 1), ""));
            if (round % 50 == 49) {
                System.out.printf(
                        "one service more: turns %.2f ms, commits %.2f ms%n",
                        leader.turnMillis(), leader.commitMillis());
            }
        }
    }

    /// Measures creating and removing a service while many tasks are pending. Half of the pending services lack a
    /// suitable node, and the other half lack an IP address.
    private static void measureWithPendingTasks(int nodes, int services, int tasksPerService) {
        Leader leader = new Leader(new Fleet(nodes).view());
        createNetwork(leader, "10.200.0.0/29");
        for (int i = 0; i < services; i++) {
            createService(
                    leader,
                    "waiting" + i,
                    tasksPerService,
                    i % 2 == 0 ? UNSATISFIABLE_PLACEMENT_JSON : NETWORK_ATTACHMENT_JSON);
        }
        System.out.printf(
                "%,d tasks wait%n",
                leader.view().tasks().all().stream()
                        .filter(task -> !task.isAssigned())
                        .count());
        for (int round = 0; round < 4; round++) {
            leader.resetCounters();
            for (int i = 0; i < 10; i++) {
                String name = "one" + round + i;
                createService(leader, name, 1, "");
                leader.submit(new Command.RemoveService(new Id<>(name)));
            }
            System.out.printf("one service created and removed: turns %.2f ms%n", leader.turnMillis() / 10);
        }
    }

    /// Measures adding a service to a large overlay. Every node of the overlay receives orders twice for each new
    /// task: after the address is allocated, and once the task runs.
    private static void measureOverlayUpdates(int nodes, int services, int tasksPerService) {
        Leader leader = new Leader(new Fleet(nodes).view());
        createNetwork(leader, "10.200.0.0/14");
        for (int i = 0; i < services; i++) {
            createService(leader, "web" + i, tasksPerService, NETWORK_ATTACHMENT_JSON);
        }
        leader.connect();
        int settleSeconds = 1 + nodes / 500;
        leader.advanceTime(settleSeconds);
        System.out.printf("%,d tasks on one network%n", leader.view().tasks().size());
        List<Double> millis = new ArrayList<>();
        for (int round = 0; round < 40; round++) {
            leader.resetCounters();
            createService(leader, "one" + round, 1, NETWORK_ATTACHMENT_JSON);
            leader.advanceTime(settleSeconds);
            millis.add(leader.turnMillis());
        }
        System.out.printf(
                "one service more, until all nodes have their orders: turns %.0f ms at first, %.0f ms once compiled%n",
                median(millis.subList(0, 6)), median(millis.subList(20, 40)));
    }

    private static double median(List<Double> all) {
        return all.stream().sorted().toList().get(all.size() / 2);
    }

    /// Measures single steps of large rolling updates and jobs, in which one task at a time is replaced or
    /// completes while all other tasks stay unchanged.
    private static void measureIncrementalSteps(int nodes, int tasks) {
        String update = "\"UpdateConfig\": {\"Parallelism\": 1, \"Delay\": 500000000}, ";
        measureStep(
                "an update of %,d replicas".formatted(tasks),
                nodes,
                update,
                "{\"Replicated\": {\"Replicas\": %d}}".formatted(tasks));
        measureStep("an update of a global service on %,d nodes".formatted(nodes), nodes, update, "{\"Global\": {}}");
        String job = "{\"ReplicatedJob\": {\"MaxConcurrent\": %d, \"TotalCompletions\": %d}}";
        measureStep("a job with %,d tasks".formatted(tasks), nodes, "", job.formatted(tasks - 100, tasks));
    }

    private static void measureStep(String description, int nodes, String update, String mode) {
        String json =
                "{\"Name\": \"web\", %s\"Mode\": %s, \"TaskTemplate\": {\"ContainerSpec\": {\"Image\": \"nginx:%d\"}}}";
        Id<Service> id = new Id<>("web");
        Leader leader = new Leader(new Fleet(nodes).view());
        leader.submit(new Command.CreateService(id, spec(json.formatted(update, mode, 1)), ""));
        leader.connect();
        leader.advanceTime(3 + nodes / 500);
        if (!update.isEmpty()) {
            leader.update(id, spec(json.formatted(update, mode, 2)));
            leader.advanceTime(5 + nodes / 500);
        }
        Iterator<Task> running = leader.view().tasksOf(id).iterator();
        List<Double> millis = new ArrayList<>();
        long versions = leader.view().version();
        for (int second = 0; second < 40; second++) {
            leader.resetCounters();
            if (update.isEmpty()) {
                leader.reportCompleted(running.next());
            }
            leader.advanceTime(1);
            millis.add(leader.turnMillis());
        }
        System.out.printf(
                "%s: %.2f ms for each step, with %.1f changes%n",
                description, median(millis), (leader.view().version() - versions) / 40.0);
    }

    private static ServiceSpec spec(String json) {
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private static void createService(Leader leader, String name, int replicas, String extraFields) {
        leader.submit(new Command.CreateService(new Id<>(name), Fleet.spec(name, replicas, extraFields), ""));
    }

    private static void createNetwork(Leader leader, String subnet) {
        String json = """
                {"Name": "net", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "%s"}]}}
                """.formatted(subnet);
        leader.submit(new Command.CreateNetwork(
                new Id<>("net"), Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), Network.NetworkSpec.class)));
    }

    private static long usedHeapBytes() {
        System.gc();
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
