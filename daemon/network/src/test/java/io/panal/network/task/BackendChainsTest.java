package io.panal.network.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies that [BackendChains] gives each backend of a load balancer a single slot, and changes few slots when a
/// backend changes.
class BackendChainsTest {
    private static List<InetAddress> backends(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(last -> InetAddress.ofLiteral("10.0.1." + last))
                .toList();
    }

    private static BackendChains.Order next(List<InetAddress> before, List<InetAddress> backends, long seed) {
        return BackendChains.updateOrder(before, BackendChains.Difference.between(before, backends), seed);
    }

    @Test
    void aChangedBackendChangesOneOrTwoSlots() {
        List<InetAddress> hundred = next(List.of(), backends(1, 101), 7).slots();
        assertThat(hundred)
                .containsExactlyInAnyOrderElementsOf(backends(1, 101))
                .isNotEqualTo(backends(1, 101));

        assertThat(next(hundred, backends(1, 102), 7).changed()).hasSize(1);
        assertThat(next(hundred, backends(1, 100), 7).changed()).hasSizeBetween(1, 2);
        assertThat(next(hundred, backends(2, 102), 7).changed()).hasSize(1);
    }

    @Test
    void eachBackendHasOneSlotAfterAnyChanges() {
        Random random = new Random(3);
        List<InetAddress> order = List.of();
        for (int step = 0; step < 1_000; step++) {
            List<InetAddress> desired = new ArrayList<>(backends(1, 20));
            desired.removeIf(_ -> random.nextBoolean());
            List<InetAddress> before = order;
            BackendChains.Order next = next(before, desired, step);
            order = next.slots();
            assertThat(order).containsExactlyInAnyOrderElementsOf(desired);
            IntStream.range(0, Math.min(before.size(), order.size()))
                    .filter(slot -> !next.changed().contains(slot))
                    .forEach(slot -> assertThat(next.slots().get(slot)).isEqualTo(before.get(slot)));
            assertThat(next.changed())
                    .containsAll(IntStream.range(
                                    Math.min(before.size(), order.size()), Math.max(before.size(), order.size()))
                            .boxed()
                            .toList());
        }
    }
}
