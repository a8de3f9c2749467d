package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests the wait for a new task to listen on the ports on which the service's other tasks accept connections.
class TaskReadinessTest {
    private static final Id<Service> SERVICE = new Id<>("web");
    private static final Id<Task> SELF = new Id<>("new");

    private static NetworkOrders.Overlay overlay(String name, boolean ingress, List<PortConfig> ports, String... ips) {
        List<NetworkOrders.Backend> backends = List.of(ips).stream()
                .map(ip -> new NetworkOrders.Backend(ip.endsWith(".9") ? "web.2.new" : "web.1.old", ip, List.of()))
                .toList();
        return new NetworkOrders.Overlay(
                new Id<>(name),
                name,
                4096,
                List.of(),
                0,
                ingress,
                false,
                Optional.empty(),
                "",
                List.of(),
                List.of(new NetworkOrders.BalancedService(SERVICE, "web", List.of(), "", backends, ports)),
                List.of(),
                false);
    }

    private static NetworkOrders orders(NetworkOrders.Overlay... overlays) {
        return new NetworkOrders("", 4789, List.of(overlays), List.of(), List.of(), List.of());
    }

    private static PortConfig publishedPort(PortConfig.Protocol protocol, int target) {
        return new PortConfig("", protocol, target, 8000 + target, PortConfig.PublishMode.INGRESS);
    }

    @Test
    void anotherTaskIsCheckedOnPublishedOrElseExposedPorts() {
        var ports = List.of(publishedPort(PortConfig.Protocol.TCP, 80), publishedPort(PortConfig.Protocol.UDP, 53));
        NetworkOrders.Overlay inside = overlay("inside", false, List.of(), "10.0.1.5");

        assertThat(TaskReadiness.siblingAddresses(
                        SELF, SERVICE, orders(inside, overlay("in", true, ports, "10.0.0.5")), Set.of(443)))
                .containsExactly(new InetSocketAddress("10.0.0.5", 80));
        assertThat(TaskReadiness.siblingAddresses(SELF, SERVICE, orders(inside), Set.of(443)))
                .containsExactly(new InetSocketAddress("10.0.1.5", 443));
        assertThat(TaskReadiness.siblingAddresses(SELF, SERVICE, orders(inside), Set.of()))
                .isEmpty();
    }

    @Test
    void theTaskItselfIsNotChecked() {
        assertThat(TaskReadiness.siblingAddresses(
                        SELF, SERVICE, orders(overlay("inside", false, List.of(), "10.0.1.9")), Set.of(80)))
                .isEmpty();
    }

    @Test
    @RequiresRoot
    void aTaskIsAwaitedUntilItListensOnANonLoopbackAddress() throws Exception {
        // This socket never listens. It keeps the port free on all addresses, which one on 127.0.0.2 would not.
        try (SocketChannel reservation = SocketChannel.open()
                        .setOption(StandardSocketOptions.SO_REUSEADDR, true)
                        .bind(new InetSocketAddress(0));
                ServerSocketChannel other = ServerSocketChannel.open()) {
            int port = ((InetSocketAddress) reservation.getLocalAddress()).getPort();
            other.bind(new InetSocketAddress("127.0.0.2", port));
            NetworkOrders orders = orders(overlay("inside", false, List.of(), "127.0.0.2"));
            TaskReadiness readiness =
                    TaskReadiness.of(SELF, SERVICE, NetworkNamespace.ofProcess(), orders, Set.of(port), _ -> false);
            // A port on the loopback device alone is not reachable for others.
            assertThat(readiness.isPending()).isTrue();

            CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> await(readiness));
            InetAddress wildcard = InetAddress.getByName("0.0.0.0");
            other.close();
            try (ServerSocketChannel listening =
                    ServerSocketChannel.open().bind(new InetSocketAddress(wildcard, port))) {
                ready.get(30, TimeUnit.SECONDS);
                assertThat(listening.isOpen()).isTrue();
                assertThat(readiness.isPending()).isFalse();
            }
        }
    }

    /// Verifies that the wait for readiness can be interrupted, for example when the daemon exits. The task keeps
    /// running, and the next daemon repeats the check.
    @Test
    void waitingCanBeInterrupted() throws Exception {
        try (ServerSocketChannel other = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.2", 0))) {
            int port = ((InetSocketAddress) other.getLocalAddress()).getPort();
            NetworkOrders orders = orders(overlay("inside", false, List.of(), "127.0.0.2"));
            TaskReadiness readiness =
                    TaskReadiness.of(SELF, SERVICE, NetworkNamespace.ofProcess(), orders, Set.of(port), _ -> false);
            Thread waiting = Thread.ofPlatform().start(() -> await(readiness));
            waiting.interrupt();
            assertThat(waiting.join(Duration.ofSeconds(20))).isTrue();
        }
    }

    @Test
    void nothingIsExpectedIfNoOtherTaskAcceptsConnections() throws IOException {
        int free;
        try (ServerSocketChannel passing = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.2", 0))) {
            free = ((InetSocketAddress) passing.getLocalAddress()).getPort();
        }
        NetworkOrders orders = orders(overlay("inside", false, List.of(), "127.0.0.2"));
        assertThat(TaskReadiness.of(SELF, SERVICE, NetworkNamespace.ofProcess(), orders, Set.of(free), _ -> false)
                        .isPending())
                .isFalse();
    }

    private static void await(TaskReadiness readiness) {
        try {
            readiness.await(() -> true);
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
