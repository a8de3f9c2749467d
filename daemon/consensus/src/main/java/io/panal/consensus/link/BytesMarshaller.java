package io.panal.consensus.link;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Passes byte arrays through gRPC unchanged. Implements two interfaces, because the client uses ordinary gRPC and
/// the server uses the shaded copy of gRPC in Ratis.
final class BytesMarshaller
        implements MethodDescriptor.Marshaller<byte[]>,
                org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] content) {
        return new KnownLengthStream(content);
    }

    @Override
    public byte[] parse(InputStream in) {
        try {
            // Without a length, the JDK would begin with a buffer of 16 KiB, even for a heartbeat.
            boolean isKnown =
                    in instanceof KnownLength || in instanceof org.apache.ratis.thirdparty.io.grpc.KnownLength;
            return isKnown ? in.readNBytes(in.available()) : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// An input stream over a serialized message that lets gRPC determine the exact length. Works with both
    /// ordinary gRPC and the shaded gRPC inside Ratis.
    private static final class KnownLengthStream extends ByteArrayInputStream
            implements KnownLength, org.apache.ratis.thirdparty.io.grpc.KnownLength {
        KnownLengthStream(byte[] content) {
            super(content);
        }
    }
}
