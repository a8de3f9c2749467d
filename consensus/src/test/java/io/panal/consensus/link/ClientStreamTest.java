package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ClientStreamTest {
    @Test
    void aReaderThatComesAfterTheEndOfTheEventLoopsLearnsOfTheBreakEachTime() {
        try (ClientStream stream = LinkClient.stream(new EndedChannel(), LinkProtocol.STREAM)) {
            for (int read = 0; read < 3; read++) {
                assertThatThrownBy(stream::receive).isInstanceOf(IOException.class);
            }
        }
    }

    /// Its call has delivered one message and failed. As in gRPC 1.83.1, whatever needs an event loop is then
    /// rejected.
    private static final class EndedChannel extends Channel {
        @Override
        public String authority() {
            return "ended";
        }

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                private Listener<A> listener;
                private boolean isOver;

                @Override
                public void start(Listener<A> started, Metadata headers) {
                    listener = started;
                }

                @Override
                @SuppressWarnings("unchecked")
                public void request(int count) {
                    if (isOver) {
                        halfClose();
                    }
                    isOver = true;
                    listener.onMessage((A) LinkProtocol.data(new byte[1]));
                    listener.onClose(Status.UNAVAILABLE, new Metadata());
                }

                @Override
                public void cancel(String message, Throwable cause) {
                    halfClose();
                }

                @Override
                public void halfClose() {
                    throw new RejectedExecutionException("event executor terminated");
                }

                @Override
                public void sendMessage(Q message) {
                    halfClose();
                }
            };
        }
    }
}
