package io.panal.network.dataplane;

import io.panal.kernel.system.KernelNotifications;
import io.panal.network.task.Deviations;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// Tracks the kernel's change notifications for a network namespace. [#hasChanged] reports changes to the periodic
/// drift check, and [#reconcileIfChanged] skips comparisons while nothing has changed.
final class NamespaceChanges implements Closeable {
    private final KernelNotifications notifications;
    private boolean hasUnreportedChange;
    private List<?> lastReconciledState = List.of();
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
    /// Runs a comparison, unless both the desired state and the namespace are unchanged since the last successful
    /// run. A deep check always runs the comparison.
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
