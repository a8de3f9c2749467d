package io.panal.core.manager.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how [OrderQueue] schedules and rate-limits the sending of orders (the desired state) to nodes.
class OrderQueueTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final OrderQueue queue = new OrderQueue();

    @Test
    void aNodeIsDueOnceAtItsMostRecentlySetTime() {
        queue.put(new Id<>("a"), Optional.of(NOW.plusSeconds(1)));
        queue.put(new Id<>("b"), Optional.of(NOW.plusSeconds(2)));
        queue.put(new Id<>("c"), Optional.of(NOW));
        queue.put(new Id<>("a"), Optional.of(NOW));
        queue.put(new Id<>("c"), Optional.empty());

        assertThat(queue.takeDue(NOW)).map(Id::value).containsExactly("a");
        assertThat(queue.earliestDueAt()).contains(NOW.plusSeconds(2));
    }

    @ParameterizedTest(name = "{1} orders to {0} nodes: {2} ms")
    @CsvSource({"6, 6, 20", "6, 5000, 20", "5000, 6, 20", "5000, 5000, 5000"})
    void ordersWaitLongerOnlyWhileManyNodesGetThem(int nodes, int orders, int millis) {
        Instant next = NOW;
        for (int i = 0; i < orders; i++) {
            next = queue.recordSend(NOW, Duration.ofMillis(20), nodes);
        }

        assertThat(next).isEqualTo(NOW.plusMillis(millis));
    }
}
