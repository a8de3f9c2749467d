package io.panal.manager.runtime;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.PinnedTrust;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends raw gRPC calls to a manager's port, as an attacker's custom client would.
final class RawCalls implements AutoCloseable {
    private final ManagedChannel channel;

    /// The status and body of the response to a gRPC call.
    ///
    /// @param content the response body; empty if the call was rejected
    record CallResponse(Status.Code code, String reason, byte[] content) {}

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] content) {
            return new ByteArrayInputStream(content);
        }

        @Override
        public byte[] parse(InputStream in) {
            try {
                return in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Creates a TLS channel to the manager, without verifying the manager's certificate.
    ///
    /// @param identity the client certificate; empty to send no certificate
    RawCalls(String address, Optional<Identity> identity) throws IOException {
        SslContextBuilder context = GrpcSslContexts.forClient().trustManager(PinnedTrust.trustAnyServer());
        identity.ifPresent(clientIdentity -> context.keyManager(clientIdentity.keyManager()));
        channel = NettyChannelBuilder.forTarget("dns:///" + address)
                .sslContext(GrpcSslContexts.configure(context, SslProvider.JDK)
                        .protocols("TLSv1.3")
                        .build())
                .overrideAuthority("swarm-manager")
                .proxyDetector(_ -> null)
                .disableRetry()
                .build();
    }

    /// A gRPC call that has been started but is not yet complete.
    final class OpenCall {
        private final CompletableFuture<CallResponse> response = new CompletableFuture<>();
        private final ClientCall<byte[], byte[]> call;

        OpenCall(String service, String name) {
            this(service, name, CallOptions.DEFAULT);
        }

        private OpenCall(String service, String name, CallOptions options) {
            call = channel.newCall(
                    MethodDescriptor.<byte[], byte[]>newBuilder()
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                            .setRequestMarshaller(new BytesMarshaller())
                            .setResponseMarshaller(new BytesMarshaller())
                            .build(),
                    options.withDeadlineAfter(20, TimeUnit.SECONDS));
            call.start(
                    new ClientCall.Listener<>() {
                        private byte[] content = new byte[0];

                        @Override
                        public void onMessage(byte[] message) {
                            content = message;
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            response.complete(new CallResponse(
                                    status.getCode(), String.valueOf(status.getDescription()), content));
                        }
                    },
                    new Metadata());
            call.request(2);
        }

        /// Sends a request without half-closing the call, so that the server waits for more data.
        void sendWithoutClosing(byte[] request) {
            call.sendMessage(request);
        }

        Optional<CallResponse> response() {
            return Optional.ofNullable(response.getNow(null));
        }

        CallResponse send(byte[] request) throws Exception {
            call.sendMessage(request);
            call.halfClose();
            return response.get(30, TimeUnit.SECONDS);
        }
    }

    CallResponse call(String name, byte[] request) throws Exception {
        return new OpenCall("panal.Link", name).send(request);
    }

    CallResponse callCompressed(String name, byte[] request) throws Exception {
        return new OpenCall("panal.Link", name, CallOptions.DEFAULT.withCompression("gzip")).send(request);
    }

    /// Serializes a request in the wire format of the link protocol.
    interface RequestWriter {
        void writeTo(DataOutputStream out) throws IOException;
    }

    static byte[] serialize(RequestWriter writing) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            writing.writeTo(out);
        }
        return bytes.toByteArray();
    }

    static void writeString(DataOutputStream out, String text) throws IOException {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(encoded.length);
        out.write(encoded);
    }

    static byte[] announcement(long generation, byte[] proof) throws IOException {
        return serialize(out -> {
            writeString(out, "127.0.0.1:1");
            out.writeLong(generation);
            out.writeInt(proof.length);
            out.write(proof);
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
