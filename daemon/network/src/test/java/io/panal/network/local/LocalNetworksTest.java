package io.panal.network.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.network.plan.AddressPools;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the creation, persistence and removal of host-local networks, without a dataplane.
class LocalNetworksTest {
    @TempDir
    Path directory;

    private static NetworkRequest networkRequest(String name, Map<String, String> options) {
        return new NetworkRequest(name, options, Map.of(), new NetworkRequest.Kind(false, false, false), List.of());
    }

    private static LocalNetworks.LeaseRequest leaseRequest(LocalNetwork network, String address) {
        return new LocalNetworks.LeaseRequest(network, new RequestedAddresses(address, "", List.of()));
    }

    @Test
    void networksSurviveARestart() throws IOException {
        LocalNetworks before = LocalNetworks.withoutDataplane(directory);
        LocalNetwork made = before.create(networkRequest("one", Map.of("com.docker.network.driver.mtu", "1400")));
        LocalNetwork gone = before.create(networkRequest("two", Map.of()));
        before.remove(gone);

        LocalNetworks after = LocalNetworks.withoutDataplane(directory);

        assertThat(after.list())
                .extracting(
                        LocalNetwork::name,
                        network -> network.subnets().getFirst().cidr())
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("bridge", "172.16.128.0/22"),
                        org.assertj.core.groups.Tuple.tuple("one", "172.16.132.0/22"));
        assertThat(after.find("one")).contains(made);
        assertThat(after.find(made.id().substring(0, 12))).contains(made);
        assertThat(after.find("two")).isEmpty();
        assertThat(made.toBridgeNetwork().mtu()).isEqualTo(1400);
    }

    @Test
    void theDefaultNetworkHasNoIneffectiveOptionsToWarnAbout() throws IOException {
        assertThat(LocalNetworks.withoutDataplane(directory).defaultNetwork().ineffectiveOptions())
                .isEmpty();
    }

    @Test
    void changedSettingsReplaceTheDefaultNetwork() throws IOException {
        LocalNetwork before = LocalNetworks.withoutDataplane(directory).defaultNetwork();
        var desired = new NetworkRequest.Subnet("10.201.0.0/24", "", "10.201.0.1", Map.of());
        var defaults = new NetworkDefaults(
                new AddressPools(List.of(new AddressPools.Pool(Cidr.of("10.200.0.0/16"), 24))),
                NetworkDefaults.defaultNetworkRequest(NetworkDefaults.Traffic.DOCKER, false, List.of(desired)),
                Map.of("com.docker.network.driver.mtu", "1400"));

        LocalNetworks networks = LocalNetworks.withoutDataplane(directory, defaults);
        LocalNetwork other = networks.create(networkRequest("other", Map.of()));

        assertThat(before.subnets().getFirst().cidr()).isEqualTo("172.16.128.0/22");
        assertThat(networks.defaultNetwork().subnets().getFirst().cidr()).isEqualTo("10.201.0.0/24");
        assertThat(other.subnets().getFirst().cidr()).isEqualTo("10.200.0.0/24");
        assertThat(other.toBridgeNetwork().mtu()).isEqualTo(1400);
        assertThat(LocalNetworks.withoutDataplane(directory, defaults).defaultNetwork())
                .isEqualTo(networks.defaultNetwork());
    }

    @Test
    void aNetworkInUseCannotBeRemoved() throws IOException {
        LocalNetworks networks = LocalNetworks.withoutDataplane(directory);
        LocalNetwork one = networks.create(networkRequest("one", Map.of()));
        var _ = networks.lease("run-1", List.of(leaseRequest(one, "")));
        assertThatThrownBy(() -> networks.remove(one))
                .hasMessage("error while removing network: network one id %s has active endpoints".formatted(one.id()));
        networks.release("run-1");
        networks.remove(one);
        assertThat(networks.find("one")).isEmpty();
    }

    @Test
    void aFailedLeaseReleasesAllNewAddresses() throws IOException {
        LocalNetworks networks = LocalNetworks.withoutDataplane(directory);
        LocalNetwork one = networks.create(networkRequest("one", Map.of()));
        LocalNetwork two = networks.create(networkRequest("two", Map.of()));
        assertThatThrownBy(() ->
                        networks.lease("run-1", List.of(leaseRequest(one, ""), leaseRequest(two, "172.16.136.9"))))
                .hasMessageContaining("user configured subnets");
        assertThat(networks.isUsed(one)).isFalse();
    }

    /// Verifies that creating the network `docker_gwbridge` sets the gateway bridge's subnet. Docker's manual
    /// describes this as "Customize the docker_gwbridge interface".
    @Test
    void aUserCanChooseTheGatewayBridgesSubnet() throws IOException {
        LocalNetworks networks = LocalNetworks.withoutDataplane(directory);
        Map<String, String> options = Map.of(
                "com.docker.network.bridge.name", "docker_gwbridge",
                "com.docker.network.bridge.enable_icc", "false",
                "com.docker.network.bridge.enable_ip_masquerade", "true");
        assertThatThrownBy(() -> networks.create(gatewayRequest(Map.of("com.docker.network.driver.mtu", "1400"))))
                .hasMessageContaining("accepts only one IPv4 subnet");
        assertThat(networks.gatewayAddress()).isEmpty();
        var _ = networks.create(gatewayRequest(options));
        assertThat(LocalNetworks.withoutDataplane(directory).gatewayAddress()).contains(Cidr.of("10.11.0.1/16"));
        assertThatThrownBy(() -> networks.create(gatewayRequest(options)))
                .hasMessage("network with name docker_gwbridge already exists");
        var within = new NetworkRequest.Subnet("10.11.5.0/24", "", "", Map.of());
        var kind = new NetworkRequest.Kind(false, false, false);
        assertThatThrownBy(() -> networks.create(new NetworkRequest("one", Map.of(), Map.of(), kind, List.of(within))))
                .hasMessage("Pool overlaps with other one on this address space");
        networks.removeGateway();
        assertThatThrownBy(networks::removeGateway).hasMessage("network docker_gwbridge not found");
        assertThat(LocalNetworks.withoutDataplane(directory).gatewayAddress()).isEmpty();
    }

    private static NetworkRequest gatewayRequest(Map<String, String> options) {
        return new NetworkRequest(
                "docker_gwbridge",
                options,
                Map.of(),
                new NetworkRequest.Kind(false, false, false),
                List.of(new NetworkRequest.Subnet("10.11.0.0/16", "", "", Map.of())));
    }

    @Test
    void namesAndBridgesAreUnique() throws IOException {
        LocalNetworks networks = LocalNetworks.withoutDataplane(directory);
        Map<String, String> device = Map.of("com.docker.network.bridge.name", "mybridge");
        var _ = networks.create(networkRequest("one", device));
        assertThatThrownBy(() -> networks.create(networkRequest("one", Map.of())))
                .hasMessage("network with name one already exists");
        assertThatThrownBy(() -> networks.create(networkRequest("two", device)))
                .hasMessageEndingWith("networks have same bridge name");
        assertThatThrownBy(() ->
                        networks.create(networkRequest("two", Map.of("com.docker.network.bridge.enable_icc", "maybe"))))
                .hasMessage(
                        "failed to parse com.docker.network.bridge.enable_icc value: maybe (strconv.ParseBool: parsing \"maybe\": invalid syntax)");
        for (String mtu : List.of("-5", "70000")) {
            assertThatThrownBy(
                            () -> networks.create(networkRequest("two", Map.of("com.docker.network.driver.mtu", mtu))))
                    .hasMessage("invalid MTU number: " + mtu);
        }
    }
}
