package io.panal.network.dataplane;

import io.panal.kernel.system.KernelNotifications;
import io.panal.network.task.Deviations;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// The kernel's notifications of a namespace, for two users: [#hasChanged] tells the periodic check of changes,
/// and [#reconcileIfChanged] skips comparisons while nothing has changed.
final class NamespaceChanges implements Closeable {
    private final KernelNotifications notifications;
    private boolean hasUnreportedChange;
    private List<?> lastReconciledState = List.of();
    private boolean isUnchanged;

    NamespaceChanges(KernelNotifications notifications) {
        this.notifications = notifications;
    }

    /// Compares the kernel with what is wanted, and repairs it.
    @FunctionalInterface
    interface Comparison {
        void run() throws IOException;
    }
    /// Runs a comparison, unless the same things were wanted last time and nothing has changed since.
    ///
    /// @param problemMessages the comparison adds a sentence for each problem
    void reconcileIfChanged(List<?> desired, List<String> problemMessages, Deviations findings, Comparison comparison) throws IOException {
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

    /// Whether any program has changed something since the last call.
    boolean hasChanged() throws IOException {
        drainNotifications();
        boolean hasChanged = hasUnreportedChange;
        hasUnreportedChange = false;
        return hasChanged;
    }

    /// Whether nothing has changed since [#markUnchanged].
    boolean isUnchanged() throws IOException {
        drainNotifications();
        return isUnchanged;
    }

    /// Notes that everything is as wanted. [#hasChanged] still reports earlier changes of other programs.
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
