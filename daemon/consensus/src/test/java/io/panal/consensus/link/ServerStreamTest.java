package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.junit.jupiter.api.Test;

/// Verifies that closing a [ServerStream] unblocks a waiting reader.
class ServerStreamTest {
    /// A fake gRPC call whose connection has broken unnoticed: the call accepts every message and never invokes a
    /// callback.
    private static final class SilentCall extends ServerCallStreamObserver<byte[]> {
        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnCloseHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String name) {}

        @Override
        public void setMessageCompression(boolean isOn) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void onNext(byte[] message) {}

        @Override
        public void onError(Throwable problem) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void closingUnblocksAReaderAlthoughThePeerIsSilent() throws Exception {
        var stream = new ServerStream(new SilentCall());
        stream.end();
        var reading = new FutureTask<>(stream::receive);
        Thread reader = Thread.startVirtualThread(reading);
        while (reader.isAlive() && reader.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }

        stream.close();

        assertThat(reading.get(30, TimeUnit.SECONDS)).isEmpty();
    }
}
