package io.panal.core.health;

import io.panal.api.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Orders problems so that each consequence is listed under its root cause.
final class ProblemOrder {
    /// Limits the length of a chain of causes, because service dependencies may form a cycle.
    private static final int CHAIN_MAX = 16;

    /// Sorts problems by severity, worst first, then by kind and object name.
    private static final Comparator<Problem> ORDER = Comparator.comparing(Problem::severity)
            .thenComparing(Problem::kind)
            .thenComparing(problem -> problem.object().name());

    private ProblemOrder() {}

    /// Returns the root causes, most severe first, each followed by its consequences. A consequence whose cause is
    /// not listed counts as a root cause.
    static List<Problem> groupByRootCause(Collection<Problem> found) {
        List<Problem> sorted = found.stream().sorted(ORDER).toList();
        Map<String, Problem> worstOfObject = new TreeMap<>();
        for (Problem problem : sorted) {
            // A route has its service's id, and explains nothing.
            String id = problem.object().type().equals("route")
                    ? ""
                    : problem.object().id();
            if (!id.isEmpty() && !problem.follows().equals(id)) {
                worstOfObject.putIfAbsent(id, problem);
            }
        }
        List<Problem> causes = new ArrayList<>();
        Map<String, List<Problem>> effects = new TreeMap<>();
        for (Problem problem : sorted) {
            Problem cause = findRootCause(problem, worstOfObject);
            if (cause.equals(problem)) {
                causes.add(problem.withRootCause(""));
            } else {
                effects.computeIfAbsent(cause.id(), _ -> new ArrayList<>())
                        .add(problem.withRootCause(cause.object().id()));
            }
        }
        List<Problem> arranged = new ArrayList<>();
        for (Problem cause : causes) {
            arranged.add(cause);
            arranged.addAll(effects.getOrDefault(cause.id(), List.of()));
        }
        return List.copyOf(arranged);
    }

    /// Follows a problem's chain of causes to the root. A less severe problem never counts as a cause, because its
    /// alert would hide the more severe problem.
    private static Problem findRootCause(Problem problem, Map<String, Problem> worstOfObject) {
        Problem cause = problem;
        for (int step = 0; step < CHAIN_MAX; step++) {
            Problem next = worstOfObject.get(cause.follows());
            if (next == null || next.severity().compareTo(cause.severity()) > 0) {
                return cause;
            }
            cause = next;
        }
        return problem;
    }
}
