package io.panal.images.archive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ListBudgetTest {
    @Test
    void aListEndsBeforeItFillsTheHeap() throws IOException {
        String name = "x".repeat(1 << 20);
        long fifth = Runtime.getRuntime().maxMemory() / 5 / name.length();
        var budget = new ListBudget();
        for (int i = 0; i < fifth; i++) {
            budget.spend(name);
        }

        assertThatThrownBy(() -> {
                    for (int i = 0; i < fifth; i++) {
                        budget.spend(name);
                    }
                })
                .hasMessageContaining("PANAL_DAEMON_HEAP");
    }
}
