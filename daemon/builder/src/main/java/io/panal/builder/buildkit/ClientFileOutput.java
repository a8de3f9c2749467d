package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.buildkit.files.BytesMessage;
import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;

/// An output stream that sends an exported file to the build client in gRPC messages of at most 64 KiB.
final class ClientFileOutput extends BlockOutput {
    /// The maximum amount of file data in one gRPC message.
    static final int CHUNK_BYTES = 1 << 16;

    /// The gRPC stream on which the build client receives the exported file.
    private final BlockingStream<BytesMessage, BytesMessage> client;

    ClientFileOutput(BlockingStream<BytesMessage, BytesMessage> client) {
        this.client = client;
    }

    @Override
    public void write(byte[] bytes, int start, int length) throws IOException {
        try {
            for (int done = 0; done < length; done += CHUNK_BYTES) {
                client.write(BytesMessage.newBuilder()
                        .setData(ByteString.copyFrom(bytes, start + done, Math.min(length - done, CHUNK_BYTES)))
                        .build());
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("the client has left");
        }
    }
}
