package io.panal.builder.buildkit;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;

/// Answers gRPC calls with blocking code: each runs on its own thread, which is interrupted when the client
/// disconnects.
final class BlockingCalls {
    private BlockingCalls() {}

    /// Creates the answer.
    interface UnaryHandler<T> {
        T handle() throws IOException, InterruptedException;
    }

    /// Sends any number of answers.
    interface StreamingHandler<T> {
        void run(ClientStream<T> client) throws IOException, InterruptedException;
    }

    static <T> void serveUnary(StreamObserver<T> client, UnaryHandler<T> handler) {
        serveStreaming(client, responses -> responses.send(handler.handle()));
    }

    static <T> void serveStreaming(StreamObserver<T> client, StreamingHandler<T> handler) {
        ClientStream<T> responses = new ClientStream<>((ServerCallStreamObserver<T>) client);
        Thread thread = Thread.ofVirtual().name("buildkit-call").unstarted(() -> {
            try {
                handler.run(responses);
                client.onCompleted();
            } catch (IOException | InterruptedException | RuntimeException failed) {
                client.onError(Failures.toStatus(failed));
            } catch (StackOverflowError | OutOfMemoryError tooMuch) {
                // Only this call has failed, for example because a Dockerfile is nested without end; its client
                // must get an answer.
                client.onError(Failures.toStatus(new IllegalStateException(tooMuch)));
            }
        });
        responses.client.setOnCancelHandler(thread::interrupt);
        responses.client.setOnReadyHandler(responses::wake);
        thread.start();
    }

    /// Sends as fast as the client reads.
    static final class ClientStream<T> {
        private final ServerCallStreamObserver<T> client;

        private ClientStream(ServerCallStreamObserver<T> client) {
            this.client = client;
        }

        synchronized void send(T message) throws InterruptedException {
            while (!client.isReady() && !client.isCancelled()) {
                wait();
            }
            client.onNext(message);
        }

        private synchronized void wake() {
            notifyAll();
        }
    }
}
