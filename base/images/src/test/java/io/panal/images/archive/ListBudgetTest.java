package io.panal.images.archive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Verifies that all instances of [ListBudget] share a limit, so that concurrent lists cannot exhaust the heap.
class ListBudgetTest {
    @Test
    void concurrentListsFailBeforeTheyFillTheHeap() throws IOException {
        long third = Runtime.getRuntime().maxMemory() / 3;
        try (var second = new ListBudget()) {
            try (var first = new ListBudget()) {
                first.spendBytes(third);

                assertThatThrownBy(() -> second.spendBytes(third)).hasMessageContaining("PANAL_DAEMON_HEAP");
            }
            second.spendBytes(third);
        }
    }
}
