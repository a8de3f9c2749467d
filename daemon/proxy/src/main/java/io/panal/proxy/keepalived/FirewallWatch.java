package io.panal.proxy.keepalived;

import io.panal.api.model.AddressReport.BlockedPort;
import io.panal.core.agent.AddressOrder;
import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.IncomingSyn;
import io.panal.kernel.netfilter.InputPath;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.HostAddresses;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the proxy's ports that this host's firewall blocks for all clients of a moving address.
///
/// The result does not depend on which node holds the address, so a failover cannot trigger another failover.
final class FirewallWatch {
    private static final System.Logger LOG = System.getLogger(FirewallWatch.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// The earliest time at which the firewall rules are checked again.
    private Deadline nextCheck = Deadline.after(Duration.ZERO);

    /// The version of the nf_tables ruleset in which none of the proxy's ports was blocked. Avoids reading the
    /// rules again while the ruleset is unchanged.
    private Optional<Integer> openGeneration = Optional.empty();

    /// The blocked ports that the previous check found; empty before the first check.
    private Optional<List<BlockedPort>> lastResult = Optional.empty();
    /// The blocked ports to report, which change only after two equal checks in a row.
    private List<BlockedPort> confirmed = List.of();
    /// Records whether the last attempt to read the firewall failed, to suppress repeated warnings.
    private boolean hasFailed;

    /// Returns the ports that the firewall blocks for an address, checking at most once a second. A change counts
    /// only after two equal checks in a row, because a firewall drops everything during a reload.
    List<BlockedPort> poll(AddressOrder order) {
        if (!nextCheck.isOver()) {
            return confirmed;
        }
        nextCheck = Deadline.after(CHECK_INTERVAL);
        try (Netlink netfilter = Netlink.netfilterHere()) {
            Optional<Integer> generation = Optional.of(Nftables.generation(netfilter));
            List<BlockedPort> result =
                    generation.equals(openGeneration) ? List.of() : findBlockedPorts(netfilter, order);
            openGeneration = result.isEmpty() ? generation : Optional.empty();
            // The first result counts at once, or a blocked node would claim the address at each start.
            confirmed = result.equals(lastResult.orElse(result)) ? result : confirmed;
            lastResult = Optional.of(result);
            hasFailed = false;
        } catch (IOException failure) {
            LOG.log(
                    hasFailed ? Level.DEBUG : Level.WARNING,
                    () -> "could not read the firewall address=%s reason=%s"
                            .formatted(order.address(), failure.getMessage()));
            hasFailed = true;
        }
        return confirmed;
    }

    /// Returns which of the HTTP and HTTPS ports the firewall blocks on every interface that receives clients of
    /// the moving address.
    private static List<BlockedPort> findBlockedPorts(Netlink netfilter, AddressOrder order) throws IOException {
        List<Links.Link> devices = findClientDevices(order);
        List<BlockedPort> blocked = new ArrayList<>();
        for (int port : List.of(BlockedPort.HTTPS, BlockedPort.HTTP)) {
            List<FilterChain.Name> chains = new ArrayList<>();
            for (Links.Link device : devices) {
                var packet = new IncomingSyn(device, InetAddress.ofLiteral(order.address()), port);
                InputPath.findBlockingChain(netfilter, packet, table -> table.startsWith(AddressHandover.TABLE_PREFIX))
                        .ifPresent(chains::add);
            }
            if (!chains.isEmpty() && chains.size() == devices.size()) {
                blocked.add(new BlockedPort(port, chains.getFirst().displayName()));
            }
        }
        return blocked;
    }

    /// Returns the network interfaces on which clients of a moving address may arrive, usually only the VRRP
    /// interface.
    ///
    /// For an address with a cloud provider's hook, returns all external interfaces, because the provider may
    /// route to any.
    private static List<Links.Link> findClientDevices(AddressOrder order) throws IOException {
        InetAddress source = InetAddress.ofLiteral(order.source());
        List<Links.Link> devices = new ArrayList<>();
        try (Netlink route = Netlink.routeHere()) {
            for (Routes.LinkAddress held : HostAddresses.externalAddresses(route)) {
                if (held.address().equals(source)
                        || (order.hook().isPresent() && !held.address().isLoopbackAddress())) {
                    Links.find(route, held.link()).ifPresent(devices::add);
                }
            }
        }
        return devices.stream().distinct().toList();
    }
}
