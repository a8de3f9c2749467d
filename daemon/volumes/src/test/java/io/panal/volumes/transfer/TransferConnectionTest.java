package io.panal.volumes.transfer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that a volume transfer connection aborts blocked work when the peer disconnects.
class TransferConnectionTest {
    @Test
    @Timeout(60)
    void blockedWorkIsAbortedWhenThePeerDisconnectsEvenWithUnreadFrames() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
            try (Socket peer = server.accept()) {
                var out = new DataOutputStream(peer.getOutputStream());
                for (int frame = 0; frame < 100; frame++) {
                    out.writeByte(0);
                    TransferConnection.writeBytes(out, new byte[1]);
                }
            }
            TransferConnection wire = TransferConnection.over(socket, Duration.ofSeconds(2));

            assertThatThrownBy(() -> wire.run(new CountDownLatch(1)::await)).hasMessageContaining("the other node");
        }
    }
}
