package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

/// Verifies that waking a closed [Epoll] is harmless.
class EpollTest {
    @Test
    void wakingAfterCloseDoesNothing() throws KernelException {
        var epoll = new Epoll();
        epoll.close();

        assertThatCode(epoll::wake).doesNotThrowAnyException();
    }
}
