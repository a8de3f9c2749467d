package io.panal.builder.buildkit;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/// A bidirectional streaming gRPC call from the engine to the build client, with blocking reads and writes.
///
/// @param <Q> the type of the messages that the engine sends
/// @param <A> the type of the messages that the client sends
final class BlockingStream<Q, A> implements Closeable {
    /// The number of incoming gRPC messages to request in advance. One request per message would double the
    /// transfer time.
    private static final int PREFETCH_MESSAGES = 128;

    /// The underlying asynchronous gRPC call to the build client.
    private final ClientCall<Q, A> call;
    /// The messages from the build client that have not been read yet.
    private final ArrayDeque<A> arrived = new ArrayDeque<>();
    /// Counts consumed messages for gRPC flow control: the number read since this stream last requested more
    /// messages.
    private int readSinceRequest;

    /// The final status of the gRPC call; empty while the call is open.
    private Optional<Status> closeStatus = Optional.empty();

    BlockingStream(Channel channel, MethodDescriptor<Q, A> method) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new CallListener(), new Metadata());
        call.request(PREFETCH_MESSAGES);
    }

    /// Waits for the client's next message; returns empty at the end of the stream.
    ///
    /// @throws IOException if the call failed, with the client's error message
    Optional<A> read() throws IOException, InterruptedException {
        A next;
        synchronized (this) {
            while (arrived.isEmpty() && closeStatus.isEmpty()) {
                wait();
            }
            next = arrived.poll();
            if (next == null) {
                throwIfFailed();
                return Optional.empty();
            }
        }
        if (++readSinceRequest == PREFETCH_MESSAGES / 2) {
            call.request(readSinceRequest);
            readSinceRequest = 0;
        }
        return Optional.of(next);
    }

    /// Sends a message, blocking until the client is ready. After the call has ended, the message is dropped, and
    /// [#read] reports the reason.
    void write(Q message) throws InterruptedException {
        synchronized (this) {
            while (!call.isReady() && closeStatus.isEmpty()) {
                wait();
            }
            if (closeStatus.isPresent()) {
                return;
            }
        }
        call.sendMessage(message);
    }

    private void throwIfFailed() throws IOException {
        Status status = closeStatus.orElse(Status.OK);
        if (!status.isOk()) {
            throw new IOException(status.getDescription() == null ? status.toString() : status.getDescription());
        }
    }

    /// Half-closes the call: the engine sends no more messages, but can still read.
    void finish() {
        call.halfClose();
    }

    /// Cancels the call if it has not ended.
    @Override
    public void close() {
        call.cancel("done", null);
    }

    /// Queues incoming messages, records the final status, and wakes blocked readers and writers.
    private final class CallListener extends ClientCall.Listener<A> {
        @Override
        public void onMessage(A message) {
            synchronized (BlockingStream.this) {
                arrived.add(message);
                BlockingStream.this.notifyAll();
            }
        }

        @Override
        public void onReady() {
            synchronized (BlockingStream.this) {
                BlockingStream.this.notifyAll();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (BlockingStream.this) {
                closeStatus = Optional.of(status);
                BlockingStream.this.notifyAll();
            }
        }
    }
}
