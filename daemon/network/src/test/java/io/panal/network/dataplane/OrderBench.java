package io.panal.network.dataplane;

import com.sun.management.OperatingSystemMXBean;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Benchmarks the latency and the CPU time of applying new network orders on a node that runs some of a large
/// network's tasks.
///
/// Run the benchmark as root, with the numbers of tasks on this node and on other nodes: `...
/// io.panal.network.dataplane.OrderBench 166 834`.
final class OrderBench {
    private static final int HOSTS = 5;
    private static final int ROUNDS = 30;
    private static final String NETWORK = "appnetwork";
    private static final long PAUSE_NANOS = 100_000_000;

    private OrderBench() {}

    /// The tasks of the benchmark's large service.
    ///
    /// @param localTasks the number of tasks on the first host
    /// @param remoteTasks the number of tasks on all other hosts
    private record Workload(int localTasks, int remoteTasks) {
        private static String address(int number) {
            return "10.4.%d.%d".formatted(number / 250, 2 + number % 250);
        }

        private NetworkState state(int extraTasks, int extraServices) {
            List<OverlayNetwork.Peer> peers = new ArrayList<>();
            IntStream.range(localTasks, localTasks + remoteTasks + extraTasks + extraServices)
                    .forEach(number -> peers.add(
                            new OverlayNetwork.Peer(address(number), Hosts.address(2 + number % (HOSTS - 1)))));
            List<OverlayNetwork.Service> all = new ArrayList<>();
            all.add(service("many", 0, localTasks + remoteTasks + extraTasks, 0));
            for (int index = 0; index < extraServices; index++) {
                all.add(service("one" + index, localTasks + remoteTasks + extraTasks + index, 1, index + 1));
            }
            OverlayNetwork app = new OverlayNetwork(
                    NETWORK,
                    "app",
                    4097,
                    List.of(new OverlayNetwork.Subnet("10.4.0.0/16", "10.4.0.1")),
                    0,
                    false,
                    false,
                    Optional.empty(),
                    false,
                    peers,
                    all,
                    List.of());
            List<Integer> hosts = IntStream.rangeClosed(1, HOSTS).boxed().toList();
            NetworkState mesh = Hosts.state(1, HOSTS, hosts, List.of());
            return new NetworkState(
                    mesh.nodeAddress(),
                    mesh.dataPathPort(),
                    List.of(mesh.overlays().getFirst(), app));
        }

        private static OverlayNetwork.Service service(String name, int first, int count, int vip) {
            List<OverlayNetwork.Backend> backends = IntStream.range(first, first + count)
                    .mapToObj(number -> new OverlayNetwork.Backend(address(number), List.of(name + "." + number)))
                    .toList();
            return new OverlayNetwork.Service(name, List.of(), List.of("10.4.250." + (2 + vip)), backends);
        }

        private TaskNetwork task(int number) {
            String id = "task" + number;
            return new TaskNetwork(
                    id,
                    id,
                    List.of(new TaskNetwork.Attachment(NETWORK, address(number) + "/16", List.of())),
                    List.of(),
                    true,
                    TaskNetwork.Names.NONE);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Workload crowd = new Workload(
                arguments.length > 0 ? Integer.parseInt(arguments[0]) : 166,
                arguments.length > 1 ? Integer.parseInt(arguments[1]) : 834);
        try (Hosts hosts = new Hosts(HOSTS)) {
            Dataplane dataplane = hosts.dataplane(1);
            requireNoProblems(dataplane.apply(crowd.state(0, 0)));
            long begun = System.nanoTime();
            for (int number = 0; number < crowd.localTasks(); number++) {
                dataplane.attach(crowd.task(number));
            }
            System.out.printf(
                    "%d tasks attached in %d ms%n", crowd.localTasks(), (System.nanoTime() - begun) / 1_000_000);
            for (int pass = 0; pass < 3; pass++) {
                measure("one more task of the large service", dataplane, crowd, true);
                measure("one more service", dataplane, crowd, false);
            }
        }
        System.exit(0);
    }

    private static void measure(String what, Dataplane dataplane, Workload workload, boolean addsTasks)
            throws IOException {
        var machine = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        List<Long> latencies = new ArrayList<>();
        long cpuNanos = machine.getProcessCpuTime();
        for (int round = 1; round <= ROUNDS; round++) {
            NetworkState next = addsTasks ? workload.state(round, 0) : workload.state(0, round);
            long begun = System.nanoTime();
            requireNoProblems(dataplane.apply(next));
            latencies.add(System.nanoTime() - begun);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        LockSupport.parkNanos(20 * PAUSE_NANOS);
        cpuNanos = machine.getProcessCpuTime() - cpuNanos;
        requireNoProblems(dataplane.apply(workload.state(0, 0)));
        LockSupport.parkNanos(20 * PAUSE_NANOS);
        latencies.sort(null);
        System.out.printf(
                "%-36s p50 %6.1f ms, p90 %6.1f ms, processor %6.1f ms each%n",
                what, latencies.get(ROUNDS / 2) / 1e6, latencies.get(ROUNDS * 9 / 10) / 1e6, cpuNanos / 1e6 / ROUNDS);
    }

    private static void requireNoProblems(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalStateException(String.join("; ", problems));
        }
    }
}
