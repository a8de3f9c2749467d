package io.panal.network.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.network.plan.Cidr;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Verifies how IP addresses are allocated to containers in a host-local network.
class LocalLeasesTest {
    private final LocalLeases leases = new LocalLeases();

    private static LocalNetwork network(String cidr, String range, String gateway) {
        var requested = new NetworkRequest.Subnet(cidr, range, gateway, Map.of("printer", "10.1.6.130"));
        return new LocalNetwork(
                "id",
                "net",
                Instant.EPOCH,
                "br-id",
                new NetworkRequest.Kind(false, false, false),
                Map.of(),
                Map.of(),
                List.of(new LocalNetwork.Subnet(cidr, range, gateway, true, requested)),
                Optional.empty(),
                List.of(),
                true);
    }

    private static RequestedAddresses requestFor(String address) {
        return new RequestedAddresses(address, "", List.of());
    }

    @Test
    void assignsTheLowestFreeAddressOfTheRange() throws Exception {
        LocalNetwork net = network("10.1.6.0/24", "10.1.6.128/25", "10.1.6.128");
        assertThat(leases.assign("a", net, RequestedAddresses.ANY)).containsExactly(Cidr.of("10.1.6.129/24"));
        assertThat(leases.assign("b", net, RequestedAddresses.ANY)).containsExactly(Cidr.of("10.1.6.131/24"));
        assertThat(leases.assign("a", net, RequestedAddresses.ANY)).containsExactly(Cidr.of("10.1.6.129/24"));
        leases.release("a");
        assertThat(leases.assign("c", net, RequestedAddresses.ANY)).containsExactly(Cidr.of("10.1.6.129/24"));
        assertThat(leases.owners("id")).isEqualTo(Set.of("b", "c"));
        leases.releaseOthers("b", Set.of());
        assertThat(leases.owners("id")).isEqualTo(Set.of("c"));
    }

    @Test
    void assignsARequestedAddressOnceFromTheWholeSubnet() throws Exception {
        LocalNetwork net = network("10.1.6.0/24", "10.1.6.128/25", "10.1.6.128");
        assertThat(leases.assign("a", net, requestFor("10.1.6.50"))).containsExactly(Cidr.of("10.1.6.50/24"));
        for (String taken : List.of("10.1.6.50", "10.1.6.128", "10.1.6.130", "10.1.6.0", "10.1.6.255")) {
            assertThatThrownBy(() -> leases.assign("b", net, requestFor(taken))).hasMessage("Address already in use");
        }
        assertThatThrownBy(() -> leases.assign("b", net, requestFor("10.9.6.50")))
                .hasMessage("Invalid address 10.9.6.50: It does not belong to any of this network's subnets");
        assertThat(leases.owners("id")).containsExactly("a");
    }

    @Test
    void reportsAFullNetwork() throws Exception {
        LocalNetwork net = network("10.1.6.0/30", "10.1.6.0/30", "10.1.6.1");
        assertThat(leases.assign("a", net, RequestedAddresses.ANY)).containsExactly(Cidr.of("10.1.6.2/30"));
        assertThatThrownBy(() -> leases.assign("b", net, RequestedAddresses.ANY))
                .hasMessage("no available IPv4 addresses on this network's address pools: net (id)");
    }

    @Test
    void aStaticAddressRequiresAUserConfiguredSubnet() throws Exception {
        LocalNetwork net = network("10.1.6.0/24", "10.1.6.0/24", "10.1.6.1");
        requestFor("10.1.6.9").check(net);
        assertThatThrownBy(() -> new RequestedAddresses("", "fd00::9", List.of()).check(net))
                .hasMessageContaining("only when connecting to networks with user configured subnets");
    }

    /// Verifies that the network, broadcast, gateway and auxiliary addresses count as used. Moby's
    /// `TestMacvlanIPAM` has the same rule.
    @Test
    void reservedAddressesCountAsUsed() throws Exception {
        LocalNetwork network = network("10.1.6.0/24", "10.1.6.128/30", "10.1.6.1");
        assertThat(leases.assign("a", network, RequestedAddresses.ANY)).hasSize(1);

        SubnetUsage usage = leases.usage(network, network.subnets().getFirst());
        assertThat(usage.taken()).isEqualTo(5);
        assertThat(usage.free()).isEqualTo(2);
    }
}
