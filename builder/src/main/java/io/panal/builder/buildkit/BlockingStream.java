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

/// A gRPC call in which both sides send any number of messages, with blocking methods.
///
/// @param <Q> type of the messages that we send
/// @param <A> type of the messages that the client sends
final class BlockingStream<Q, A> implements Closeable {
    /// Number of messages requested in advance: requesting them one by one would take as long as transferring
    /// them.
    private static final int PREFETCH_MESSAGES = 128;

    private final ClientCall<Q, A> call;
    private final ArrayDeque<A> arrived = new ArrayDeque<>();
    /// Messages that were read since the last request.
    private int readSinceRequest;

    private Optional<Status> closeStatus = Optional.empty();

    BlockingStream(Channel channel, MethodDescriptor<Q, A> method) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new CallListener(), new Metadata());
        call.request(PREFETCH_MESSAGES);
    }

    /// Returns the client's next message; empty after its last one.
    ///
    /// @throws IOException if the call failed, with the client's message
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

    /// Waits while the client is slow. After the call has ended nothing is sent; [#read] then reports why it
    /// ended.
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

    /// Ends our side of the call.
    void finish() {
        call.halfClose();
    }

    /// Cancels the call if it has not ended.
    @Override
    public void close() {
        call.cancel("done", null);
    }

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
