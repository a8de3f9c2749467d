package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how long conntrack keeps the entry of a TCP connection that the client has half-closed.
@RequiresRoot
class HalfClosedTest {
    private static final String TIMEOUT = "net.netfilter.nf_conntrack_tcp_timeout_close_wait";

    private Hosts hosts;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    @Test
    void aHalfClosedClientOfAPublishedPortMayWaitLongForItsResponse() throws Exception {
        Dataplane dataplane = hosts.dataplane(1);
        dataplane.apply(Hosts.state(1, 2, List.of(1), Hosts.publishedPorts("10.0.0.11")));
        hosts.dataplane(2).apply(Hosts.state(2, 2, List.of(1), Hosts.publishedPorts("10.0.0.11")));
        var task = new NetworkNamespace(dataplane.attach(Hosts.task("task", 1)).namespace());

        assertConntrackKeepsHalfClosed(task, List.of(Hosts.address(1), Hosts.address(2), Hosts.address6(2)));
    }

    @Test
    void aHalfClosedClientOfAHostPortMayWaitLongAlsoWithoutASwarm() throws Exception {
        var port = new TaskNetwork.HostPort("tcp", 8080, 80);
        var network = new TaskNetwork("task", "task", List.of(), List.of(port), true, TaskNetwork.Names.NONE);
        var task = new NetworkNamespace(hosts.dataplane(1).attach(network).namespace());

        assertConntrackKeepsHalfClosed(task, List.of(Hosts.address(1)));
    }

    @ParameterizedTest
    @CsvSource({"60, 900", "20, 20", "3600, 3600"})
    void onlyTheKernelsDefaultTimeoutIsChangedAndItIsRestored(String original, String expected) throws IOException {
        Dataplane dataplane = hosts.dataplane(1);
        // The first rules load the module that has the setting.
        hosts.dataplane(2).apply(Hosts.state(2, 2, List.of(), List.of()));
        Hosts.runOn(1, "sysctl", "-qw", TIMEOUT + "=" + original);

        dataplane.apply(Hosts.state(1, 2, List.of(), List.of()));
        assertThat(Hosts.runOn(1, "sysctl", "-n", TIMEOUT).strip()).isEqualTo(expected);
        dataplane.clear();
        assertThat(Hosts.runOn(1, "sysctl", "-n", TIMEOUT).strip()).isEqualTo(original);
    }

    /// Half-closes a connection to each address, and asserts that the conntrack entries have over 800 seconds left
    /// and that the response arrives. Reading the remaining time avoids waiting for the timeout.
    private void assertConntrackKeepsHalfClosed(NetworkNamespace task, List<String> addresses) throws Exception {
        try (var listener = task.enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress(80)))) {
            List<SocketChannel> clients = new ArrayList<>();
            for (String address : addresses) {
                clients.add(hosts.connect(Hosts.client(), address, 8080).shutdownOutput());
            }
            RoutingMeshTest.await(
                    () -> readSecondsLeft(Hosts.host(1), Hosts.host(2)).size() >= addresses.size());
            assertThat(readSecondsLeft(Hosts.host(1), Hosts.host(2), task)).allMatch(seconds -> seconds > 800);
            for (SocketChannel client : clients) {
                try (SocketChannel server = listener.accept()) {
                    server.socket().getOutputStream().write(1);
                    assertThat(Hosts.read(client)).isEqualTo("data");
                }
            }
        }
    }

    private static List<Integer> readSecondsLeft(NetworkNamespace... namespaces) throws IOException {
        List<String> entries = new ArrayList<>();
        for (NetworkNamespace namespace : namespaces) {
            entries.addAll(namespace.enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/nf_conntrack"))));
        }
        return entries.stream()
                .filter(entry -> entry.contains("CLOSE_WAIT"))
                .map(entry -> Integer.parseInt(entry.split(" +", -1)[4]))
                .toList();
    }
}
