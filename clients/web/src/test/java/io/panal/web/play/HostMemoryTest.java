package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Tests the reservation of host memory for the playground's machines.
class HostMemoryTest {
    private static final int A_PETABYTE = 1 << 22;

    @Test
    void theSameMemoryCannotBeReservedTwice() throws IOException {
        int most = 0;
        while (HostMemory.hasRoomFor(most + 1)) {
            most++;
        }
        int some = most * 2 / 3 + 1;

        HostMemory.reserve(some);
        try {
            assertThatThrownBy(() -> HostMemory.reserve(some))
                    .isInstanceOf(HttpRefusal.class)
                    .hasMessageContaining("full");
        } finally {
            HostMemory.release(some);
        }
        assertThat(HostMemory.hasRoomFor(some)).isTrue();
        assertThat(HostMemory.hasRoomFor(A_PETABYTE)).isFalse();
    }
}
