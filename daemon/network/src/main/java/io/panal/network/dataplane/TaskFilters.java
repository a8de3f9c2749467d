package io.panal.network.dataplane;

import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.SetTable;
import io.panal.network.task.SetTable.Member;
import io.panal.network.task.TaskNamespace;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Isolates this node's tasks from each other, by filling the tables of [AntiSpoofingRules] and each task's
/// [IngressPorts].
final class TaskFilters {
    /// Supplies the anti-spoofing table of each overlay network.
    private final Overlays overlays;
    /// The nftables table that prevents address spoofing on the gateway bridge.
    private final SetTable gatewayTable;
    /// The inputs and cached nftables elements of each task's packet filters.
    private final Map<String, TaskFilterState> stateByTaskId = new HashMap<>();

    /// The inputs and cached set elements of an attached task's packet filters.
    private static final class TaskFilterState {
        /// The key of the task's service, which determines the ports open to the ingress network; may be
        /// empty.
        String service = "";
        /// Indicates that the container has `NET_ADMIN`, and may use any source address outside the ingress
        /// network.
        boolean hasNetAdmin;
        /// The filter for the task's ports in the ingress network; empty until first needed.
        Optional<IngressPorts> ports = Optional.empty();

        /// The task's anti-spoofing set elements by network ID, cached until `plan` changes.
        final Map<String, List<Member>> members = new HashMap<>();

        /// The task's network settings for which the packet filter entries were last computed, kept to detect
        /// changes.
        Optional<TaskPlan> plan = Optional.empty();
    }

    /// Creates the filters with no registered task.
    ///
    /// @param netfilter a socket in the host's namespace, for the gateway bridge's table
    TaskFilters(Overlays overlays, Netlink netfilter) throws IOException {
        this.overlays = overlays;
        gatewayTable = new SetTable(netfilter, AntiSpoofingRules.TABLE, AntiSpoofingRules::addGateway);
    }

    /// Records a task's service and `NET_ADMIN` capability, which determine the task's packet filters. See
    /// [Dataplane#configureTaskFilters].
    void configureTask(TaskPlan plan, String service, boolean hasNetAdmin) {
        TaskFilterState task = stateOf(plan);
        task.service = service;
        task.hasNetAdmin = hasNetAdmin;
        task.members.clear();
    }

    /// Returns whether another program has changed any nf_tables table of the host since the gateway bridge's
    /// table was last compared.
    boolean hasChanged() throws IOException {
        return gatewayTable.hasChanged();
    }

    /// Discards the packet filter state of a detached task.
    void removeTask(String taskId) {
        stateByTaskId.remove(taskId);
    }

    /// Returns a task's packet filter state, created on demand. Clears the state's cached nftables set elements if
    /// the task's networks have changed.
    private TaskFilterState stateOf(TaskPlan plan) {
        TaskFilterState task = stateByTaskId.computeIfAbsent(plan.task().taskId(), _ -> new TaskFilterState());
        if (!task.plan.equals(Optional.of(plan))) {
            task.plan = Optional.of(plan);
            task.members.clear();
        }
        return task;
    }

    /// Updates the anti-spoofing tables of the gateway bridge and all overlays, and each task's ingress port
    /// filter.
    ///
    /// @param problems the list that receives a message for each table that cannot be written
    void reconcile(NetworkState state, LocalTasks tasks, List<String> problems, Deviations findings) {
        List<TaskPlan> plans = tasks.readyPlans();
        attempt("network " + Sandbox.GATEWAY_NETWORK, problems, () -> reconcileGatewayTable(plans, findings));
        for (OverlayNetwork overlay : state.overlays()) {
            List<TaskPlan> inside = tasks.membersOf(overlay);
            attempt("network " + overlay.name(), problems, () -> reconcileOverlayTable(overlay, inside, findings));
            for (TaskPlan plan : overlay.ingress() ? inside : List.<TaskPlan>of()) {
                TaskNamespace namespace = tasks.namespace(plan.task().taskId()).orElseThrow();
                Set<HostPortKey> ports = state.targets().getOrDefault(stateOf(plan).service, Set.of());
                attempt(
                        plan.owner(),
                        problems,
                        () -> ingressPortsOf(plan, namespace, overlay).reconcile(ports, overlay, findings));
            }
        }
    }

    /// Runs a filter update, and adds a message to `problems` if the update fails.
    private static void attempt(String owner, List<String> problems, NamespaceChanges.Comparison step) {
        try {
            step.run();
        } catch (IOException failure) {
            problems.add("could not filter the packets of %s: %s".formatted(owner, failure.getMessage()));
        }
    }

    /// Writes the tasks' allowed source addresses into the gateway bridge's anti-spoofing table.
    private void reconcileGatewayTable(List<TaskPlan> plans, Deviations findings) throws IOException {
        Set<Member> members = new HashSet<>();
        for (TaskPlan plan : plans) {
            TaskFilterState task = stateOf(plan);
            members.addAll(task.members.computeIfAbsent(
                    Sandbox.GATEWAY_NETWORK, _ -> AntiSpoofingRules.gatewayMembers(plan, task.hasNetAdmin)));
        }
        gatewayTable.reconcile(members, "node", findings);
    }

    /// Writes the tasks' allowed source addresses into an overlay's anti-spoofing table.
    private void reconcileOverlayTable(OverlayNetwork overlay, List<TaskPlan> plans, Deviations findings)
            throws IOException {
        Set<Member> members = new HashSet<>();
        for (TaskPlan plan : plans) {
            TaskFilterState task = stateOf(plan);
            TaskEndpoint endpoint = plan.endpointOn(overlay.id()).orElseThrow();
            members.addAll(task.members.computeIfAbsent(
                    overlay.id(),
                    _ -> overlay.ingress()
                            ? AntiSpoofingRules.ingressMembers(plan, endpoint)
                            : AntiSpoofingRules.overlayMembers(plan, endpoint, task.hasNetAdmin)));
        }
        Optional<OverlayBridge> bridge = overlays.find(overlay.id());
        if (bridge.isPresent()) {
            bridge.get().antiSpoofingTable(overlay.ingress()).reconcile(members, "network " + overlay.name(), findings);
        }
    }

    /// Returns the filter that restricts a task's ports in the ingress network, created on first use.
    private IngressPorts ingressPortsOf(TaskPlan plan, TaskNamespace namespace, OverlayNetwork ingress)
            throws IOException {
        TaskFilterState task = stateOf(plan);
        if (task.ports.isEmpty()) {
            TaskEndpoint endpoint = plan.endpointOn(ingress.id()).orElseThrow();
            task.ports = Optional.of(new IngressPorts(namespace.netfilter(), plan, endpoint));
        }
        return task.ports.get();
    }

    /// Deletes the gateway bridge's anti-spoofing table, which is not used outside a swarm.
    void clear() throws IOException {
        gatewayTable.remove();
    }
}
