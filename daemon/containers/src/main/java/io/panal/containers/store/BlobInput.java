package io.panal.containers.store;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.panal.containerd.content.ReadContentResponse;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.BlockInput;
import java.io.IOException;
import java.io.InputStream;

/// Streams a blob from containerd in chunks. Closing the stream early cancels the transfer.
final class BlobInput extends BlockInput {
    /// The gRPC stream on which containerd sends the blob.
    private final BlockingClientCall<?, ReadContentResponse> chunks;
    /// The unread bytes of containerd's latest response.
    private InputStream currentChunk = InputStream.nullInputStream();
    /// Records that the gRPC stream has finished or was cancelled.
    private boolean ended;

    BlobInput(BlockingClientCall<?, ReadContentResponse> chunks) {
        this.chunks = chunks;
    }

    @Override
    public int read(byte[] into, int start, int length) throws IOException {
        int count = currentChunk.read(into, start, length);
        while (count < 0 && !ended) {
            readNextChunk();
            count = currentChunk.read(into, start, length);
        }
        return count;
    }

    /// Blocks until containerd sends more of the blob, or ends the stream.
    private void readNextChunk() throws IOException {
        try {
            var response = chunks.read();
            ended = response == null;
            currentChunk = response == null
                    ? InputStream.nullInputStream()
                    : response.getData().newInput();
        } catch (StatusException refused) {
            throw new ContainersException(refused.getStatus().asRuntimeException());
        } catch (StatusRuntimeException refused) {
            throw new ContainersException(refused);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ContainersException(ContainersException.Reason.UNAVAILABLE, "interrupted");
        }
    }

    @Override
    public void close() {
        if (!ended) {
            ended = true;
            chunks.cancel("the reader has closed the blob", null);
        }
    }
}
