package io.panal.containers.store;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.panal.containerd.content.ContentGrpc.ContentBlockingV2Stub;
import io.panal.containerd.content.WriteAction;
import io.panal.containerd.content.WriteContentRequest;
import io.panal.containerd.content.WriteContentResponse;
import io.panal.containers.plan.ContainersException;
import org.jspecify.annotations.Nullable;

/// Uploads a blob to containerd's content store, resuming an earlier attempt if possible.
///
/// Not thread-safe. If the writer is closed before [#commit], the written bytes remain for the next attempt.
public final class ContentWriter implements AutoCloseable {
    /// The first retry delay while another writer has locked the blob.
    private static final long BACKOFF_MILLIS_MIN = 5;
    /// The longest retry delay while another writer has locked the blob.
    private static final long BACKOFF_MILLIS_MAX = 200;
    /// Limits the blob data in one gRPC message.
    private static final int CHUNK_BYTES = 1 << 20;

    /// The client of containerd's Content service, which opens the upload stream.
    private final ContentBlockingV2Stub stub;
    /// The upload's ID in containerd, derived from the digest so that a later attempt can resume.
    private final String reference;
    /// The blob's expected digest, which containerd verifies at the commit.
    private final String digest;
    /// The expected size of the whole blob.
    private final long sizeBytes;
    /// The current gRPC upload stream, reopened at each attempt to lock the blob.
    private BlockingClientCall<WriteContentRequest, WriteContentResponse> call;
    /// The number of bytes that containerd has acknowledged.
    private long offset;
    /// Records that the whole blob is in containerd's content store.
    private boolean finished;

    private ContentWriter(ContentBlockingV2Stub stub, String reference, String digest, long sizeBytes)
            throws ContainersException {
        this.stub = stub;
        this.call = stub.write();
        this.reference = reference;
        this.digest = digest;
        this.sizeBytes = sizeBytes;
        awaitWriteLock();
    }

    /// Retries with backoff until no other writer holds the blob, and reads the offset to resume from. The blob is
    /// usually complete after such a wait.
    private void awaitWriteLock() throws ContainersException {
        for (long pause = BACKOFF_MILLIS_MIN; isLocked(); pause = Math.min(2 * pause, BACKOFF_MILLIS_MAX)) {
            try {
                Thread.sleep(pause);
            } catch (InterruptedException _) {
                throw interruptFailure();
            }
            call = stub.write();
        }
    }

    /// Queries the upload's status, and updates the offset and the finished flag.
    ///
    /// @return whether another writer holds the blob
    private boolean isLocked() throws ContainersException {
        try {
            send(WriteAction.STAT, ByteString.EMPTY);
            offset = receive().getOffset();
        } catch (ContainersException refused) {
            // containerd reports the second error if the other writer commits at this moment.
            boolean locked = (refused.reason() == ContainersException.Reason.UNAVAILABLE
                            && refused.text().contains(" locked for "))
                    || (refused.reason() == ContainersException.Reason.MISSING
                            && refused.text().contains(reference));
            if (!locked && refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
            finished = !locked;
            offset = sizeBytes;
            return locked;
        }
        return false;
    }

    /// Opens an upload of a blob, waiting for any other writer of the same digest.
    ///
    /// @param digest the expected digest: `sha256:` and 64 hexadecimal digits
    /// @param sizeBytes the size of the whole blob
    static ContentWriter open(ContentBlockingV2Stub stub, String digest, long sizeBytes) throws ContainersException {
        return new ContentWriter(stub, "panal-" + digest, digest, sizeBytes);
    }

    /// Returns the position of the next byte to write: above 0 for a resumed upload, and the blob's size if the
    /// blob already exists.
    public long offset() {
        return offset;
    }

    /// Returns whether the whole blob is in the content store.
    public boolean isFinished() {
        return finished;
    }

    /// Appends bytes, and blocks until containerd acknowledges the write, so that a slow disk applies backpressure
    /// to the sender.
    public void write(byte[] bytes, int start, int length) throws ContainersException {
        int sent = 0;
        while (sent < length) {
            int piece = Math.min(CHUNK_BYTES, length - sent);
            send(WriteAction.WRITE, ByteString.copyFrom(bytes, start + sent, piece));
            offset = receive().getOffset();
            sent += piece;
        }
    }

    /// Finishes the upload, which makes the blob available. Idempotent.
    ///
    /// @throws ContainersException INVALID if the digest or size does not match
    public void commit() throws ContainersException {
        if (finished) {
            return;
        }
        send(WriteAction.COMMIT, ByteString.EMPTY);
        try {
            var _ = receive();
            call.halfClose();
            // Reading until the end of the call frees its buffers.
            while (readResponse() != null) {}
        } catch (ContainersException refused) {
            // containerd reports CONFLICT if the blob already exists, and "unexpected commit" if digest or size
            // are wrong.
            if (refused.text().contains("unexpected commit")) {
                throw ContainersException.invalid(refused.text());
            }
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
        }
        finished = true;
    }

    /// Sends a status, write or commit request to containerd, at the upload's current offset.
    private void send(WriteAction action, ByteString data) throws ContainersException {
        var request = WriteContentRequest.newBuilder()
                .setAction(action)
                .setRef(reference)
                .setTotal(sizeBytes)
                .setExpected(digest)
                .setOffset(offset)
                .setData(data)
                .build();
        try {
            var _ = call.write(request);
        } catch (StatusException refused) {
            throw new ContainersException(refused.getStatus().asRuntimeException());
        } catch (InterruptedException _) {
            throw interruptFailure();
        }
    }

    /// Waits for containerd's next response; fails if the upload stream has ended.
    private WriteContentResponse receive() throws ContainersException {
        var response = readResponse();
        if (response == null) {
            throw new ContainersException(
                    ContainersException.Reason.UNAVAILABLE, "containerd ended the upload of " + digest);
        }
        return response;
    }

    /// Reads containerd's next response; returns null at the end of the stream.
    private @Nullable WriteContentResponse readResponse() throws ContainersException {
        try {
            return call.read();
        } catch (StatusException refused) {
            throw new ContainersException(refused.getStatus().asRuntimeException());
        } catch (StatusRuntimeException refused) {
            throw new ContainersException(refused);
        } catch (InterruptedException _) {
            throw interruptFailure();
        }
    }

    /// Restores the thread's interrupt flag, and returns the exception to throw.
    private static ContainersException interruptFailure() {
        Thread.currentThread().interrupt();
        return new ContainersException(ContainersException.Reason.UNAVAILABLE, "interrupted");
    }

    @Override
    public void close() {
        if (!finished) {
            call.cancel("the upload is interrupted", null);
        }
    }
}
