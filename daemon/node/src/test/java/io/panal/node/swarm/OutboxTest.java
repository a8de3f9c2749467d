package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.core.agent.Upward;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the order and the size limit of a node's queue of messages to the leader.
@Timeout(120)
class OutboxTest {
    private static final Upward MEGABYTE = new Upward.Drops(List.of(new Id<>("x".repeat(1 << 20))));
    private static final int MEGABYTES_MAX = Outbox.BYTES_MAX >> 20;

    private final AtomicInteger endedSessions = new AtomicInteger();
    private final Outbox outbox = new Outbox(endedSessions::incrementAndGet);

    private Upward take() throws InterruptedException {
        return Codec.BINARY.read(outbox.take(), Upward.class);
    }

    @Test
    void aLeaderThatReadsGetsAnyAmountInOrder() throws InterruptedException {
        for (int number = 0; number < 2 * MEGABYTES_MAX; number++) {
            outbox.add(MEGABYTE);
            outbox.add(new Upward.Connected(number));

            assertThat(List.of(take(), take())).containsExactly(MEGABYTE, new Upward.Connected(number));
        }
        assertThat(endedSessions).hasValue(0);
    }

    @Test
    void anOverflowClosesTheSessionAndTheNextSessionLosesNoMessage() throws InterruptedException {
        for (int number = 0; number < 3 * MEGABYTES_MAX; number++) {
            outbox.add(MEGABYTE);
        }
        assertThat(endedSessions).hasValue(1);

        outbox.beginSession(new Upward.Connected(1));
        outbox.add(new Upward.Heartbeat());

        assertThat(List.of(take(), take())).containsExactly(new Upward.Connected(1), new Upward.Heartbeat());
    }
}
