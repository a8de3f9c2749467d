package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.member.KeyRotation.Keys;
import io.panal.core.member.KeyRotation.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the order of the steps with which [KeyRotation] replaces the key that encrypts the Raft log.
class KeyRotationTest {
    private static final long OLD = 1;
    private static final long DESIRED = 2;

    @Test
    void aKeyIsDistributedBeforeUseAndUsedBeforeTheOldKeyIsRetired() {
        Keys keys = new Keys(0, 0, 0, OLD, true);
        List<Step> steps = new ArrayList<>();
        for (Optional<Step> next = KeyRotation.next(keys, DESIRED);
                next.isPresent();
                next = KeyRotation.next(keys, DESIRED)) {
            steps.add(next.get());
            keys = applyStep(keys, next.get());
        }

        assertThat(steps).containsExactly(new Step.Know(1, DESIRED), new Step.Use(1), new Step.Settle(1));
    }

    @Test
    void aMemberWithoutTheNewKeyBlocksTheRotation() {
        assertThat(KeyRotation.next(new Keys(1, 0, 0, DESIRED, false), DESIRED)).isEmpty();
    }

    @Test
    void noRotationStartsWithoutADesiredPurpose() {
        assertThat(KeyRotation.next(new Keys(1, 1, 1, OLD, true), 0)).isEmpty();
    }

    @ParameterizedTest(name = "told of key {0}, the newest is {1}: {2}")
    @CsvSource({"1, 1, true", "1, 2, false", "2, 2, true", "3, 2, true"})
    void aMemberWithoutTheNewestKeyMayNotJoin(int known, int newest, boolean mayJoin) {
        assertThat(KeyRotation.mayJoin(known, newest)).isEqualTo(mayJoin);
    }

    private static Keys applyStep(Keys keys, Step step) {
        return switch (step) {
            case Step.Know(int id, long purpose) -> new Keys(id, keys.used(), keys.settled(), purpose, true);
            case Step.Use(int id) -> new Keys(keys.newest(), id, keys.settled(), keys.purpose(), true);
            case Step.Settle(int id) -> new Keys(keys.newest(), keys.used(), id, keys.purpose(), true);
        };
    }
}
