package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.buildkit.files.BytesMessage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/// Sends a file's bytes to the client in pieces.
final class SentBytes extends OutputStream {
    static final int PIECE_BYTES = 1 << 16;

    private final BlockingStream<BytesMessage, BytesMessage> client;

    SentBytes(BlockingStream<BytesMessage, BytesMessage> client) {
        this.client = client;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int start, int length) throws IOException {
        try {
            for (int done = 0; done < length; done += PIECE_BYTES) {
                client.write(BytesMessage.newBuilder()
                        .setData(ByteString.copyFrom(bytes, start + done, Math.min(length - done, PIECE_BYTES)))
                        .build());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the client has left");
        }
    }
}
