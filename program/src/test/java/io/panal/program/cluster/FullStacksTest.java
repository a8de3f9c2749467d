package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.request.Operation;
import io.panal.api.setting.Setting;
import io.panal.core.access.StackLimit;
import io.panal.core.access.StackMemory;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that the leader handles every event cheaply, even when ten deployers have filled all stack limits.
class FullStacksTest {
    /// Limits the bytes that the leader may allocate for an event. The value corresponds to about 250 ms of CPU
    /// time; see [MeteredLeader].
    private static final long EVENT_BYTES_MAX = 40_000_000;

    private final MeteredLeader leader = new MeteredLeader();
    private final List<FullStack> stacks = leader.addStacks();

    @Test
    void noEventIsCostlyWithAllLimitsFull() {
        leader.send(Optional.empty(), "POST", "/secrets/create", FullStack.sharedSecret())
                .require();
        long emptyHeap = measureHeap();

        stacks.forEach(FullStack::fill);
        leader.advance(Duration.ofSeconds(70));

        stacks.forEach(this::assertFull);
        assertThat(measureHeap() - emptyHeap)
                .as("the heap of the leader and its state")
                .isLessThan(StackMemory.of(leader.view).stateBytes());

        for (FullStack stack : stacks) {
            assertThat(stack.callOperations()).doesNotContainValue(500).containsEntry(Operation.VOLUME_LIST, 200);
        }
        leader.failOver();
        leader.advance(Duration.ofSeconds(20));
        leader.loseNode();
        leader.advance(Duration.ofSeconds(30));
        stacks.forEach(
                stack -> assertThat(stack.removeAndRollBack(FullStack.TASKS / 2).status())
                        .isLessThan(500));
        leader.advance(Duration.ofSeconds(10));

        assertThat(leader.costliest().bytes()).as("%s", leader.costliest()).isLessThan(EVENT_BYTES_MAX);
    }

    private void assertFull(FullStack stack) {
        View view = leader.view;
        assertThat(stack.refusedShapes.keySet())
                .as("labels that need a rule in LargeSpecs: %s", stack.refusedShapes)
                .noneMatch(shape -> shape.startsWith(Setting.PREFIX));
        assertThat(view.inStack(Kind.NETWORK, stack.name)).hasSize(StackLimit.NETWORKS.max());
        assertThat(view.inStack(Kind.VOLUME, stack.name)).hasSize(StackLimit.VOLUMES.max());
        assertThat(view.footprints().ofStack(stack.name).objectBytes())
                .isGreaterThan(StackMemory.of(view).objectBytes() * 9 / 10);
    }

    private static long measureHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
