package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.InterfaceNames;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Manages the parent interfaces of macvlan and ipvlan networks.
///
/// VLAN interfaces, and substitutes for networks without a parent, are created here and marked with an alias. The
/// host's own interfaces are never changed.
final class ParentInterfaces {
    /// The alias that marks a macvlan or ipvlan parent interface as created by Panal.
    private static final String INTERFACE_ALIAS = BridgeDevice.ALIAS_PREFIX + "parent";

    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// The desired macvlan and ipvlan networks, by network ID.
    private final Map<String, ParentNetwork> networks = new LinkedHashMap<>();
    /// Records whether the desired networks have been set. Until then, no interface may be removed.
    private boolean hasDesiredState;

    ParentInterfaces(Netlink host) {
        this.host = host;
    }

    /// Replaces the list of desired macvlan and ipvlan networks. The next [#reconcile] creates the parent
    /// interfaces.
    void setDesired(List<ParentNetwork> desired) {
        networks.clear();
        desired.forEach(network -> networks.put(network.id(), network));
        hasDesiredState = true;
    }

    /// Returns the macvlan and ipvlan networks that should exist on this host.
    List<ParentNetwork> desiredNetworks() {
        return List.copyOf(networks.values());
    }

    /// Returns the macvlan or ipvlan network with this ID, if any.
    Optional<ParentNetwork> find(String networkId) {
        return Optional.ofNullable(networks.get(networkId));
    }

    /// Creates missing parent interfaces, and removes obsolete parents that Panal created.
    ///
    /// @param problems the list that receives a message for each interface that cannot be created
    void reconcile(List<String> problems, Deviations findings) throws IOException {
        if (hasDesiredState && findings.shouldRepair()) {
            removeObsoleteInterfaces();
        }
        for (ParentNetwork network : networks.values()) {
            try {
                reconcile(network, findings);
            } catch (IOException failure) {
                problems.add(
                        "network %s is not usable on this node: %s".formatted(network.name(), failure.getMessage()));
            }
        }
    }

    /// Deletes the parent interfaces that Panal created and no macvlan or ipvlan network uses any more.
    private void removeObsoleteInterfaces() throws IOException {
        Set<String> devices = new HashSet<>();
        networks.values().forEach(network -> devices.add(network.parent().device()));
        List<Integer> others = Links.list(host).stream()
                .filter(link -> link.alias().equals(INTERFACE_ALIAS) && !devices.contains(link.name()))
                .map(Links.Link::index)
                .toList();
        host.send(Links.removeAll(others));
    }

    /// Creates a macvlan or ipvlan network's missing parent interface, or brings up a parent that Panal created.
    private void reconcile(ParentNetwork network, Deviations findings) throws IOException {
        ParentNetwork.Parent parent = network.parent();
        Optional<Links.Link> existing = Links.find(host, parent.device());
        boolean isOurs =
                existing.filter(link -> link.alias().equals(INTERFACE_ALIAS)).isPresent();
        if (existing.isEmpty()
                && findings.report(
                        "network " + network.name(),
                        "interface " + parent.device(),
                        HostDevice.MISSING,
                        Deviations.PRESENT)) {
            create(parent);
        } else if (isOurs
                && findings.reportUnless(
                        existing.get().up(),
                        "network " + network.name(),
                        "interface " + parent.device(),
                        "down",
                        Deviations.UP)) {
            host.send(Links.up(existing.get().index()));
        }
    }

    /// Creates a VLAN or placeholder interface as a macvlan or ipvlan parent. Fails if a required host interface
    /// is missing.
    private void create(ParentNetwork.Parent parent) throws IOException {
        switch (parent) {
            case ParentNetwork.Parent.Present(String device) ->
                throw new IOException("-o parent interface was not found on the host: " + device);
            case ParentNetwork.Parent.Vlan(String device, String below, int number) -> {
                Links.Link carrier = Links.find(host, below)
                        .orElseThrow(() -> new IOException("-o parent interface was not found on the host: " + below));
                try {
                    host.send(Links.vlan(device, carrier.index(), number), Links.alias(device, INTERFACE_ALIAS));
                } catch (KernelException refused) {
                    throw new IOException(
                            "failed to create %s vlan link: %s".formatted(device, errorMessage(refused)), refused);
                }
            }
            case ParentNetwork.Parent.Isolated(String device) ->
                // A macvlan parent without carrier forwards nothing, so its other end must exist and be
                // up.
                host.send(
                        Links.vethPair(device, InterfaceNames.peer(device)),
                        Links.withoutLinkLocalAddress(device),
                        Links.withoutLinkLocalAddress(InterfaceNames.peer(device)),
                        Links.alias(device, INTERFACE_ALIAS),
                        Links.up(InterfaceNames.peer(device)));
        }
        host.send(Links.up(parent.device()));
    }

    /// Explains why the kernel refused to create an interface, such as a missing driver.
    private static String errorMessage(KernelException refused) {
        return refused.error() == KernelException.EOPNOTSUPP
                ? "operation not supported: this kernel lacks the interface type"
                : String.valueOf(refused.getMessage());
    }

    /// Returns a macvlan or ipvlan network, after creating the parent interface if needed.
    ///
    /// @throws IOException if the network is unknown or the setup fails; the message is for users
    ParentNetwork ensureParent(String networkId) throws IOException {
        ParentNetwork desired = networks.get(networkId);
        if (desired == null) {
            throw new IOException("network %s not found".formatted(networkId));
        }
        reconcile(desired, Deviations.forUpdate());
        return desired;
    }

    /// Creates a macvlan or ipvlan interface in a task's namespace, on top of the network's parent interface.
    void connect(ParentNetwork network, TaskEndpoint endpoint, OpenDescriptor into) throws IOException {
        int parent = Links.require(host, network.parent().device()).index();
        try {
            host.send(Links.child(endpoint.link(), parent, network.childType(), into));
        } catch (KernelException refused) {
            throw new IOException(
                    "failed to create the %s port: %s"
                            .formatted(network.childType().kind(), errorMessage(refused)),
                    refused);
        }
    }

    /// Removes macvlan and ipvlan interfaces from a running task's namespace.
    static void disconnect(NetworkNamespace inside, List<TaskEndpoint> endpoints) throws IOException {
        List<TaskEndpoint> onParents =
                endpoints.stream().filter(TaskEndpoint::isOnParent).toList();
        if (onParents.isEmpty() || !inside.exists()) {
            return;
        }
        try (Netlink route = Netlink.route(inside)) {
            for (TaskEndpoint endpoint : onParents) {
                route.send(Links.remove(endpoint.device()));
            }
        }
    }
}
