package io.panal.network.task;

import io.panal.network.plan.Deviation;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The differences that a comparison of the wanted with the actual configuration finds. It also decides whether they
/// are repaired at once.
public final class Deviations implements Closeable {
    /// Wanted, where `missing` was found.
    public static final String PRESENT = "present";
    /// Wanted, where `down` was found.
    public static final String UP = "up";

    private static final int SUMMARY_NAMES_MAX = 3;

    /// What a comparison includes.
    private enum Depth {
        /// What orders can change.
        ORDERS,
        /// Also the tables and namespaces where the kernel has notified of a change.
        CHANGED,
        /// Everything.
        ALL
    }

    private final boolean shouldRepair;
    private final Depth depth;
    private final List<Deviation> differences = new ArrayList<>();
    private final TableCheck tables = new TableCheck();

    private Deviations(boolean shouldRepair, Depth depth) {
        this.shouldRepair = shouldRepair;
        this.depth = depth;
    }

    /// For new orders: differences are expected, and nobody reports them.
    public static Deviations forUpdate() {
        return new Deviations(true, Depth.ORDERS);
    }

    /// Repairs what other programs have changed.
    public static Deviations forDriftRepair() {
        return new Deviations(true, Depth.CHANGED);
    }

    /// Compares everything.
    ///
    /// @param shouldRepair whether to repair differences
    public static Deviations forFullCheck(boolean shouldRepair) {
        return new Deviations(shouldRepair, Depth.ALL);
    }

    public boolean shouldRepair() {
        return shouldRepair;
    }

    public boolean isDeep() {
        return depth != Depth.ORDERS;
    }

    public boolean isThorough() {
        return depth == Depth.ALL;
    }

    /// Records a difference.
    ///
    /// @return whether to repair it now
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

    /// Records a difference if a condition is false.
    ///
    /// @return whether to repair it now
    public boolean reportUnless(boolean isCorrect, String where, String what, String found, String desired) {
        return !isCorrect && report(where, what, found, desired);
    }

    /// Joins names for one difference; of many, only the first few.
    public static String summary(List<String> names) {
        return names.size() <= SUMMARY_NAMES_MAX
                ? String.join(", ", names)
                : "%s and %d more".formatted(String.join(", ", names.subList(0, SUMMARY_NAMES_MAX)), names.size() - SUMMARY_NAMES_MAX);
    }

    public List<Deviation> differences() {
        return List.copyOf(differences);
    }

    /// Compares nf_tables tables; open until this object is closed.
    public TableCheck tables() {
        return tables;
    }

    @Override
    public void close() throws IOException {
        tables.close();
    }
}
