package io.panal.core.manager.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Tests when the leader schedules the next check of a volume's standby replica.
class StandbyStepsTest {
    @Test
    void aVolumeThatAFullTurnHasLeftOverStaysQueuedForTheNextTurn() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        var steps = new StandbySteps();

        steps.enqueue("shop_db");

        assertThat(steps.takeDue(now)).isEmpty();
        assertThat(steps.wakeAt()).isBefore(now);
    }
}
