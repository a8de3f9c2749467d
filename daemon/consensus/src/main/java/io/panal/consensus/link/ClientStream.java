package io.panal.consensus.link;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/// The node's end of a [ByteStream], on top of a blocking gRPC client call.
final class ClientStream implements ByteStream {
    /// The bidirectional gRPC call to the manager that transports this stream.
    private final BlockingClientCall<byte[], byte[]> call;
    /// Lets only one thread write to the gRPC call at a time.
    private final ReentrantLock sendLock = new ReentrantLock();
    /// Indicates that this side has half-closed or aborted the stream.
    private final AtomicBoolean ended = new AtomicBoolean();
    /// Indicates that the manager has finished sending.
    private volatile boolean peerEnded;

    ClientStream(BlockingClientCall<byte[], byte[]> call) {
        this.call = call;
    }

    @Override
    public Optional<byte[]> receive() throws IOException, InterruptedException {
        if (peerEnded) {
            return Optional.empty();
        }
        try {
            byte[] frame = call.read();
            peerEnded = frame == null || LinkProtocol.isEnd(frame);
            return peerEnded || frame == null ? Optional.empty() : Optional.of(LinkProtocol.frameContent(frame));
        } catch (StatusException e) {
            throw toIoException(e.getStatus());
        }
    }

    @Override
    public void send(byte[] message) throws IOException, InterruptedException {
        sendLock.lockInterruptibly();
        try {
            if (ended.get() || !call.write(message)) {
                throw new IOException("the stream has ended");
            }
        } catch (StatusException e) {
            throw toIoException(e.getStatus());
        } finally {
            sendLock.unlock();
        }
    }

    @Override
    public void end() {
        if (ended.compareAndSet(false, true)) {
            call.halfClose();
        }
    }

    @Override
    public void abort(String reason) {
        ended.set(true);
        call.cancel(reason, null);
    }

    @Override
    public void close() {
        if (peerEnded) {
            end();
        } else {
            abort("closed");
        }
    }

    static IOException toIoException(Status status) {
        Throwable cause = status.getCause();
        String reason = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        String detail = cause == null ? "" : ": " + cause.getMessage();
        return new IOException(reason + detail, status.asException());
    }
}
