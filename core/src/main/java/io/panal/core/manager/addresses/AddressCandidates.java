package io.panal.core.manager.addresses;

import io.panal.core.agent.AddressOrder;
import io.panal.core.manager.scheduler.Constraint;
import io.panal.core.model.Id;
import io.panal.core.model.MovingAddress;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The nodes that may hold a moving address.
public final class AddressCandidates {
    /// The holder sends three packets a second to each.
    private static final int GROUP_MAX = 32;

    private AddressCandidates() {}

    /// The candidates, in the order in which they take over. Nodes that are down are among them, because
    /// keepalived needs no daemon.
    public static List<Node> of(MovingAddress address, View view) {
        return group(address, view).stream().filter(node -> !isDrained(node)).toList();
    }

    /// The candidates, and those that would be if they were not drained: they may not know of their drain yet.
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

    /// The node's address from which it would speak VRRP. A provider routes an address to any subnet, so with a
    /// hook any address of the same family will do.
    public static Optional<String> findSourceAddress(MovingAddress address, Node node) {
        List<String> interfaces = node.addressReport().interfaces();
        Optional<String> near = chooseSourceAddress(
                interfaces.stream().filter(cidr -> IpAddresses.isHostInSubnet(cidr, address.address())), address, node);
        return near.isPresent() || address.hook().isEmpty() ? near : chooseSourceAddress(interfaces.stream(), address, node);
    }

    private static Optional<String> chooseSourceAddress(Stream<String> interfaces, MovingAddress address, Node node) {
        return interfaces
                .flatMap(cidr -> IpAddresses.normalizeUnicast(cidr.substring(0, cidr.indexOf('/'))).stream())
                .filter(host ->
                        host.contains(":") == address.address().contains(":") && !host.equals(address.address()))
                .min(Comparator.comparing(host -> !host.equals(node.status().addr())));
    }

    /// Whether a change of a node may change the orders of others.
    public static boolean affectsCandidates(Node previous, Node next) {
        return !previous.spec().equals(next.spec())
                || !previous.description().equals(next.description())
                || previous.status().hasReason(Node.Reason.LEFT) != next.status().hasReason(Node.Reason.LEFT)
                || !previous.addressReport()
                        .interfaces()
                        .equals(next.addressReport().interfaces());
    }

    /// Whether a node that is up still runs keepalived for an address.
    public static boolean isReported(String address, View view) {
        return view.nodes().all().stream()
                .anyMatch(node ->
                        !node.isDown() && node.addressReport().stateOf(address).isPresent());
    }

    /// The orders of all candidates of all addresses.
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

    private static Optional<HookTemplate> findHook(MovingAddress address, View view) {
        return address.hook().isEmpty()
                ? Optional.empty()
                : view.secretNamed(address.hook()).map(HookTemplate::of);
    }

    private static boolean isDrained(Node node) {
        return node.spec().availability() == Node.Availability.DRAIN;
    }
}
