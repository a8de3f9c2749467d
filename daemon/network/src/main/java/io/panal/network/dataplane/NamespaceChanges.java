package io.panal.network.dataplane;

import io.panal.kernel.system.KernelNotifications;
import io.panal.network.task.Deviations;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// Tracks the kernel's change notifications for a network namespace. [#hasChanged] reports changes to the periodic
/// drift check, and [#reconcileIfChanged] skips comparisons while nothing has changed.
final class NamespaceChanges implements Closeable {
    /// The netlink subscription to changes in the network namespace.
    private final KernelNotifications notifications;
    /// Indicates a change in the namespace that [#hasChanged] has not returned yet.
    private boolean hasUnreportedChange;
    /// The desired state of the last successful reconciliation, kept to skip an identical run.
    private List<?> lastReconciledState = List.of();
    /// Indicates that the kernel has reported no change in the namespace since the last reconciliation.
    private boolean isUnchanged;

    NamespaceChanges(KernelNotifications notifications) {
        this.notifications = notifications;
    }

    /// A callback that reconciles a part of the kernel's network configuration.
    @FunctionalInterface
    interface Comparison {
        /// Compares the kernel's configuration with the desired state, and repairs the differences.
        void run() throws IOException;
    }
    /// Checks a network namespace against the desired state, by running `comparison`. Skips the check if neither
    /// the namespace nor the desired state has changed since the last success, unless a deep check is requested.
    ///
    /// @param problemMessages the list to which the comparison adds a message for each problem
    void reconcileIfChanged(List<?> desired, List<String> problemMessages, Deviations findings, Comparison comparison)
            throws IOException {
        if (findings.isDeep() || !desired.equals(lastReconciledState) || !isUnchanged()) {
            lastReconciledState = List.of();
            int previousCount = problemMessages.size();
            comparison.run();
            if (findings.shouldRepair() && problemMessages.size() == previousCount) {
                lastReconciledState = desired;
            }
        }
        markUnchanged();
    }

    /// Returns whether any program has changed the namespace's configuration since the last call.
    boolean hasChanged() throws IOException {
        drainNotifications();
        boolean hasChanged = hasUnreportedChange;
        hasUnreportedChange = false;
        return hasChanged;
    }

    /// Returns whether the kernel has reported no change in the namespace since [#markUnchanged].
    boolean isUnchanged() throws IOException {
        drainNotifications();
        return isUnchanged;
    }

    /// Records that the namespace is now in the desired state. [#hasChanged] still reports earlier changes by
    /// other programs.
    void markUnchanged() throws IOException {
        drainNotifications();
        isUnchanged = true;
    }

    /// Consumes the pending netlink notifications, and marks the namespace as changed if there were any.
    private void drainNotifications() throws IOException {
        if (notifications.hasChanged()) {
            hasUnreportedChange = true;
            isUnchanged = false;
        }
    }

    @Override
    public void close() throws IOException {
        notifications.close();
    }
}
