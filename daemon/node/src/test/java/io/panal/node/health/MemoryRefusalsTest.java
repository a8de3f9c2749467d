package io.panal.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import io.panal.kernel.memory.MemoryOwner;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryRefusalsTest {
    /// `kernel` cannot use the tables of reasons, so only this test keeps its sentences translatable.
    @ParameterizedTest
    @ValueSource(strings = {"the list of files", "a request"})
    void aRefusalAndItsWarningHaveKinds(String purpose) throws MemoryExhaustedException {
        var account = new MemoryAccount(64 << 20);
        try (var largest = account.open(MemoryOwner.ofVolume("shop_data"), "the copy");
                var claim = account.open(MemoryOwner.ofUser("ana"), purpose)) {
            largest.take(32 << 20);

            Throwable refusal = catchThrowable(() -> claim.take(64 << 20));

            String warning = account.findRecentRefusal(Duration.ofMinutes(5)).orElseThrow();
            assertThat(warning).contains("most is held for");
            assertThat(StoredSentences.recover(warning)).matches(MemoryRefusalsTest::isTranslatable);
            assertThat(StoredSentences.recover(String.valueOf(refusal.getMessage())))
                    .matches(MemoryRefusalsTest::isTranslatable);
        }
    }

    private static boolean isTranslatable(Reason reason) {
        return !reason.isQuotation() && reason.values().stream().allMatch(MemoryRefusalsTest::isTranslatable);
    }
}
