package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies how the leader allocates addresses and DNS names for guests, which are standalone containers attached
/// to an overlay network.
class GuestsTest {
    private static final Id<Node> FIRST = new Id<>("node1");
    private static final Id<Node> SECOND = new Id<>("node2");

    private final FakeCluster cluster = FakeCluster.of(2);

    private void createNetwork(String name, boolean attachable, boolean ipv6, String subnet) {
        Network.Ipam ipam = new Network.Ipam("", Map.of(), List.of(Network.Subnet.of(subnet, "", "")));
        assertThat(cluster.submit(new Command.CreateNetwork(
                        new Id<>(name + "id"),
                        new Network.NetworkSpec(
                                name,
                                Map.of(),
                                "overlay",
                                Map.of(),
                                false,
                                attachable,
                                false,
                                ipv6,
                                Optional.of(ipam)))))
                .isInstanceOf(Response.Done.class);
        cluster.settle();
    }

    private Response attachGuest(String id, Id<Node> node, String container, String network, String address) {
        Response response = cluster.submit(new Command.HostGuest(
                new Id<>(id), node, container, network, List.of(container, container + "-alias"), address));
        cluster.settle();
        return response;
    }

    private NetworkOrders orders(Id<Node> node) {
        return cluster.nodes.get(node).lastOrders.orElseThrow().network();
    }

    private Optional<NetworkOrders.Overlay> overlay(Id<Node> node, String name) {
        return orders(node).overlays().stream()
                .filter(overlay -> overlay.name().equals(name))
                .findFirst();
    }

    private String address(String guest) {
        return cluster.view
                .guests()
                .require(new Id<>(guest))
                .attachment()
                .addresses()
                .getFirst();
    }

    @Test
    void aContainerIsKnownByItsNamesOnAllNodesOfItsNetwork() {
        createNetwork("back", true, false, "10.7.0.0/24");
        cluster.create(replicatedSpec("web", 3, "web:1", ", \"Networks\": [{\"Target\": \"back\"}]"));
        cluster.settle();

        assertThat(attachGuest("g1", FIRST, "shell", "back", "")).isInstanceOf(Response.Done.class);

        String ip = address("g1").substring(0, address("g1").indexOf('/'));
        for (Id<Node> node : cluster.nodes.keySet()) {
            NetworkOrders.Overlay overlay = overlay(node, "back").orElseThrow();
            assertThat(overlay.named())
                    .containsExactly(new NetworkOrders.NamedAddress(ip, List.of("shell", "shell-alias")));
            assertThat(overlay.peers().stream().anyMatch(peer -> peer.ip().equals(ip)))
                    .isEqualTo(!node.equals(FIRST));
            assertThat(overlay.services())
                    .singleElement()
                    .satisfies(web -> assertThat(web.backends()).hasSize(3));
        }
        assertThat(orders(FIRST).guests())
                .singleElement()
                .satisfies(guest -> assertThat(guest.container()).isEqualTo("shell"));
        assertThat(orders(SECOND).guests()).isEmpty();
        assertThat(Codec.BINARY.read(Codec.BINARY.write(orders(FIRST)), NetworkOrders.class))
                .isEqualTo(orders(FIRST));
    }

    @Test
    void aNodeIsInANetworkAsLongAsItHasAContainerThere() {
        createNetwork("back", true, false, "10.7.0.0/24");
        assertThat(overlay(FIRST, "back")).isEmpty();

        attachGuest("g1", FIRST, "shell", "backid", "");
        assertThat(overlay(FIRST, "back")).isPresent();
        assertThat(overlay(SECOND, "back")).isEmpty();
        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isEqualTo(new Response.Refused(
                        "rpc error: code = FailedPrecondition desc = network backid is in use by task g1"));

        cluster.submit(new Command.DropGuests(SECOND, List.of(new Id<>("g1"))));
        assertThat(cluster.view.guests().size()).as("another node says so").isOne();
        cluster.submit(new Command.DropGuests(FIRST, List.of(new Id<>("g1"), new Id<>("unknown"))));
        cluster.settle();
        assertThat(overlay(FIRST, "back")).isEmpty();
        assertThat(orders(FIRST).guests()).isEmpty();
        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isInstanceOf(Response.Done.class);
    }

