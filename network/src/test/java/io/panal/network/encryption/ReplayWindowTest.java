package io.panal.network.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that the anti-replay window of encrypted overlays accepts each sequence number at most once.
class ReplayWindowTest {
    private final ReplayWindow window = new ReplayWindow();

    private boolean tryAccept(long number) {
        boolean admitted = window.isAcceptable(number);
        if (admitted) {
            window.mark(number);
        }
        return admitted;
    }

    @Test
    void acceptsEachNumberOnceInAnyOrder() {
        for (long number : new long[] {1, 5, 3, 2, 4, 700, 699, 701}) {
            assertThat(tryAccept(number)).isTrue();
            assertThat(tryAccept(number)).isFalse();
        }
        assertThat(tryAccept(0)).isFalse();
        assertThat(tryAccept(-1)).isFalse();
    }

    @Test
    void aCheckDoesNotMarkANumber() {
        assertThat(window.isAcceptable(9)).isTrue();
        assertThat(window.isAcceptable(9)).isTrue();
    }

    @Test
    void rejectsNumbersThatAreTooLow() {
        assertThat(tryAccept(100_000)).isTrue();
        assertThat(tryAccept(100_000 - ReplayWindow.WIDTH)).isFalse();
        assertThat(tryAccept(100_000 - ReplayWindow.WIDTH + 65)).isTrue();
        assertThat(tryAccept(Long.MAX_VALUE)).isTrue();
        assertThat(tryAccept(100_001)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void neverAcceptsANumberTwice(long seed) {
        Random random = new Random(seed);
        Set<Long> seen = new HashSet<>();
        long at = 1;
        for (int i = 0; i < 200_000; i++) {
            at += random.nextInt(100) == 0 ? random.nextInt(10_000) : random.nextInt(3);
            long number = Math.max(1, at - random.nextInt(2 * ReplayWindow.WIDTH));
            boolean expected = at == number && !seen.contains(number);
            boolean admitted = tryAccept(number);
            assertThat(admitted && seen.contains(number)).as("%d twice", number).isFalse();
            assertThat(!expected || admitted).as("%d refused", number).isTrue();
            if (admitted) {
                seen.add(number);
            }
        }
    }
}
