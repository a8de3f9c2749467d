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

/// Measures how long a node with some of a network's many tasks needs for new orders, and how much processor time.
///
/// Run it as root with the numbers of tasks on this node and on others: `... io.panal.network.dataplane.OrderBench
/// 166 834`.
final class OrderBench {
    private static final int HOSTS = 5;
    private static final int ROUNDS = 30;
    private static final String NETWORK = "appnetwork";
    private static final long PAUSE_NANOS = 100_000_000;

    private OrderBench() {}

    /// Tasks of one service, `localTasks` of them on the first host.
    private record Workload(int localTasks, int remoteTasks) {
        private static String address(int number) {
            return "10.4.%d.%d".formatted(number / 250, 2 + number % 250);
        }

        private NetworkState state(int more, int services) {
            List<OverlayNetwork.Peer> peers = new ArrayList<>();
            IntStream.range(localTasks, localTasks + remoteTasks + more + services)
                    .forEach(number -> peers.add(
                            new OverlayNetwork.Peer(address(number), Hosts.address(2 + number % (HOSTS - 1)))));
            List<OverlayNetwork.Service> all = new ArrayList<>();
            all.add(service("many", 0, localTasks + remoteTasks + more, 0));
            for (int each = 0; each < services; each++) {
                all.add(service("one" + each, localTasks + remoteTasks + more + each, 1, each + 1));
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
                    Optional.empty(),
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
            System.out.printf("%d tasks attached in %d ms%n", crowd.localTasks(), (System.nanoTime() - begun) / 1_000_000);
            for (int pass = 0; pass < 3; pass++) {
                measure("one more task of the large service", dataplane, crowd, true);
                measure("one more service", dataplane, crowd, false);
            }
        }
        System.exit(0);
    }

    private static void measure(String what, Dataplane dataplane, Workload crowd, boolean grows) throws IOException {
        var machine = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        List<Long> each = new ArrayList<>();
        long spent = machine.getProcessCpuTime();
        for (int round = 1; round <= ROUNDS; round++) {
            NetworkState next = grows ? crowd.state(round, 0) : crowd.state(0, round);
            long begun = System.nanoTime();
            requireNoProblems(dataplane.apply(next));
            each.add(System.nanoTime() - begun);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        LockSupport.parkNanos(20 * PAUSE_NANOS);
        spent = machine.getProcessCpuTime() - spent;
        requireNoProblems(dataplane.apply(crowd.state(0, 0)));
        LockSupport.parkNanos(20 * PAUSE_NANOS);
        each.sort(null);
        System.out.printf(
                "%-36s p50 %6.1f ms, p90 %6.1f ms, processor %6.1f ms each%n",
                what, each.get(ROUNDS / 2) / 1e6, each.get(ROUNDS * 9 / 10) / 1e6, spent / 1e6 / ROUNDS);
    }

    private static void requireNoProblems(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalStateException(String.join("; ", problems));
        }
    }
}
