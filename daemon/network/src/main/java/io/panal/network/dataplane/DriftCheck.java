package io.panal.network.dataplane;

import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.TableWatch;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;

/// Detects changes that other programs make to Panal's network configuration in the kernel, and triggers repairs.
final class DriftCheck implements Closeable {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    /// The maximum gap between two of Panal's own network changes that count as one burst. Later changes in a
    /// burst skip the check for configuration drift, because that check compares everything and is costly.
    private static final Duration BATCH_WINDOW = Duration.ofSeconds(1);

    /// Locates the tasks' network namespaces, for repairing veth pairs.
    private final Dataplane.Environment environment;
    /// The overlay networks to compare with the kernel.
    private final Overlays overlays;
    /// The host's bridges, veth pairs, published ports and packet filters to compare with the kernel.
    private final TaskAttachments.Devices devices;
    /// Supplies the desired network state.
    private final TaskAttachments attachments;
    /// Reports changes of the host's interfaces and nftables tables.
    private final Watches watches;
    /// Records whether the kernel's configuration has changed since the last successful check.
    private boolean isRepairPending;
    /// The error message of the last repair, kept to avoid duplicate log lines; empty after a success.
    private String lastFailureMessage = "";
    /// Disables further checks and repairs after shutdown.
    private boolean closed;
    /// The [System#nanoTime] at which the data plane last began a change.
    private volatile long lastOwnChangeNanos = System.nanoTime() - BATCH_WINDOW.toNanos();

    /// The sources of change notifications for the interfaces and nf_tables tables of the host's namespace.
    record Watches(NamespaceChanges links, TableWatch tables) {}

    DriftCheck(
            Dataplane.Environment environment,
            Overlays overlays,
            TaskAttachments.Devices devices,
            TaskAttachments attachments,
            Watches watches) {
        this.environment = environment;
        this.overlays = overlays;
        this.devices = devices;
        this.attachments = attachments;
        this.watches = watches;
    }

    /// Compares overlays, bridges, veth pairs and filters with the desired state, and repairs the parts that can
    /// be repaired separately.
    ///
    /// Until there is a cluster state or a host-local network, checks only for a copy of Panal's nf_tables table
    /// that another program has loaded.
    void run(LocalTasks tasks, List<String> problems, Deviations findings) throws IOException {
        if (!hasDesiredState()) {
            checkTable(findings);
            return;
        }
        if (needsForwarding()) {
            devices.enableForwarding(findings);
        }
        if (attachments.state().isPresent()) {
            overlays.reconcile(attachments.state().get(), tasks, problems, findings);
        }
        attachments.state().ifPresent(state -> devices.filters().reconcile(state, tasks, problems, findings));
        if (isGatewayDesired()) {
            devices.gateway().reconcile(overlaySubnets(), findings);
        }
        attachments.reconcileAliasRoutes(problems, findings);
        devices.bridges().reconcile(problems, findings);
        devices.parents().reconcile(problems, findings);
        List<TaskPlan> plans = tasks.readyPlans();
        watches.links()
                .reconcileIfChanged(
                        plans,
                        problems,
                        findings,
                        () -> devices.vethPairs().reconcile(plans, environment, problems, findings));
        checkTable(findings);
        if (findings.isDeep() && attachments.mayReplaceTable()) {
            tasks.reconcileNamespaces(attachments::outboundRoutes, problems, findings);
        }
    }

    /// Checks whether another program has changed Panal's nftables table on the host. A full check always compares
    /// the table with the last written content. Other checks compare only after a change to some nftables table
    /// was detected.
    private void checkTable(Deviations findings) throws IOException {
        if (findings.isDeep()
                && attachments.mayReplaceTable()
                && (findings.isThorough() || watches.tables().hasChanged())) {
            devices.ports().check(findings);
            if (findings.shouldRepair()) {
                watches.tables().reset();
            }
        }
    }

    /// Returns whether this host has any swarm or local network to maintain.
    private boolean hasDesiredState() {
        return needsForwarding() || !devices.parents().desiredNetworks().isEmpty();
    }

    /// Returns whether container traffic is routed through the host's namespace, which requires IP forwarding.
    private boolean needsForwarding() {
        return isGatewayDesired() || !devices.bridges().desiredNetworks().isEmpty();
    }

    /// Returns whether `panal_gwbridge` must exist: the node has the swarm's network state, or the bridge was
    /// already created.
    private boolean isGatewayDesired() {
        return attachments.state().isPresent() || devices.gateway().isCreated();
    }

    /// Returns the subnets of all overlays in the desired state.
    private List<Cidr> overlaySubnets() {
        return attachments.state().map(NetworkState::subnets).orElse(List.of()).stream()
                .map(Cidr::of)
                .toList();
    }

    /// A callback that reconciles the whole data plane after drift has been detected.
    @FunctionalInterface
    interface Repair {
        /// Repairs every difference from the desired state, and records the differences in `findings`.
        void run(Deviations findings) throws IOException;
    }

    /// Returns whether Panal itself has started no change to the kernel's network configuration within the last
    /// second.
    boolean isIdle() {
        return System.nanoTime() - lastOwnChangeNanos > BATCH_WINDOW.toNanos();
    }

    /// Checks the kernel's network configuration for changes by other programs, and reports and repairs these
    /// changes. Runs before Panal's own change, which would otherwise hide the drift. Skips the check if Panal's
    /// previous change was less than a second ago.
    void beforeOwnChange(LocalTasks tasks, Repair repair) {
        if (isIdle()) {
            check(tasks, repair);
        }
        recordOwnChange();
    }

    /// Records the time of a network change by the data plane, for [#isIdle].
    void recordOwnChange() {
        lastOwnChangeNanos = System.nanoTime();
    }

    /// Runs the repair if the kernel's network configuration has changed since the last check. The next check
    /// retries a failed repair.
    void check(LocalTasks tasks, Repair repair) {
        try {
            isRepairPending |= !closed
                    && (hasDesiredState() ? hasChanged(tasks) : watches.tables().hasChanged());
            if (isRepairPending && !closed) {
                try (Deviations findings = Deviations.forDriftRepair()) {
                    repair.run(findings);
                }
                isRepairPending = false;
                lastFailureMessage = "";
            }
        } catch (IOException refused) {
            String reason = String.valueOf(refused.getMessage());
            if (!reason.equals(lastFailureMessage)) {
                LOG.log(Level.WARNING, () -> "could not repair the network, trying again reason=" + reason);
            }
            lastFailureMessage = reason;
        }
    }

    /// Returns whether the host's network configuration needs to be checked again: the kernel has reported a
    /// change, or an occupied port that should be published has become free.
    private boolean hasChanged(LocalTasks tasks) throws IOException {
        boolean any = watches.links().hasChanged();
        any |= watches.tables().hasChanged();
        any |= overlays.hasChanged();
        any |= devices.filters().hasChanged();
        any |= tasks.hasChanged();
        any |= devices.ports().reserveFreed();
        any |= devices.settings().hasChanged();
        return any;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        watches.links().close();
    }
}
