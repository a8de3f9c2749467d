package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.panal.buildkit.control.BytesMessage;
import io.panal.http.Duplex;
import io.panal.kernel.system.BlockInput;
import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Tunnels a byte stream through a gRPC call. Clients that use gRPC from the first byte open a session this way.
final class Tunnel implements StreamObserver<BytesMessage> {
    /// The gRPC call that carries the tunnelled bytes, from which incoming messages are requested.
    private final ServerCallStreamObserver<BytesMessage> client;
    /// The unread chunks from the client. An empty element marks the end of the stream.
    private final BlockingQueue<Optional<ByteString>> arrived = new LinkedBlockingQueue<>();

    private Tunnel(ServerCallStreamObserver<BytesMessage> client) {
        this.client = client;
    }

    /// Handles the connection that is tunnelled through a gRPC call.
    interface ConnectionHandler {
        /// Serves the connection, blocking until the connection ends.
        void handle(Duplex connection) throws IOException;
    }

    /// Runs the handler on a new thread with the tunnelled connection.
    ///
    /// @return the observer that receives the client's messages
    static StreamObserver<BytesMessage> open(StreamObserver<BytesMessage> responses, ConnectionHandler handler) {
        Tunnel tunnel = new Tunnel((ServerCallStreamObserver<BytesMessage>) responses);
        // Requests one message at a time, so that unread data stays at the client.
        tunnel.client.disableAutoRequest();
        BlockingCalls.serveStreaming(responses, outlet -> {
            tunnel.client.request(1);
            handler.handle(new Duplex(tunnel.new Input(), new Output(outlet)));
        });
        return tunnel;
    }

    @Override
    public void onNext(BytesMessage message) {
        arrived.add(Optional.of(message.getData()));
    }

    @Override
    public void onError(Throwable reason) {
        arrived.add(Optional.empty());
    }

    @Override
    public void onCompleted() {
        arrived.add(Optional.empty());
    }

    /// Reads the client's gRPC messages as a byte stream, requesting one message at a time.
    private final class Input extends BlockInput {
        /// The unread rest of the latest gRPC message.
        private ByteString current = ByteString.EMPTY;
        /// Records whether the client's gRPC stream has completed or failed.
        private boolean ended;

        @Override
        public int read(byte[] target, int start, int length) throws IOException {
            while (current.isEmpty() && !ended) {
                advance();
            }
            if (current.isEmpty()) {
                return -1;
            }
            int count = Math.min(length, current.size());
            current.substring(0, count).copyTo(target, start);
            current = current.substring(count);
            return count;
        }

        /// Waits for the client's next gRPC message, and requests the following message.
        private void advance() throws IOException {
            try {
                Optional<ByteString> next = arrived.take();
                ended = next.isEmpty();
                current = next.orElse(ByteString.EMPTY);
                client.request(1);
            } catch (InterruptedException _) {
                throw Interrupts.failure("the client has left");
            }
        }
    }

    /// Sends each write to the client as one gRPC message.
    private static final class Output extends BlockOutput {
        /// The gRPC response stream that carries the written bytes to the build client.
        private final BlockingCalls.ClientStream<BytesMessage> client;

        Output(BlockingCalls.ClientStream<BytesMessage> client) {
            this.client = client;
        }

        @Override
        public void write(byte[] source, int start, int length) throws IOException {
            try {
                client.send(BytesMessage.newBuilder()
                        .setData(ByteString.copyFrom(source, start, length))
                        .build());
            } catch (InterruptedException _) {
                throw Interrupts.failure("the client has left");
            }
        }
    }
}
