package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies that idle connections through the routing mesh are ended after the task's host loses power.
///
/// The clients connect through another host and only read, as with database notifications or long polling.
@RequiresRoot
class LostHostTest {
    private static final int PUBLISHED_PORT = 8080;

    private Hosts hosts;
    private Dataplane entryDataplane;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        Dataplane lost = hosts.dataplane(1);
        entryDataplane = hosts.dataplane(2);
        assertThat(lost.apply(state(1, List.of(1)))).isEmpty();
        assertThat(entryDataplane.apply(state(2, List.of(1)))).isEmpty();
        Sandbox sandbox = lost.attach(Hosts.task("task", 1));
        hosts.serve(new NetworkNamespace(sandbox.namespace()), "task", 80);
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    /// Returns a host's desired network state with the published TCP port.
    ///
    /// @param taskHosts the hosts whose tasks are the backends of the published port
    private static NetworkState state(int host, List<Integer> taskHosts) {
        List<String> backends = taskHosts.stream().map(Hosts::taskAddress).toList();
        return Hosts.state(
                host, 2, taskHosts, List.of(new OverlayNetwork.Published("tcp", PUBLISHED_PORT, 80, backends)));
    }

    private SocketChannel openIdleConnection(NetworkNamespace from, String address) throws IOException {
        SocketChannel channel = hosts.connect(from, address, PUBLISHED_PORT);
        assertThat(Hosts.sendRequest(channel)).startsWith("task ");
        return channel;
    }

    private static void cutPower() {
        Hosts.runOn(1, "ip", "link", "set", "eth0", "down");
    }

    private void removeTheTask() throws IOException {
        entryDataplane.apply(state(2, List.of()));
    }

    @Test
    void connectionsEndWhenTheTaskIsRemovedAndNotBefore() throws IOException {
        List<SocketChannel> outside = List.of(
                openIdleConnection(Hosts.client(), Hosts.address(2)),
                openIdleConnection(Hosts.client(), Hosts.address6(2)));
        cutPower();
        for (SocketChannel channel : outside) {
            assertThat(Hosts.read(channel)).isEqualTo("waiting");
        }
        removeTheTask();
        for (SocketChannel channel : outside) {
            assertThat(Hosts.read(channel)).isEqualTo("ended");
        }
    }

    @Test
    void endsConnectionsOfClientsBehindNat() throws IOException {
        SocketChannel behind = openIdleConnection(hosts.addHostBehindClient(), Hosts.address(2));
        cutPower();
        removeTheTask();
        assertThat(Hosts.read(behind)).isEqualTo("ended");
    }

    @Test
    void endsConnectionsOfClientsOnTheEntryHost() throws IOException {
        List<SocketChannel> local = List.of(
                openIdleConnection(Hosts.host(2), "127.0.0.1"),
                openIdleConnection(Hosts.host(2), Hosts.address(2)),
                openIdleConnection(Hosts.host(2), "::1"));
        cutPower();
        removeTheTask();
        for (SocketChannel channel : local) {
            assertThat(Hosts.read(channel)).isEqualTo("ended");
        }
    }

    @Test
    void endsConnectionsOfContainersOnTheEntryHost() throws IOException {
        TaskNetwork outside = new TaskNetwork("inside", "inside", List.of(), List.of(), true, TaskNetwork.Names.NONE);
        SocketChannel contained = openIdleConnection(
                new NetworkNamespace(entryDataplane.attach(outside).namespace()), Hosts.address(2));
        cutPower();
        removeTheTask();
        assertThat(Hosts.read(contained)).isEqualTo("ended");
    }

    @Test
    void endsConnectionsWhenAnotherTaskReplacesTheLostOne() throws IOException {
        SocketChannel outside = openIdleConnection(Hosts.client(), Hosts.address(2));
        cutPower();
        Sandbox next = entryDataplane.attach(Hosts.task("next", 2));
        hosts.serve(new NetworkNamespace(next.namespace()), "next", 80);
        entryDataplane.apply(state(2, List.of(2)));
        assertThat(Hosts.read(outside)).isEqualTo("ended");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(2), PUBLISHED_PORT))
                .isEqualTo("next " + Hosts.CLIENT);
    }

    @Test
    void endsConnectionsToATaskThatDisappearedWithoutARunningDaemon() throws IOException {
        SocketChannel outside = openIdleConnection(Hosts.client(), Hosts.address(2));
        entryDataplane.close();
        cutPower();
        entryDataplane = hosts.dataplane(2);
        removeTheTask();
        assertThat(Hosts.read(outside)).isEqualTo("ended");
    }
}
