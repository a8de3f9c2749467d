package io.panal.consensus.link;

import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// The manager's end of a [ByteStream]. Offers blocking methods on top of gRPC's callbacks, and requests one
/// message at a time.
final class ServerStream implements ByteStream, StreamObserver<byte[]> {
    // A peer that does not read is disconnected before its messages fill the manager's memory.
    /// Limits the unsent messages that gRPC may buffer for one session.
    private static final int WAITING_MESSAGES_MAX = 2000;
    /// Limits the unsent bytes of all sessions of one node together, because gRPC buffers unread messages even
    /// after a session has ended.
    private static final long WAITING_BYTES_MAX = 32L << 20;

    /// The largest unread message that is kept after the stream breaks. Larger messages are dropped, because
    /// [MessageMemory] no longer limits the memory of a broken call.
    private static final int RETAINED_MESSAGE_BYTES_MAX = 64 << 10;

    /// The gRPC call's outgoing side, towards the node.
    private final ServerCallStreamObserver<byte[]> out;
    /// Guards the stream's state, and all writes to gRPC.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes blocked readers and writers when a message arrives, gRPC can send again, or the stream ends.
    private final Condition changed = lock.newCondition();
    /// The node's messages that [#receive] has not returned yet.
    private final ArrayDeque<byte[]> received = new ArrayDeque<>();
    /// Indicates that the node has finished sending, or that this side has closed the stream.
    private boolean peerEnded;
    /// Indicates that this manager has finished sending.
    private boolean selfEnded;
    /// Indicates that the gRPC call's final status was sent.
    private boolean completed;
    /// The reason why the stream broke; null while intact.
    private @Nullable String failureReason;
    /// The number of outgoing messages queued since gRPC was last ready to send.
    private int waitingMessages;
    /// The bytes of the outgoing messages queued since gRPC was last ready to send.
    private long waitingBytes;
    /// The unsent bytes of all sessions of the same node, as a shared counter.
    private AtomicLong nodesWaitingBytes = new AtomicLong();
    /// Opens when gRPC has closed or cancelled the call.
    private final CountDownLatch finished = new CountDownLatch(1);
    /// The callback for when this side aborts the stream, or closes before the node has finished sending.
    private volatile Runnable onAbandoned = () -> {};

    ServerStream(ServerCallStreamObserver<byte[]> out) {
        this.out = out;
        out.disableAutoRequest();
        out.setOnReadyHandler(this::onReady);
        out.setOnCloseHandler(finished::countDown);
        out.setOnCancelHandler(() -> {
            markBroken("the connection ended");
            finished.countDown();
        });
    }

    /// Makes [#offer] count unsent bytes in a counter shared with other streams, under one limit. Call this before
    /// the first offer.
    void shareWaitingBytes(AtomicLong bytes) {
        nodesWaitingBytes = bytes;
    }

    /// Blocks until gRPC has sent or dropped all messages of this ended stream.
    void awaitFinish() throws InterruptedException {
        try {
            finished.await();
        } finally {
            resetWaitingCounts();
        }
    }

    /// Zeroes this stream's counts of unsent messages and bytes, and subtracts the bytes from the node's total.
    private void resetWaitingCounts() {
        try (var _ = HeldLock.lock(lock)) {
            nodesWaitingBytes.addAndGet(-waitingBytes);
            waitingMessages = 0;
            waitingBytes = 0;
        }
    }

