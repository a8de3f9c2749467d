package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Collects the errors and warnings for the user while a stack is planned.
final class PlanDiagnostics {
    /// Orders positions by file, line and column.
    static final Comparator<Place> FILE_ORDER =
            Comparator.comparing(Place::file).thenComparingInt(Place::line).thenComparingInt(Place::column);
    /// Orders messages by their positions.
    private static final Comparator<Problem> BY_SOURCE_POSITION = Comparator.comparing(Problem::place, FILE_ORDER);

    /// The errors found so far, each of which prevents the deployment.
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    /// Records an error, which causes the whole plan to be rejected.
    void addError(Problem problem) {
        problems.add(problem);
    }

    /// Records a warning, which does not prevent the deployment.
    void addWarning(Problem remark) {
        warnings.add(remark);
    }

    /// Returns the errors without duplicates, sorted by file position.
    List<Problem> problems() {
        return problems.stream().distinct().sorted(BY_SOURCE_POSITION).toList();
    }

    /// Returns the warnings without duplicates, sorted by file position.
    List<Problem> warnings() {
        return warnings.stream().distinct().sorted(BY_SOURCE_POSITION).toList();
    }
}
