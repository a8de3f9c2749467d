package io.panal.builder.buildkit;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;

/// Serves gRPC calls with blocking code. Each call runs on a separate virtual thread, which is interrupted when
/// the client disconnects.
final class BlockingCalls {
    private BlockingCalls() {}

    /// Handles a gRPC call that has a single response.
    interface UnaryHandler<T> {
        /// Computes the response of the call; may block.
        T handle() throws IOException, InterruptedException;
    }

    /// Handles a gRPC call that has any number of responses.
    interface StreamingHandler<T> {
        /// Sends the responses to `client`. The call completes when this method returns.
        void run(ClientStream<T> client) throws IOException, InterruptedException;
    }

    /// Serves a single-response gRPC call by running the blocking handler on a new virtual thread.
    static <T> void serveUnary(StreamObserver<T> client, UnaryHandler<T> handler) {
        serveStreaming(client, responses -> responses.send(handler.handle()));
    }

    /// Runs the handler on a new virtual thread, then completes the call or converts the handler's exception to a
    /// gRPC status.
    static <T> void serveStreaming(StreamObserver<T> client, StreamingHandler<T> handler) {
        ClientStream<T> responses = new ClientStream<>((ServerCallStreamObserver<T>) client);
        Thread thread = Thread.ofVirtual().name("buildkit-call").unstarted(() -> {
            try {
                handler.run(responses);
                client.onCompleted();
            } catch (IOException | InterruptedException | RuntimeException failed) {
                client.onError(Failures.toStatus(failed));
            } catch (StackOverflowError | OutOfMemoryError tooMuch) {
                // The error affects only this call, for example with an endlessly nested Dockerfile; the client
                // must still get a response.
                client.onError(Failures.toStatus(new IllegalStateException(tooMuch)));
            }
        });
        responses.client.setOnCancelHandler(thread::interrupt);
        responses.client.setOnReadyHandler(responses::wake);
        thread.start();
    }

    /// The response stream of a gRPC call, with backpressure: sending blocks until the client is ready for more.
    static final class ClientStream<T> {
        /// The gRPC stream that delivers responses to the client.
        private final ServerCallStreamObserver<T> client;

        private ClientStream(ServerCallStreamObserver<T> client) {
            this.client = client;
        }

        /// Sends a gRPC response, blocking until the client is ready for more or has cancelled the call.
        synchronized void send(T message) throws InterruptedException {
            while (!client.isReady() && !client.isCancelled()) {
                wait();
            }
            client.onNext(message);
        }

        /// Wakes a blocked [#send] when gRPC can accept more responses.
        private synchronized void wake() {
            notifyAll();
        }
    }
}
