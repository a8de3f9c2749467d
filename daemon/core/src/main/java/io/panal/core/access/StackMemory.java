package io.panal.core.access;

import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.api.text.Sizes;
import io.panal.api.text.StackPatterns;
import io.panal.core.store.Footprint;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Divides part of the managers' heap among the stacks of deployers, and rejects changes that exceed a stack's
/// share.
///
/// The check compares the state's `Footprints` before and after a command, and so is independent of the kind of
/// command.
///
/// @param stateBytes the size of the whole cluster state above which deployers may add nothing
/// @param shareBytes the heap that a single stack may use, including history
public record StackMemory(long stateBytes, long shareBytes) {
    /// Limits the cluster state to a third of the smallest manager's heap.
    private static final int HEAP_DIVISOR = 3;
    /// Limits a deployer's stack to half of the heap budget for cluster state, which leaves room for the
    /// administrators' objects.
    private static final int SHARES_MIN = 2;
    /// The maximum number of equal shares into which the stacks' heap budget is divided, so each stack gets at
    /// least a tenth. More than ten stacks are unlikely to be full at once, and `stateBytes` still limits the
    /// total.
    private static final int SHARES_MAX = 10;
    /// Limits a stack's deployment history to a quarter of the stack's heap budget.
    private static final int HISTORY_DIVISOR = 4;

    /// Limits the managers' heap that a stack's old service specs may occupy, as a multiple of the current specs'
    /// size. Applies only to a stack that exceeds its share of the heap.
    private static final int RETAINED_FACTOR_MAX = 3;

    /// The baseline task quota for scaling a stack's limit on list entries and labels ([StackLimit#VALUES]). A
    /// user with a larger task quota gets a proportionally higher limit.
    private static final int TASKS_PER_VALUES_LIMIT = 100;

    /// Computes the heap budgets for the cluster state and for each stack, from the smallest manager's heap and
    /// the number of deployers' stacks.
    public static StackMemory of(View view) {
        long stateBytes =
                view.managers().stream().mapToLong(Node::heapBytes).min().orElse(Long.MAX_VALUE) / HEAP_DIVISOR;
        long shares = Math.max(
                SHARES_MIN, view.stacksWithDeployers().limit(SHARES_MAX).count());
        return new StackMemory(stateBytes, stateBytes / shares);
    }

    /// Returns the heap budget for a stack's release history ([Footprint#historyBytes]).
    public long historyBytes() {
        return shareBytes / HISTORY_DIVISOR;
    }

    /// Returns the heap budget for a stack's objects without the history ([Footprint#objectBytes]).
    public long objectBytes() {
        return shareBytes - historyBytes();
    }

    /// Returns whether a deployer's service belongs to a stack that uses more than its share of the managers'
    /// heap, [#objectBytes].
    public static boolean isInFullStack(Service service, View view) {
        return service.isConfined()
                && view.footprints().ofStack(Stacks.of(service.spec().labels())).objectBytes() > of(view).objectBytes();
    }

    /// Returns whether the whole cluster state exceeds its heap budget, `stateBytes`.
    public boolean isExhausted(View view) {
        Footprint total = view.footprints().total();
        return total.objectBytes() + total.historyBytes() > stateBytes;
    }

    /// Enforces the limit on the managers' heap that a deployer's stacks may use. Returns a denial for the change
    /// from `before` to `after`; empty if allowed.
    ///
    /// A stack at the limit can still shrink, and take updates that request no more memory.
    ///
    /// @param isUndo whether the command returns a service to the previous spec, which may be slightly larger
    public static Optional<String> refusal(User user, boolean isUndo, View before, View after) {
        StackMemory memory = of(after);
        List<String> stacks = after.expandStacks(user.rights().deploy());
        long named = user.rights().deploy().stream()
                .filter(name -> !StackPatterns.isPattern(name))
                .count();
        if (stacks.size() - named > StackLimit.STACKS.max()
                && stacks.size() > before.expandStacks(user.rights().deploy()).size()) {
            return Optional.of(RightsText.TOO_MANY_STACKS_BY_PATTERN.format(user.name(), StackLimit.STACKS.max()));
        }
        return stacks.stream()
                .flatMap(stack -> memory.findExcess(stack, user, isUndo, before, after).stream())
                .findFirst();
    }

    /// Returns a denial if a change gives a stack too many list entries and labels, or too much of the managers'
    /// heap. Also denies growth while the whole cluster state is over budget.
    private Optional<String> findExcess(String stack, User user, boolean isUndo, View before, View after) {
        Footprint previous = before.footprints().ofStack(stack);
        Footprint next = after.footprints().ofStack(stack);
        long tasks = Math.clamp(user.rights().tasks(), TASKS_PER_VALUES_LIMIT, Integer.MAX_VALUE);
        long valuesMax = StackLimit.VALUES.max() * tasks / TASKS_PER_VALUES_LIMIT;
        if (next.values() > Math.max(previous.values(), valuesMax)) {
            return Optional.of(new Deployer(user, before)
                    .missingGrantMessage(
                            RightsText.VALUES_OVER_QUOTA.format(next.values(), stack, valuesMax),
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
            return Optional.of(AccessText.STACK_SHARE_EXCEEDED.format(
                    stack, Sizes.decimal(next.objectBytes()), Sizes.decimal(objectBytes())));
        }
        return asksForMore && isExhausted(after)
                ? Optional.of(AccessText.STATE_SHARE_EXCEEDED.format(Sizes.decimal(stateBytes)))
                : Optional.empty();
    }
}
