package io.panal.kernel.netlink;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.FilterChains;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies netlink requests against this host's kernel, in temporary network namespaces.
@RequiresRoot
class NetlinkTest {
    private static final int LOOPBACK = 1;
    /// The number of IP addresses in the dump test. The dump then needs several datagrams, so the list can change
    /// between two datagrams.
    private static final int ADDRESS_COUNT = 3000;

    private static InetAddress address(int number) {
        return Routes.address(new byte[] {10, 0, (byte) (number >> 8), (byte) number});
    }

    @Test
    @Timeout(60)
    void retriesADumpThatTheKernelInterrupted() throws Exception {
        List<InetAddress> addresses =
                IntStream.range(0, ADDRESS_COUNT).mapToObj(NetlinkTest::address).toList();
        InetAddress changing = InetAddress.ofLiteral("10.1.0.1");
        List<Netlink> sockets = NetworkNamespace.inTemporary(() -> List.of(Netlink.routeHere(), Netlink.routeHere()));
        try (Netlink reader = sockets.getFirst();
                Netlink writer = sockets.getLast();
                ExecutorService executor = Executors.newSingleThreadExecutor()) {
            writer.send(addresses.stream()
                    .map(address -> Routes.addAddress(LOOPBACK, address, 32))
                    .toList());

            while (reader.interruptedDumps() == 0) {
                Future<Boolean> changes = executor.submit(() -> {
                    for (int i = 0; i < 50; i++) {
                        writer.send(
                                Routes.addAddress(LOOPBACK, changing, 32),
                                Routes.removeAddress(new Routes.LinkAddress(LOOPBACK, changing, 32)));
                    }
                    return true;
                });
                assertThat(Routes.addresses(reader))
                        .extracting(Routes.LinkAddress::address)
                        .filteredOn(address -> !address.equals(changing))
                        .containsExactlyInAnyOrderElementsOf(addresses);
                assertThat(changes.get()).isTrue();
            }
        }
    }

    @Test
    void preservesNonAsciiInterfaceNames() throws Exception {
        String name = "brücke-č0";
        boolean isMentioned = NetworkNamespace.inTemporary(() -> {
            try (Netlink route = Netlink.routeHere();
                    Netlink netfilter = Netlink.netfilterHere()) {
                route.send(Links.bridge(name, 1500));
                assertThat(Links.require(route, name).name()).isEqualTo(name);

                new Nftables(Nftables.Family.INET, "tëst")
                        .recreateTable()
                        .chain("forward", "filter", Nftables.Hook.FORWARD, 0)
                        .rule("forward", Expression.incoming(true, name))
                        .rule("forward", Expression.drop())
                        .commit(netfilter);
                List<FilterChain> chains = FilterChains.read(netfilter);
                assertThat(chains).extracting(chain -> chain.name().table()).containsExactly("tëst");
                return chains.getFirst().mentions(name);
            }
        });
        assertThat(isMentioned).isTrue();
    }
}
