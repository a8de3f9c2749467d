package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.plan.ParentNetwork.Parent;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies macvlan and ipvlan networks on the real kernel. Containers on such networks are directly on the host's
/// LAN.
@RequiresRoot
class ParentNetworksTest {
    private static final Links.ChildType BRIDGED = new Links.ChildType(Links.ChildType.MACVLAN, 4, 0);
    private static final ParentNetwork LAN =
            network("lan", new Parent.Present("eth0"), List.of(InetAddress.ofLiteral(Hosts.CLIENT)));
    private static final ParentNetwork ISOLATED = network("alone", new Parent.Isolated("panalmalone"), List.of());

    private Hosts hosts;
    private Dataplane dataplane;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(1);
        dataplane = hosts.dataplane(1);
        assertThat(dataplane.hostNetworks().reconcileParents(List.of(LAN, ISOLATED)))
                .isEmpty();
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static ParentNetwork network(String name, Parent parent, List<InetAddress> hops) {
        return new ParentNetwork(name + "-id", name, parent, BRIDGED, hops, List.of());
    }

    private static TaskNetwork container(String id, ParentNetwork network, String address) {
        var attachment = new TaskNetwork.Attachment(network.id(), address, List.of(id));
        return new TaskNetwork("run-" + id, id, List.of(attachment), List.of(), false, TaskNetwork.Names.NONE);
    }

    private NetworkNamespace attach(Dataplane plane, TaskNetwork desired) throws IOException {
        return new NetworkNamespace(plane.attach(desired).namespace());
    }

    @Test
    void aContainerIsADirectNeighbourOfOtherMachines() throws IOException {
        NetworkNamespace web = attach(dataplane, container("web", LAN, "192.168.66.50/24"));
        NetworkNamespace side = attach(dataplane, container("side", LAN, "192.168.66.51/24"));
        hosts.serve(web, "web", 80);

        assertThat(hosts.fetch(Hosts.client(), "192.168.66.50", 80)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(hosts.fetch(side, "192.168.66.50", 80)).isEqualTo("web 192.168.66.51");
        assertThat(runIp(web, "route")).contains("default via " + Hosts.CLIENT);
        assertThat(runIp(web, "address")).contains("02:42:c0:a8:42:32");
    }

    /// Verifies that macvlan and ipvlan containers are reachable, also on a VLAN parent. If the kernel lacks an
    /// interface type, the test only verifies the error message and is then skipped.
    @ParameterizedTest
    @CsvSource({"macvlan, 4, 50", "ipvlan, 0, 0", "ipvlan, 0, 50"})
    void supportsVlanParentsAndBothDrivers(String kind, int mode, int vlan) throws IOException {
        String client = Hosts.CLIENT_NAMESPACE;
        Parent parent = vlan == 0 ? new Parent.Present("eth0") : new Parent.Vlan("eth0.50", "eth0", vlan);
        var type = new Links.ChildType(kind, mode, 0);
        var network = new ParentNetwork("tagged-id", "tagged", parent, type, List.of(), List.of());
        boolean isSupported = kernelSupports(kind) && (vlan == 0 || kernelSupports("vlan"));
        if (!isSupported) {
            assertThatThrownBy(() -> {
                        assertThat(dataplane.hostNetworks().reconcileParents(List.of(network)))
                                .isEmpty();
                        attach(dataplane, container("web", network, "10.9.1.2/24"));
                    })
                    .hasMessageContaining("this kernel lacks the interface type");
        }
        assumeTrue(isSupported, "this kernel lacks VLANs or ipvlan");
        assertThat(dataplane.hostNetworks().reconcileParents(List.of(network))).isEmpty();
        if (vlan != 0) {
            Hosts.run("ip", "-n", client, "link", "add", "link", "eth0", "eth0.50", "type", "vlan", "id", "50");
            Hosts.run("ip", "-n", client, "link", "set", "eth0.50", "up");
        }
        Hosts.run("ip", "-n", client, "address", "add", "10.9.1.1/24", "dev", parent.device());
        hosts.serve(attach(dataplane, container("web", network, "10.9.1.2/24")), "web", 80);

        assertThat(hosts.fetch(Hosts.client(), "10.9.1.2", 80)).isEqualTo("web 10.9.1.1");

        dataplane.detach("run-web");
        assertThat(dataplane.hostNetworks().reconcileParents(List.of())).isEmpty();
        assertThat(Hosts.runOn(1, "ip", "link")).doesNotContain("eth0.");
    }

    private static boolean kernelSupports(String kind) {
        try {
            Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "link", "add", "link", "eth0", "probe", "type", kind);
            Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "link", "delete", "probe");
            return true;
        } catch (IllegalStateException refused) {
            // The command lacks the VLAN ID, so a kernel with VLAN support fails with a different error.
            return !String.valueOf(refused.getMessage()).matches("(?s).*(Unknown device type|not supported).*");
        }
    }

    private static String runIp(NetworkNamespace namespace, String object) throws IOException {
        return Hosts.run("nsenter", "--net=" + namespace.path(), "ip", object);
    }

    @Test
    void containersWithoutAParentInterfaceReachOnlyEachOther() throws IOException {
        NetworkNamespace one = attach(dataplane, container("one", ISOLATED, "10.9.0.2/24"));
        NetworkNamespace two = attach(dataplane, container("two", ISOLATED, "10.9.0.3/24"));
        hosts.serve(one, "one", 80);

        assertThat(hosts.fetch(two, "10.9.0.2", 80)).isEqualTo("one 10.9.0.3");
        assertThat(runIp(two, "route")).doesNotContain("default");
    }

    @Test
    void aNewDaemonAdoptsParentNetworksAndRemovesThemCompletely() throws IOException {
        NetworkNamespace one = attach(dataplane, container("one", ISOLATED, "10.9.0.2/24"));
        hosts.serve(one, "one", 80);
        dataplane.close();

        Dataplane next = hosts.dataplane(1);
        assertThat(next.hostNetworks().reconcileParents(List.of(LAN, ISOLATED))).isEmpty();
        NetworkNamespace two = attach(next, container("two", ISOLATED, "10.9.0.3/24"));
        assertThat(hosts.fetch(two, "10.9.0.2", 80)).isEqualTo("one 10.9.0.3");
        assertThat(next.examine(false)).isEmpty();

        // A running container leaves the network, which removes its interface.
        var _ = next.attach(new TaskNetwork("run-two", "two", List.of(), List.of(), false, TaskNetwork.Names.NONE));
        assertThat(runIp(two, "link")).doesNotContain("eth0");
        next.detach("run-one");
        next.detach("run-two");
        assertThat(next.hostNetworks().reconcileParents(List.of())).isEmpty();
        assertThat(Hosts.runOn(1, "ip", "link")).doesNotContain("alone").contains("eth0");
    }

    @Test
    void createsInterfacesAgainThatAnotherProgramRemoved() throws IOException {
        NetworkNamespace one = attach(dataplane, container("one", ISOLATED, "10.9.0.2/24"));
        Hosts.runOn(1, "ip", "link", "delete", "panalmalone");
        assertThat(runIp(one, "link")).doesNotContain("eth0");

        assertThat(dataplane.examine(true)).isNotEmpty();

        assertThat(runIp(one, "address")).contains("10.9.0.2/24");
    }
}
