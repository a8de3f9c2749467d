package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Problem;
import io.panal.api.model.Stored;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ServiceText;
import io.panal.api.text.Sizes;
import io.panal.core.access.StackMemory;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Reports non-admin users' stacks that have nearly used up their share of the managers' heap; see [StackMemory].
final class MemoryProblems {
    /// The usage of a stack's share of the managers' heap above which a warning appears.
    private static final int NEARLY_FULL_PERCENT = 90;
    /// The advice shown when stacks fill the managers' heap.
    private static final Reason REMEDY = ServiceText.FREE_MANAGER_MEMORY.with();

    private MemoryProblems() {}

    /// Warns about stacks near their share of the managers' heap, and about a cluster state above the overall
    /// limit.
    static List<Problem> of(Observation observation) {
        View view = observation.view();
        StackMemory memory = StackMemory.of(view);
        List<Problem> problems = new ArrayList<>();
        for (String stack : view.stacksWithDeployers().toList()) {
            long bytes = view.footprints().ofStack(stack).objectBytes();
            if (bytes > memory.objectBytes() / 100 * NEARLY_FULL_PERCENT) {
                Reason cause = ServiceText.STACK_MEMORY_FULL.with(
                        stack, Sizes.decimal(bytes), Sizes.decimal(memory.objectBytes()));
                // A stack's users see the problems of its services.
                Problem.Subject subject = view.servicesOfStack(stack).stream()
                        .findFirst()
                        .map(Problem.Subject::of)
                        .orElse(Problem.Subject.SWARM);
                problems.add(Problem.of(subject, warn(cause, "memory/" + stack, findLastChange(stack, observation))));
            }
        }
        if (memory.isExhausted(view) && view.stacksWithDeployers().findAny().isPresent()) {
            Reason cause = ServiceText.SWARM_MEMORY_FULL.with(Sizes.decimal(memory.stateBytes()));
            problems.add(Problem.of(
                    Problem.Subject.SWARM,
                    warn(
                            cause,
                            "memory",
                            view.stacksWithDeployers()
                                    .map(stack -> findLastChange(stack, observation))
                                    .max(Comparator.naturalOrder())
                                    .orElseThrow())));
        }
        return problems;
    }

    /// Estimates when a stack filled its share of the managers' heap, from the creation time of the newest object
    /// or user.
    private static Instant findLastChange(String stack, Observation observation) {
        return Stream.<Kind<?>>of(Kind.SERVICE, Kind.SECRET, Kind.CONFIG, Kind.USER)
                .<Stored<?>>flatMap(kind -> observation.view().inStack(kind, stack).stream())
                .map(object -> observation.toWallClock(object.meta().createdAt()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Creates a warning about the managers' heap usage, with the standard remedy.
    private static Finding warn(Reason cause, String subject, Instant since) {
        return Finding.warning(Condition.Kind.SERVICES, cause, REMEDY)
                .withSubject(subject)
                .withSince(since);
    }
}
