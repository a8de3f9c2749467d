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

/// Notices when other programs change Panal's part of the kernel's network configuration, and starts repairs.
final class DriftCheck implements Closeable {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    /// Changes within this time are handled together, because each check compares everything.
    private static final Duration BATCH_WINDOW = Duration.ofSeconds(1);

    private final Dataplane.Environment environment;
    private final Overlays overlays;
    private final TaskAttachments.Devices devices;
    private final TaskAttachments attachments;
    private final Watches watches;
    /// Whether something has changed since the last successful check.
    private boolean isRepairPending;
    /// Why the last repair failed; empty if it succeeded.
    private String lastFailureMessage = "";
    private boolean closed;
    /// When this node last changed something itself, by [System#nanoTime].
    private volatile long lastOwnChangeNanos = System.nanoTime() - BATCH_WINDOW.toNanos();

    /// What tells of changes in the host's namespace.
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

    /// Compares the kernel with the wanted state, and repairs what can be repaired separately. Until a state or a
    /// network of this host is known, it looks only for a table that somebody has loaded.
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
        watches.links().reconcileIfChanged(plans, problems, findings, () -> devices.vethPairs().reconcile(plans, environment, problems, findings));
        checkTable(findings);
        if (findings.isDeep() && attachments.mayReplaceTable()) {
            tasks.reconcileNamespaces(attachments::outboundRoutes, problems, findings);
        }
    }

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

    private boolean hasDesiredState() {
        return needsForwarding() || !devices.parents().desiredNetworks().isEmpty();
    }

    /// Whether packets of containers pass the host's namespace.
    private boolean needsForwarding() {
        return isGatewayDesired() || !devices.bridges().desiredNetworks().isEmpty();
    }

    private boolean isGatewayDesired() {
        return attachments.state().isPresent() || devices.gateway().isCreated();
    }

    /// The subnets of all overlays.
    private List<Cidr> overlaySubnets() {
        return attachments.state().map(NetworkState::subnets).orElse(List.of()).stream()
                .map(Cidr::of)
                .toList();
    }

    /// Repairs everything that differs from the wanted state.
    @FunctionalInterface
    interface Repair {
        void run(Deviations findings) throws IOException;
    }

    /// Whether this node has changed nothing itself for a while.
    boolean isIdle() {
        return System.nanoTime() - lastOwnChangeNanos > BATCH_WINDOW.toNanos();
    }

    /// Prepares for an own change. It first repairs and reports what other programs have changed, because the own
    /// change would repair that without a report.
    void beforeOwnChange(LocalTasks tasks, Repair repair) {
        if (isIdle()) {
            check(tasks, repair);
        }
        recordOwnChange();
    }

    /// Notes that this node changes something itself.
    void recordOwnChange() {
        lastOwnChangeNanos = System.nanoTime();
    }

    /// Repairs if anything has changed since the last check. The next check repeats a failed repair.
    void check(LocalTasks tasks, Repair repair) {
        try {
            isRepairPending |=
                    !closed && (hasDesiredState() ? hasChanged(tasks) : watches.tables().hasChanged());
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
