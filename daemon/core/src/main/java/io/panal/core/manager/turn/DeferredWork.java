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

/// Shares the leader's CPU time fairly among the stacks of deployers, by queuing the stacks' work until a CPU
/// [TimeSlice] is available.
///
/// Each stack has a token bucket of CPU time, and the stack with the most credit comes first. The backlog of one
/// stack therefore delays a lightly loaded stack by about one work item.
///
/// @param <T> the identifier of a work item, such as a service to reconcile
public final class DeferredWork<T> {
    /// Limits the queued work of one stack to 1/40 of the leader thread's time in the long run.
    private static final int STACK_CPU_SHARE_DIVISOR = 40;
    /// The burst size of the token bucket that throttles the leader's CPU time for a stack. An idle stack
    /// accumulates credit for at most this period.
    private static final Duration BURST = Duration.ofSeconds(8);

    /// The longest time for which the leader throttles a stack after a CPU-heavy work item.
    private static final Duration DELAY_MAX = Duration.ofSeconds(2);

    /// The queued work items by stack name, each set in arrival order.
    private final Map<String, LinkedHashSet<T>> byStack = new LinkedHashMap<>();
    /// The stack name of each queued work item, for deduplication and removal.
    private final Map<T, String> stackByItem = new LinkedHashMap<>();
    /// The earliest time at which each stack's queued work may use the leader's CPU again.
    private final Map<String, Instant> creditAt = new LinkedHashMap<>();

    /// Inserts pauses between runs of this queue, to limit the total share of the leader's CPU time.
    private final SlicePacer pacer = new SlicePacer();

    /// Defers the leader's work on an item of a deployer's stack until CPU time is available. Does nothing if the
    /// item is already queued.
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

    /// Processes the queued work of deployers for a limited CPU time. Passes each due item to `work`, and charges
    /// the CPU time to the item's stack. Does nothing if the current turn should end soon.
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

    /// Returns when a stack's CPU throttling ends, so that the leader may process the stack's next work item;
    /// [Instant#EPOCH] for an idle stack.
    private Instant creditAt(String stack) {
        return creditAt.getOrDefault(stack, Instant.EPOCH);
    }

    /// Chooses the stack whose queued work runs next: the stack with the most CPU time budget left. Returns empty
    /// if all queued stacks have used up their budgets.
    private Optional<String> findNextStack(Instant now) {
        return byStack.keySet().stream()
                .min(Comparator.comparing(this::creditAt))
                .filter(stack -> !creditAt(stack).isAfter(now));
    }

    /// Removes and returns the stack's oldest queued work item.
    private T takeFirst(String stack) {
        T item = Objects.requireNonNull(byStack.get(stack)).getFirst();
        boolean _ = remove(item);
        return item;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }
}
