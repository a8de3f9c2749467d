package io.panal.network.task;

import io.panal.network.plan.Deviation;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Collects the differences between the desired and the actual network configuration during a comparison. Also
/// specifies the depth of the comparison, and whether differences are repaired immediately.
public final class Deviations implements Closeable {
    /// The text shown as the expected value when a network configuration check reports a kernel object as
    /// `missing`.
    public static final String PRESENT = "present";
    /// The text shown as the expected state when a network check finds an interface `down`.
    public static final String UP = "up";

    /// The number of items that a drift report lists before "and N more".
    private static final int SUMMARY_NAMES_MAX = 3;

    /// The extent of the kernel's configuration that a comparison inspects.
    private enum Depth {
        /// Inspects only the configuration that a new desired state can change.
        ORDERS,
        /// Inspects, in addition, the tables and namespaces for which the kernel has reported a change.
        CHANGED,
        /// Inspects the whole configuration, regardless of change notifications.
        ALL
    }

    /// Enables repairing the differences, instead of only reporting.
    private final boolean shouldRepair;
    /// The extent of the kernel's network configuration that is compared.
    private final Depth depth;
    /// The mismatches between desired and actual network configuration found so far.
    private final List<Deviation> differences = new ArrayList<>();
    /// Compares nftables tables with the desired content.
    private final TableCheck tables = new TableCheck();

    private Deviations(boolean shouldRepair, Depth depth) {
        this.shouldRepair = shouldRepair;
        this.depth = depth;
    }

    /// Creates the comparison settings for applying a new desired network state. Differences from the kernel's
    /// state are expected, so callers repair without reporting.
    public static Deviations forUpdate() {
        return new Deviations(true, Depth.ORDERS);
    }

    /// Creates the context for a check that repairs other programs' changes to the network configuration. The
    /// check covers only the tables and namespaces for which the kernel has reported a change.
    public static Deviations forDriftRepair() {
        return new Deviations(true, Depth.CHANGED);
    }

    /// Creates a collector for comparing the whole network configuration.
    ///
    /// @param shouldRepair whether to repair the differences
    public static Deviations forFullCheck(boolean shouldRepair) {
        return new Deviations(shouldRepair, Depth.ALL);
    }

    /// Returns whether differences are to be repaired, rather than only reported.
    public boolean shouldRepair() {
        return shouldRepair;
    }

    /// Returns whether this network reconciliation also checks for configuration drift caused by other programs.
    /// Otherwise the reconciliation only applies a new desired state.
    public boolean isDeep() {
        return depth != Depth.ORDERS;
    }

    /// Returns whether the comparison inspects everything, even without a change notification from the kernel.
    public boolean isThorough() {
        return depth == Depth.ALL;
    }

    /// Records a difference between the actual and the desired state, ignoring duplicates. The parameters are as
    /// in [Deviation].
    ///
    /// @return whether the caller should repair the difference now
    public boolean report(String where, String what, String found, String desired) {
        // Two comparisons may find the same difference, for example at the host's interface of
        // the ingress network.
        if (differences.stream()
                .noneMatch(deviation -> deviation.where().equals(where)
                        && deviation.what().equals(what)
                        && deviation.found().equals(found))) {
            differences.add(new Deviation(where, what, found, desired));
        }
        return shouldRepair;
    }

    /// Records a mismatch between the desired and the actual network configuration if `isCorrect` is false. The
    /// other parameters are as in [Deviation].
    ///
    /// @return whether there is a mismatch that the caller should repair now
    public boolean reportUnless(boolean isCorrect, String where, String what, String found, String desired) {
        return !isCorrect && report(where, what, found, desired);
    }

    /// Joins up to three names with commas for a report, and abbreviates the rest as "and N more".
    public static String summary(List<String> names) {
        return names.size() <= SUMMARY_NAMES_MAX
                ? String.join(", ", names)
                : "%s and %d more"
                        .formatted(
                                String.join(", ", names.subList(0, SUMMARY_NAMES_MAX)),
                                names.size() - SUMMARY_NAMES_MAX);
    }

    /// Returns the differences between the desired and the actual network configuration, in order of discovery.
    public List<Deviation> differences() {
        return List.copyOf(differences);
    }

    /// Returns the helper that compares the kernel's nf_tables tables with the desired content. The helper stays
    /// open until this object is closed.
    public TableCheck tables() {
        return tables;
    }

    @Override
    public void close() throws IOException {
        tables.close();
    }
}
