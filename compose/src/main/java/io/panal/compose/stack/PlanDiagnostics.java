package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Errors and warnings found while a stack is planned.
final class PlanDiagnostics {
    private static final Comparator<Problem> AS_IN_THE_FILE = Comparator.comparing(
                    Problem::place, Comparator.comparing(Place::file))
            .thenComparing(Problem::place, Comparator.comparingInt(Place::line).thenComparingInt(Place::column));

    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> remarks = new ArrayList<>();

    /// Adds an error: the plan is refused.
    void addError(Problem problem) {
        problems.add(problem);
    }

    /// Adds a warning.
    void addWarning(Problem remark) {
        remarks.add(remark);
    }

    List<Problem> problems() {
        return problems.stream().distinct().sorted(AS_IN_THE_FILE).toList();
    }

    List<Problem> warnings() {
        return remarks.stream().distinct().sorted(AS_IN_THE_FILE).toList();
    }
}
