package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Verifies when [StallPolicy] makes a stuck leader fail the waiting requests and transfer the leadership.
class StallPolicyTest {
    private final StallPolicy policy = new StallPolicy();
    private long event;

    private List<String> runTurn(int seconds, boolean canTransfer) {
        event++;
        List<String> steps = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            StallPolicy.Step step = policy.check(OptionalLong.of(event), canTransfer);
            if (step != StallPolicy.Step.NONE) {
                steps.add(second + " " + step);
            }
        }
        return steps;
    }

    @Test
    void requestsFailBeforeEachAttemptToTransfer() {
        assertThat(runTurn(30, true))
                .containsExactly(
                        "4 FAIL_REQUESTS", "5 TRANSFER_LEADERSHIP", "20 FAIL_REQUESTS", "21 TRANSFER_LEADERSHIP");
    }

    @Test
    void theOnlyManagerKeepsItsRequests() {
        assertThat(runTurn(240, false)).isEmpty();
        assertThat(policy.isStuck()).isTrue();
    }

    @Test
    void repeatedStallsRaiseTheTimeoutUntilTheManagerHasRecovered() {
        assertThat(runTurn(12, true)).isNotEmpty();
        assertThat(runTurn(12, true)).isNotEmpty();
        assertThat(runTurn(12, true)).isEmpty();

        for (int turn = 0; turn < 200; turn++) {
            assertThat(runTurn(3, true)).isEmpty();
        }

        assertThat(runTurn(12, true)).contains("5 TRANSFER_LEADERSHIP");
    }
}