    @Test
    void anImpossibleAttachmentIsRejectedWithTheReason() {
        createNetwork("closed", false, false, "10.7.0.0/24");
        createNetwork("small", true, false, "10.7.1.0/30");

        assertThat(attachGuest("g1", FIRST, "shell", "closed", ""))
                .isEqualTo(
                        new Response.Denied(
                                "Could not attach to network closed: rpc error: code = PermissionDenied desc = network closed not manually attachable"));
        assertThat(attachGuest("g1", FIRST, "shell", "nothing", ""))
                .isEqualTo(new Response.Missing("network nothing not found"));
        assertThat(attachGuest("g1", FIRST, "shell", "host", ""))
                .isEqualTo(new Response.Missing("network host not found"));
        assertThat(attachGuest("g1", FIRST, "shell", "small", "10.8.0.1")).isInstanceOf(Response.Refused.class);
        assertThat(attachGuest("g1", FIRST, "shell", "small", "10.7.1.2")).isInstanceOf(Response.Done.class);
        assertThat(attachGuest("g2", SECOND, "other", "small", "10.7.1.2"))
                .isEqualTo(new Response.Denied("Address already in use"));
        assertThat(attachGuest("g2", SECOND, "other", "small", ""))
                .isEqualTo(new Response.Unavailable("network small has no free address: 1 of 1 are in use"));
        assertThat(cluster.view.guests().size()).isOne();
    }

    @Test
    void aRepeatedAttachmentKeepsTheContainersAddress() {
        createNetwork("back", true, true, "10.7.0.0/24");
        attachGuest("g1", FIRST, "shell", "back", "");
        Guest first = cluster.view.guests().require(new Id<>("g1"));

        assertThat(attachGuest("g2", FIRST, "shell", "back", "")).isInstanceOf(Response.Done.class);

        assertThat(cluster.view.guests().find(new Id<>("g1"))).isEmpty();
        Guest again = cluster.view.guests().require(new Id<>("g2"));
        assertThat(again.attachment()).isEqualTo(first.attachment());
        assertThat(again.attachment().addresses()).hasSize(2);
        assertThat(attachGuest("g3", FIRST, "shell", "back", "10.7.0.77")).isInstanceOf(Response.Done.class);
        assertThat(address("g3")).isEqualTo("10.7.0.77/24");
        assertThat(cluster.view.guests().size()).isOne();
    }

    @Test
    void theGuestAddressesOfADepartedNodeAreReleased() {
        createNetwork("back", true, false, "10.7.0.0/24");
        attachGuest("g1", FIRST, "one", "back", "");
        attachGuest("g2", SECOND, "two", "back", "");

        cluster.submit(new Command.FarewellNode(FIRST));
        assertThat(cluster.view.guestsOn(FIRST)).isEmpty();

        cluster.nodes.get(SECOND).isUp = false;
        cluster.advance(Duration.ofMinutes(1));
        assertThat(cluster.view.guestsOn(SECOND)).as("it may come back").hasSize(1);
        cluster.advance(Duration.ofHours(25));
        assertThat(cluster.view.guestsOn(SECOND)).as("given up").isEmpty();
    }

    @Test
    void guestAddressesSurviveALeaderChangeAndASnapshot() {
        createNetwork("back", true, false, "10.7.0.0/24");
        attachGuest("g1", FIRST, "one", "back", "");

        cluster.changeLeader();
        cluster.settle();
        assertThat(orders(FIRST).guests()).hasSize(1);
        assertThat(Snapshot.read(Snapshot.write(cluster.view)).guests().all())
                .containsExactlyElementsOf(cluster.view.guests().all());
    }
}
