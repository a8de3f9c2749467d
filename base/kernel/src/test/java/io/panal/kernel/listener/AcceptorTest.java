package io.panal.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that a full listener evicts connections of the source that uses most of the [Budget].
@Timeout(30)
class AcceptorTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void theHeaviestSourceLosesItsLargestShareAndThenItsIdlest() {
        var budget = new Budget(10);
        List<String> lost = new ArrayList<>();
        budget.take("modest", 3, () -> lost.add("modest"));
        Budget.Share active = budget.take("greedy", 2, () -> lost.add("active"));
        budget.take("greedy", 2, () -> lost.add("idle"));
        Budget.Share growing = budget.take("greedy", 1, () -> lost.add("growing"));
        active.touch();

        growing.resize(4);
        budget.take("third", 3, () -> lost.add("third"));
        budget.take("fourth", 1, () -> lost.add("fourth"));

        assertThat(lost).containsExactly("growing", "idle");
    }

    /// Verifies that eviction also closes a half-closed relay. The first client has shut down the output, so the
    /// relay only waits for the server.
    @Test
    void aFullListenerClosesARelayOfTheBusiestAddress() throws IOException {
        try (var server = new ServerSocket(0, 50, LOOPBACK);
                var acceptor = Acceptor.start(
                        Acceptor.bind(new InetSocketAddress(LOOPBACK, 0)),
                        new Budget(3),
                        (client, share) ->
                                Acceptor.relay(client.socket(), new Socket(LOOPBACK, server.getLocalPort()), share));
                var other = new Socket(LOOPBACK, acceptor.port(), InetAddress.ofLiteral("127.0.0.2"), 0);
                var behindOther = server.accept();
                var first = new Socket(LOOPBACK, acceptor.port());
                var behindFirst = server.accept()) {
            first.shutdownOutput();
            assertThat(behindFirst.getInputStream().read()).isNegative();

            try (var _ = new Socket(LOOPBACK, acceptor.port());
                    var _ = new Socket(LOOPBACK, acceptor.port())) {
                assertThat(first.getInputStream().read()).isNegative();
            }

            behindOther.getOutputStream().write(7);
            assertThat(other.getInputStream().read()).isEqualTo(7);
        }
    }
}
