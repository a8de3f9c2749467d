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

/// Queues the leader's work for deployers (non-admin users) until a step has a CPU [TimeSlice] for the work.
///
/// Each stack has a token bucket of CPU time, and the stack with the most credit comes first. The backlog of one
/// stack therefore delays a lightly loaded stack by about one work item.
///
/// @param <T> the identifier of a work item, such as a service to reconcile
public final class DeferredWork<T> {
    /// Limits a stack's long-term CPU time in this step to the leader's time divided by this number.
    private static final int STACK_CPU_SHARE_DIVISOR = 40;
    /// The capacity of a token bucket: an idle stack starts with the credit earned in this period.
    private static final Duration BURST = Duration.ofSeconds(8);

    /// Limits how long the CPU cost of one work item delays the same stack's next item.
    private static final Duration DELAY_MAX = Duration.ofSeconds(2);

    private final Map<String, LinkedHashSet<T>> byStack = new LinkedHashMap<>();
    private final Map<T, String> stackByItem = new LinkedHashMap<>();
    /// The time from which each stack has CPU credit again.
    private final Map<String, Instant> creditAt = new LinkedHashMap<>();

    private final SlicePacer pacer = new SlicePacer();

    /// Queues a work item for a stack, unless the item is already queued.
    public void add(String stack, T item) {
        if (stackByItem.putIfAbsent(item, stack) == null) {
            byStack.computeIfAbsent(stack, _ -> new LinkedHashSet<>()).add(item);
        }
    }

    /// Removes a work item that the caller handles at once, and returns true if the item was queued.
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

    /// Returns true if the work item is queued for any stack.
    public boolean contains(T item) {
        return stackByItem.containsKey(item);
    }

    /// Returns true if no stack has queued work.
    public boolean isEmpty() {
        return stackByItem.isEmpty();
    }

    /// Returns when the next work item may run; [Instant#MAX] if the queue is empty.
    public Instant wakeAt() {
        return isEmpty()
                ? Instant.MAX
                : pacer.earliestStart(byStack.keySet().stream()
                        .map(this::creditAt)
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /// Passes due work items to `work` for one CPU time slice, and charges each item's stack. Does nothing if the
    /// turn should end soon.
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

    /// Returns the queued stack with the most CPU credit; empty if no such stack has credit.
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
