package io.panal.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that [CostlyRequestLimiter] runs only a single expensive operation at a time.
class CostlyRequestLimiterTest {
    private final CostlyRequestLimiter costly = new CostlyRequestLimiter(Duration.ZERO);

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aConcurrentOperationIsRejectedAsBusy(boolean isFirstLimited, boolean isSecondLimited) throws IOException {
        Throwable refusal =
                costly.run(isFirstLimited, () -> catchThrowable(() -> costly.run(isSecondLimited, () -> 1)));
        assertThat(refusal).isInstanceOf(HttpRefusal.class).hasMessageContaining("busy");
        assertThat(costly.run(isSecondLimited, () -> 1)).isOne();
    }

    @Test
    void aFailedOperationReleasesItsPermit() throws IOException {
        assertThatThrownBy(() -> costly.run(true, () -> List.of().get(0)))
                .isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(costly.run(true, () -> 1)).isOne();
    }
}
