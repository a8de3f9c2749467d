package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Errors and warnings found while a stack is planned.
final class PlanDiagnostics {
    private static final Comparator<Problem> BY_SOURCE_POSITION = Comparator.comparing(
                    Problem::place, Comparator.comparing(Place::file))
            .thenComparing(Problem::place, Comparator.comparingInt(Place::line).thenComparingInt(Place::column));

    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    /// Adds an error: the plan is refused.
    void addError(Problem problem) {
        problems.add(problem);
    }

    /// Adds a warning.
    void addWarning(Problem remark) {
        warnings.add(remark);
    }

    List<Problem> problems() {
        return problems.stream().distinct().sorted(BY_SOURCE_POSITION).toList();
    }

    List<Problem> warnings() {
        return warnings.stream().distinct().sorted(BY_SOURCE_POSITION).toList();
    }
}
