package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.SetTable;
import io.panal.network.task.TableCheck;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Maintains the nf_tables table in a task's namespace that restricts the ports reachable from the ingress
/// network.
///
/// Packets to other ports are dropped rather than rejected, because another node may start using a new port first,
/// and TCP retries.
final class IngressPorts {
    /// The nftables table in a task's namespace that filters connections from the ingress network.
    private static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.INET, "panal_ports");
    /// The nftables priority that lets the port filter see packets before destination NAT.
    private static final int PRIORITY_BEFORE_DNAT = -110;

    /// The network settings of the task whose ports are filtered.
    private final TaskPlan plan;
    /// The task's interface in the ingress network.
    private final TaskEndpoint endpoint;
    /// Writes the port filter to nftables in the task's namespace.
    private final SetTable table;
    /// The task's ports that accept connections from the ingress network.
    private Set<HostPortKey> openPorts = Set.of();
    /// The open ports, encoded as elements of an nftables set.
    private Set<SetTable.Member> members = Set.of();

    IngressPorts(Netlink netfilter, TaskPlan plan, TaskEndpoint endpoint) throws IOException {
        this.plan = plan;
        this.endpoint = endpoint;
        table = new SetTable(netfilter, TABLE, this::addRules);
    }

    /// Adds the chain that drops new connections from the ingress network, except to the task's open ports.
    private void addRules(Nftables rules) {
        rules.set("open", Nftables.Type.PROTOCOL, Nftables.Type.PORT);
        // A nat chain sees only the first packet of each connection.
        rules.chain("arriving", "nat", Nftables.Hook.PREROUTING, PRIORITY_BEFORE_DNAT);
        rules.rule("arriving", all(Expression.incoming(false, endpoint.device()), group(Expression.accept())));
        Expression[] isOpen = all(PortScope.ALL.portKey(), group(Expression.isInSet("open", FIRST)));
        Optional<Cidr> named = plan.hostnameAddresses().stream()
                .filter(address -> !address.isIpv6())
                .findFirst();
        if (endpoint.isForRoutes() && named.isPresent()) {
            // Some programs listen only on the address of their host name.
            Expression[] redirect = group(
                    Expression.load(named.get().address().getAddress(), FIRST),
                    Expression.newDestination(Expression.FAMILY_IPV4, FIRST));
            rules.rule("arriving", all(isOpen, redirect));
        }
        rules.rule("arriving", all(isOpen, group(Expression.accept())));
        rules.rule("arriving", Expression.drop());
    }

    /// Updates which of a task's ports are reachable from the ingress network. Opens the target ports of the
    /// task's service and of the task's host-mode ports, and closes the rest. A task removed from load balancing
    /// keeps the previous ports open, because other nodes may not know of the removal yet.
    ///
    /// @param servicePorts the ports to which nodes send the service's connections
    void reconcile(Set<HostPortKey> servicePorts, OverlayNetwork ingress, Deviations findings) throws IOException {
        Set<HostPortKey> desired = new HashSet<>(servicePorts);
        plan.task()
                .hostPorts()
                .forEach(port ->
                        HostPortKey.of(port.protocol(), port.targetPort(), "").ifPresent(desired::add));
        if (!desired.containsAll(openPorts) && !isBackend(ingress)) {
            // The task is about to stop, and other nodes may not know yet.
            desired.addAll(openPorts);
        }
        if (!desired.equals(openPorts)) {
            openPorts = desired;
            members = desired.stream()
                    .map(port -> SetTable.Member.of("open", port.mapKey()))
                    .collect(Collectors.toSet());
        }
        table.reconcile(members, plan.owner(), findings);
    }

    /// Returns whether this task is a load-balancing backend of any service in the ingress network.
    private boolean isBackend(OverlayNetwork ingress) {
        String taskAddress = Cidr.formatAddress(endpoint.address().address());
        return ingress.services().stream()
                .flatMap(service -> service.backends().stream())
                .anyMatch(backend -> backend.ip().equals(taskAddress));
    }
}
