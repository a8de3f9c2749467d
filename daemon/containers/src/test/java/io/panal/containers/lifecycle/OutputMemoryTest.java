package io.panal.containers.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.logs.LogStream;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import org.junit.jupiter.api.Test;

/// Verifies how an exec's [OutputBuffer] behaves when the daemon's [MemoryAccount] is exhausted.
class OutputMemoryTest {
    @Test
    void aFullAccountTruncatesOnlyAUsersOutputAndAddsAWarning() throws Exception {
        assertThat(drainWithFullAccount(MemoryOwner.ofUser("ann")))
                .hasSizeLessThan(1 << 20)
                .contains("may be missing");
        assertThat(drainWithFullAccount(MemoryOwner.ofVolume("shop_db"))).hasSize(4 << 20);
    }

    private static String drainWithFullAccount(MemoryOwner owner) throws Exception {
        try (var all = MemoryAccount.OF_DAEMON.open(owner, "a list")) {
            all.resize(MemoryAccount.OF_DAEMON.capacityBytes());
            OutputBuffer buffer = owner.call(() -> new OutputBuffer(() -> {}));
            byte[] piece = new byte[64 << 10];
            assertThat(buffer.offer(LogStream.STDOUT, piece, piece.length)).isFalse();
            buffer.drain();
            for (boolean hasRoom = true; hasRoom; ) {
                hasRoom = buffer.offer(LogStream.STDOUT, piece, piece.length);
            }
            buffer.end();
            var output = new StringBuilder();
            buffer.forward((_, bytes) -> output.append(new String(bytes, UTF_8)));
            return output.toString();
        }
    }
}
