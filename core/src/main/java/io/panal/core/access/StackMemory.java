package io.panal.core.access;

import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.User;
import io.panal.core.store.Footprint;
import io.panal.core.store.View;
import io.panal.core.text.Sizes;
import java.util.Optional;

/// Divides a part of the managers' heap among the stacks that have deployers, and refuses changes beyond it.
///
/// The check compares the state's `Footprints` before and after a command, so it needs no knowledge of commands.
///
/// @param stateBytes the size of the whole state from which deployers may add nothing
/// @param shareBytes what one stack may take, including its history
public record StackMemory(long stateBytes, long shareBytes) {
    /// The state gets one part in so many of the smallest manager's heap.
    private static final int HEAP_DIVISOR = 3;
    /// Even the only stack with a deployer leaves half for the administrators' objects.
    private static final int SHARES_MIN = 2;
    /// More stacks are not expected to be full at once. If they are, `stateBytes` stops them.
    private static final int SHARES_MAX = 10;
    /// A stack's history gets one part in so many of its share.
    private static final int HISTORY_DIVISOR = 4;

    /// Beyond its share, a stack's old specs and revisions may take at most so many times as much as its present ones.
    private static final int RETAINED_FACTOR_MAX = 3;

    private static final int TASKS_PER_VALUES_LIMIT = 100;

    public static StackMemory of(View view) {
        long stateBytes =
                view.managers().stream().mapToLong(Node::heapBytes).min().orElse(Long.MAX_VALUE) / HEAP_DIVISOR;
        long shares = Math.max(
                SHARES_MIN, view.stacksWithDeployers().limit(SHARES_MAX).count());
        return new StackMemory(stateBytes, stateBytes / shares);
    }

    /// Returns the limit of a stack's [Footprint#historyBytes].
    public long historyBytes() {
        return shareBytes / HISTORY_DIVISOR;
    }

    /// Returns the limit of a stack's [Footprint#objectBytes].
    public long objectBytes() {
        return shareBytes - historyBytes();
    }

    /// Returns whether a deployer has written the service, and its stack is beyond [#objectBytes].
    public static boolean isInFullStack(Service service, View view) {
        return service.isConfined()
                && view.footprints().ofStack(Stacks.of(service.spec().labels())).objectBytes() > of(view).objectBytes();
    }

    /// Returns whether the state has outgrown `stateBytes`.
    public boolean isExhausted(View view) {
        Footprint total = view.footprints().total();
        return total.objectBytes() + total.historyBytes() > stateBytes;
    }

    /// Returns why a deployer may not bring the state from `before` to `after`; empty if it may.
    ///
    /// A full stack can still shrink, and take updates that ask for nothing more.
    ///
    /// @param isUndo whether the command returns a service to its previous spec, which may be slightly larger
    public static Optional<String> refusal(User user, boolean isUndo, View before, View after) {
        StackMemory memory = of(after);
        return user.rights().deploy().stream()
                .flatMap(stack -> memory.findExcess(stack, user, isUndo, before, after).stream())
                .findFirst();
    }

    private Optional<String> findExcess(String stack, User user, boolean isUndo, View before, View after) {
        Footprint previous = before.footprints().ofStack(stack);
        Footprint next = after.footprints().ofStack(stack);
        long tasks = Math.clamp(user.rights().tasks(), TASKS_PER_VALUES_LIMIT, Integer.MAX_VALUE);
        long valuesMax = StackLimit.VALUES.max() * tasks / TASKS_PER_VALUES_LIMIT;
        if (next.values() > Math.max(previous.values(), valuesMax)) {
            return Optional.of(new Deployer(user, before)
                    .missingGrantMessage(
                            "%d list entries, labels and placeholders in stack %s, whose limit is %d"
                                    .formatted(next.values(), stack, valuesMax),
                            "--max-tasks "
                                    + Math.ceilDiv(next.values() * TASKS_PER_VALUES_LIMIT, StackLimit.VALUES.max())));
        }
        boolean isStackFull = next.objectBytes() > objectBytes();
        boolean asksForMore = next.requestedBytes() > previous.requestedBytes() + (isUndo ? shareBytes / tasks : 0);
        boolean keepsMore = next.requestedBytes() >= previous.requestedBytes()
                || after.revisions().size() > before.revisions().size();
        boolean pilesUp = keepsMore && next.objectBytes() > previous.objectBytes();
        boolean isOverdrawn =
                next.objectBytes() > shareBytes && next.retainedBytes() > RETAINED_FACTOR_MAX * next.requestedBytes();
        if (isStackFull && (asksForMore || (pilesUp && (isOverdrawn || isExhausted(after))))) {
            return Optional.of(
                    "stack %s would take %s of a manager's memory, and its share is %s: remove services, secrets or configs, or ask an administrator for a larger PANAL_DAEMON_HEAP on all managers"
                            .formatted(stack, Sizes.decimal(next.objectBytes()), Sizes.decimal(objectBytes())));
        }
        return asksForMore && isExhausted(after)
                ? Optional.of(
                        "the swarm's objects fill the %s of a manager's memory that they may take: ask an administrator to remove some, or for a larger PANAL_DAEMON_HEAP on all managers"
                                .formatted(Sizes.decimal(stateBytes)))
                : Optional.empty();
    }
}