    /// Blocks until a message has arrived or the stream has ended, so that [#receive] returns at once.
    void awaitMessage() throws InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (received.isEmpty() && !peerEnded && failureReason == null) {
                changed.await();
            }
        }
    }

    /// Requests the first message from gRPC; callbacks may run from now on.
    void begin() {
        out.request(1);
    }

    /// Sets the callback that runs when this side aborts the stream, or closes the stream before the peer has
    /// half-closed.
    void whenAbandoned(Runnable action) {
        onAbandoned = action;
    }

    @Override
    public Optional<byte[]> receive() throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            awaitMessage();
            byte[] message = received.poll();
            if (message != null) {
                if (failureReason == null && !peerEnded) {
                    out.request(1);
                }
                return Optional.of(message);
            }
            if (failureReason != null) {
                throw new IOException(failureReason);
            }
            return Optional.empty();
        }
    }

    @Override
    public void send(byte[] message) throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (failureReason == null && !selfEnded && !out.isReady()) {
                changed.await();
            }
            checkWritable();
            out.onNext(LinkProtocol.dataFrame(message));
        }
    }

    /// Sends a message without blocking. Returns false if the stream has ended, or is aborted now because too much
    /// data is unsent.
    boolean offer(byte[] message) {
        try (var _ = HeldLock.lock(lock)) {
            if (failureReason != null || selfEnded) {
                return false;
            }
            if (out.isReady()) {
                resetWaitingCounts();
            }
            if (++waitingMessages > WAITING_MESSAGES_MAX || nodesWaitingBytes.get() > WAITING_BYTES_MAX) {
                fail(Status.RESOURCE_EXHAUSTED.withDescription("the node does not read"));
                return false;
            }
            waitingBytes += message.length;
            nodesWaitingBytes.addAndGet(message.length);
            out.onNext(LinkProtocol.dataFrame(message));
            return true;
        }
    }

    // A gRPC server that completes its side ends the whole call, so the end of our side is a message.
    @Override
    public void end() {
        try (var _ = HeldLock.lock(lock)) {
            if (failureReason == null && !selfEnded) {
                selfEnded = true;
                out.onNext(LinkProtocol.END_FRAME);
                completeIfBothEnded();
                changed.signalAll();
            }
        }
    }

    @Override
    public void abort(String reason) {
        fail(Status.ABORTED.withDescription(reason));
        onAbandoned.run();
    }

    @Override
    public void close() {
        boolean isEarly;
        try (var _ = HeldLock.lock(lock)) {
            isEarly = !peerEnded && failureReason == null;
            if (isEarly && !selfEnded) {
                fail(Status.ABORTED.withDescription("closed"));
            }
            end();
            peerEnded = true;
            completeIfBothEnded();
            changed.signalAll();
        }
        if (isEarly) {
            onAbandoned.run();
        }
    }

    @Override
    public void onNext(byte[] message) {
        try (var _ = HeldLock.lock(lock)) {
            received.add(message);
            changed.signalAll();
        }
    }

    @Override
    public void onError(Throwable problem) {
        markBroken(String.valueOf(Status.fromThrowable(problem).getDescription()));
    }

    @Override
    public void onCompleted() {
        try (var _ = HeldLock.lock(lock)) {
            peerEnded = true;
            completeIfBothEnded();
            changed.signalAll();
        }
    }

    /// Ends the gRPC call successfully once both sides have finished sending.
    private void completeIfBothEnded() {
        if (selfEnded && peerEnded && !completed && failureReason == null) {
            completed = true;
            out.onCompleted();
        }
    }

    /// Wakes blocked senders when gRPC can accept more data.
    private void onReady() {
        try (var _ = HeldLock.lock(lock)) {
            changed.signalAll();
        }
    }

    /// Records the stream's first failure, drops large unread messages, and wakes blocked threads.
    private void markBroken(String reason) {
        try (var _ = HeldLock.lock(lock)) {
            if (failureReason == null) {
                failureReason = reason;
            }
            received.removeIf(message -> message.length > RETAINED_MESSAGE_BYTES_MAX);
            changed.signalAll();
        }
    }

    /// Ends the gRPC call with an error status, and marks the stream as broken.
    private void fail(Status status) {
        try (var _ = HeldLock.lock(lock)) {
            if (failureReason == null && !completed) {
                completed = true;
                out.onError(new StatusRuntimeException(status));
            }
            markBroken(String.valueOf(status.getDescription()));
        }
    }

    /// Throws if the stream is broken or this side has finished sending.
    private void checkWritable() throws IOException {
        if (failureReason != null) {
            throw new IOException(failureReason);
        }
        if (selfEnded) {
            throw new IOException("this side has ended the stream");
        }
    }
}
