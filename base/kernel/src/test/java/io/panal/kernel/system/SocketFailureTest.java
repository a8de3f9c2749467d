package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/// Verifies how [SocketFailure] classifies the JDK's socket exceptions.
class SocketFailureTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void theJdksExceptionsAreClassifiedByCause() throws IOException {
        int port;
        try (var taken = new ServerSocket(0, 1, LOOPBACK)) {
            port = taken.getLocalPort();
            assertThat(SocketFailure.of(catchThrowable(() -> new ServerSocket(port, 1, LOOPBACK).close())))
                    .isEqualTo(SocketFailure.ADDRESS_IN_USE);
        }
        assertThat(SocketFailure.of(
                        new IOException("wrapped", catchThrowable(() -> new Socket(LOOPBACK, port).close()))))
                .isEqualTo(SocketFailure.REFUSED);
        assertThat(SocketFailure.of(
                        catchThrowable(() -> new ServerSocket(0, 1, InetAddress.ofLiteral("203.0.113.77")).close())))
                .isEqualTo(SocketFailure.NO_SUCH_ADDRESS);
    }

    @Test
    void theMessageOfAWrappingExceptionIsIgnored() {
        var failure = new IOException("the peer said: connection refused", new IOException("Broken pipe"));

        assertThat(SocketFailure.of(failure)).isEqualTo(SocketFailure.OTHER);
    }
}
