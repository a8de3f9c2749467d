package io.panal.core.manager.addresses;

import io.panal.api.address.IpAddresses;
import io.panal.api.model.Id;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.request.Constraint;
import io.panal.core.agent.AddressOrder;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Selects the nodes that may take a moving address, and builds their VRRP configuration.
public final class AddressCandidates {
    /// Limits the nodes in a VRRP group, because the VRRP master sends three packets a second to each node.
    private static final int GROUP_MAX = 32;

    private AddressCandidates() {}

    /// Returns the nodes that may take a moving address, in failover order. Includes nodes that are down, because
    /// keepalived runs without the daemon.
    public static List<Node> of(MovingAddress address, View view) {
        return group(address, view).stream().filter(node -> !isDrained(node)).toList();
    }

    /// Returns the nodes that take part in VRRP for a moving address. The nodes that may hold the address come
    /// first. Drained nodes that would otherwise qualify follow, because such a node may not have learned of the
    /// drain yet.
    public static List<Node> group(MovingAddress address, View view) {
        List<Constraint> constraints = Constraint.of(address.constraints());
        Optional<HookTemplate> hook = findHook(address, view);
        return view.nodes().all().stream()
                .filter(node -> !node.status().hasReason(Node.Reason.LEFT)
                        && findSourceAddress(address, node).isPresent()
                        && Constraint.allMatch(constraints, node)
                        && hook.map(template -> template.canExpandFor(node, address.address()))
                                .orElse(true))
                .sorted(Comparator.comparing(AddressCandidates::isDrained)
                        .thenComparing(node -> node.meta().createdAt()))
                .limit(GROUP_MAX)
                .toList();
    }

    /// Returns a node's VRRP source address for a moving address, normally from the same subnet.
    ///
    /// With a provider webhook, any address of the same IP family qualifies, because the provider routes the
    /// floating address to any subnet.
    public static Optional<String> findSourceAddress(MovingAddress address, Node node) {
        List<String> interfaces = node.addressReport().interfaces();
        Optional<String> near = chooseSourceAddress(
                interfaces.stream().filter(cidr -> IpAddresses.isHostInSubnet(cidr, address.address())), address, node);
        return near.isPresent() || address.hook().isEmpty()
                ? near
                : chooseSourceAddress(interfaces.stream(), address, node);
    }

    /// Chooses a node's VRRP source address in the IP family of the floating address, preferring the address in
    /// the node's status.
    private static Optional<String> chooseSourceAddress(Stream<String> interfaces, MovingAddress address, Node node) {
        return interfaces
                .flatMap(cidr -> IpAddresses.normalizeUnicast(cidr.substring(0, cidr.indexOf('/'))).stream())
                .filter(host ->
                        host.contains(":") == address.address().contains(":") && !host.equals(address.address()))
                .min(Comparator.comparing(host -> !host.equals(node.status().addr())));
    }

    /// Returns whether an update of a node may change other nodes' VRRP configuration for moving addresses.
    public static boolean affectsCandidates(Node previous, Node next) {
        return !previous.spec().equals(next.spec())
                || !previous.description().equals(next.description())
                || previous.status().hasReason(Node.Reason.LEFT)
                        != next.status().hasReason(Node.Reason.LEFT)
                || !previous.addressReport()
                        .interfaces()
                        .equals(next.addressReport().interfaces());
    }

    /// Returns true if any node that is up still reports running keepalived for the address.
    public static boolean isReported(String address, View view) {
        return view.nodes().all().stream()
                .anyMatch(node ->
                        !node.isDown() && node.addressReport().stateOf(address).isPresent());
    }

    /// Returns the desired keepalived configuration of each eligible node, for all moving addresses.
    public static Map<Id<Node>, List<AddressOrder>> orders(View view) {
        Map<Id<Node>, List<AddressOrder>> orders = new TreeMap<>();
        for (MovingAddress address : view.movingAddresses()) {
            List<String> sources = group(address, view).stream()
                    .flatMap(node -> findSourceAddress(address, node).stream())
                    .distinct()
                    .toList();
            for (Node node : of(address, view)) {
                orders.computeIfAbsent(node.id(), _ -> new ArrayList<>())
                        .add(new AddressOrder(
                                address.address(),
                                address.routerId(),
                                findSourceAddress(address, node).orElseThrow(),
                                sources,
                                findHook(address, view).flatMap(template -> template.expand(node, address.address()))));
            }
        }
        return orders;
    }

    /// Reads the template of the HTTP request that makes a provider reroute a moving address; empty if unset or
    /// the secret is missing.
    private static Optional<HookTemplate> findHook(MovingAddress address, View view) {
        return address.hook().isEmpty()
                ? Optional.empty()
                : view.secretNamed(address.hook()).map(HookTemplate::of);
    }

    private static boolean isDrained(Node node) {
        return node.spec().availability() == Node.Availability.DRAIN;
    }
}
