package io.panal.core.manager.turn;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The deployers' work that waits for a step's [TimeSlice].
///
/// Each stack has a token bucket of CPU time, and the stack with the most credit comes first. So the backlog of one
/// stack delays the work of a modest stack by about one piece.
///
/// @param <T> names a piece of work, such as a service to examine
public final class DeferredWork<T> {
    /// Over time, a stack gets one part in so many of the leader's time for this step.
    private static final int STACK_CPU_SHARE_DIVISOR = 40;
    /// A stack that has been idle starts with the credit of this period.
    private static final Duration BURST = Duration.ofSeconds(8);

    private static final Duration DELAY_MAX = Duration.ofSeconds(2);

    private final Map<String, LinkedHashSet<T>> byStack = new LinkedHashMap<>();
    private final Map<T, String> stackByItem = new LinkedHashMap<>();
    /// The time from which each stack has credit again.
    private final Map<String, Instant> creditAt = new LinkedHashMap<>();

    private final SlicePacer pacer = new SlicePacer();

    /// Adds a piece of work, unless it is waiting already.
    public void add(String stack, T item) {
        if (stackByItem.putIfAbsent(item, stack) == null) {
            byStack.computeIfAbsent(stack, _ -> new LinkedHashSet<>()).add(item);
        }
    }

    /// Removes a piece that the caller does at once, and returns whether it was waiting.
    public boolean remove(T item) {
        String stack = stackByItem.remove(item);
        if (stack == null) {
            return false;
        }
        Set<T> items = Objects.requireNonNull(byStack.get(stack));
        items.remove(item);
        if (items.isEmpty()) {
            byStack.remove(stack);
        }
        return true;
    }

    public boolean contains(T item) {
        return stackByItem.containsKey(item);
    }

    public boolean isEmpty() {
        return stackByItem.isEmpty();
    }

    /// Returns when the next piece is due; [Instant#MAX] if none waits.
    public Instant wakeAt() {
        return isEmpty()
                ? Instant.MAX
                : pacer.earliestStart(byStack.keySet().stream()
                        .map(this::creditAt)
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /// Does the work that is due for one slice, unless the turn should end soon.
    public void run(Turn turn, Consumer<T> work) {
        Instant now = turn.now();
        if (wakeAt().isAfter(now) || pacer.yieldsTo(turn)) {
            return;
        }
        creditAt.values().removeIf(time -> time.plus(BURST).isBefore(now));
        TimeSlice slice = turn.newSlice();
        for (var stack = findNextStack(now);
                stack.isPresent() && !slice.isOver() && !turn.isFull();
                stack = findNextStack(now)) {
            T item = takeFirst(stack.get());
            Duration price = slice.run(() -> work.accept(item)).multipliedBy(STACK_CPU_SHARE_DIVISOR);
            Instant next = later(creditAt(stack.get()), now.minus(BURST)).plus(price);
            creditAt.put(stack.get(), Collections.min(List.of(next, now.plus(DELAY_MAX))));
        }
        pacer.pauseAfter(slice, now);
    }

    private Instant creditAt(String stack) {
        return creditAt.getOrDefault(stack, Instant.EPOCH);
    }

    /// Returns the stack with the most credit, if any has some.
    private Optional<String> findNextStack(Instant now) {
        return byStack.keySet().stream()
                .min(Comparator.comparing(this::creditAt))
                .filter(stack -> !creditAt(stack).isAfter(now));
    }

    private T takeFirst(String stack) {
        T item = Objects.requireNonNull(byStack.get(stack)).getFirst();
        boolean _ = remove(item);
        return item;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
