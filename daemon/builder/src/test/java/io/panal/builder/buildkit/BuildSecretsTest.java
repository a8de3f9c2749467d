package io.panal.builder.buildkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.panal.buildkit.secrets.GetSecretRequest;
import io.panal.buildkit.secrets.GetSecretResponse;
import io.panal.buildkit.secrets.SecretsGrpc.SecretsImplBase;
import io.panal.buildkit.ssh.BytesMessage;
import io.panal.buildkit.ssh.CheckAgentRequest;
import io.panal.buildkit.ssh.CheckAgentResponse;
import io.panal.buildkit.ssh.SSHGrpc.SSHImplBase;
import io.panal.http.Duplex;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a build's access to secrets and SSH agents, with a client that responds over an in-memory connection.
@Timeout(60)
class BuildSecretsTest {
    @TempDir
    private Path directory;

    private interface Task {
        void run() throws IOException;
    }

    private static Thread startInBackground(Task task) {
        return Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    @Test
    void aBuildHasTheSecretsAndTheAgentOfItsClient() throws Exception {
        var toEngine = new PipedInputStream(1 << 16);
        var toClient = new PipedInputStream(1 << 16);
        Duplex client = new Duplex(toClient, new PipedOutputStream(toEngine));
        Duplex engine = new Duplex(toEngine, new PipedOutputStream(toClient));
        var sessions = new ArrayBlockingQueue<BuildSession>(1);
        try (GrpcTransport clientTransport =
                        new GrpcTransport(List.of(new Secrets(), new Agent()), new CallHeaders.Interceptor());
                GrpcTransport engineTransport = new GrpcTransport(List.of(), new CallHeaders.Interceptor())) {
            startInBackground(() -> clientTransport.serve(client));
            startInBackground(() ->
                    engineTransport.runReverseChannel(engine, channel -> sessions.add(new BuildSession(channel, ""))));
            try (BuildSecrets secrets = new BuildSecrets(sessions.take(), directory)) {
                assertThat(secrets.secret("token")).contains("a secret".getBytes(UTF_8));
                assertThat(secrets.secret("other")).isEmpty();
                assertThat(secrets.agent("other")).isEmpty();
                assertThat(sendHello(secrets.agent("default").orElseThrow())).isEqualTo("HELLO");
            }
        }
    }

    private static String sendHello(Path agent) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(agent))) {
            socket.write(ByteBuffer.wrap("hello".getBytes(UTF_8)));
            ByteBuffer response = ByteBuffer.allocate(5);
            while (response.hasRemaining() && socket.read(response) >= 0) {
                Thread.onSpinWait();
            }
            return new String(response.array(), UTF_8);
        }
    }

    private static final class Secrets extends SecretsImplBase {
        @Override
        public void getSecret(GetSecretRequest request, StreamObserver<GetSecretResponse> engine) {
            if (request.getID().equals("token")) {
                engine.onNext(GetSecretResponse.newBuilder()
                        .setData(ByteString.copyFromUtf8("a secret"))
                        .build());
                engine.onCompleted();
            } else {
                engine.onError(Status.NOT_FOUND.asRuntimeException());
            }
        }
    }

    /// A fake SSH agent that echoes each message in upper case.
    private static final class Agent extends SSHImplBase {
        @Override
        public void checkAgent(CheckAgentRequest request, StreamObserver<CheckAgentResponse> engine) {
            if (request.getID().equals("default")) {
                engine.onNext(CheckAgentResponse.getDefaultInstance());
                engine.onCompleted();
            } else {
                engine.onError(
                        Status.UNKNOWN.withDescription("unset ssh forward key").asRuntimeException());
            }
        }

        @Override
        public StreamObserver<BytesMessage> forwardAgent(StreamObserver<BytesMessage> engine) {
            return new StreamObserver<>() {
                @Override
                public void onNext(BytesMessage message) {
                    engine.onNext(BytesMessage.newBuilder()
                            .setData(ByteString.copyFromUtf8(
                                    message.getData().toStringUtf8().toUpperCase(Locale.ROOT)))
                            .build());
                }

                @Override
                public void onError(Throwable reason) {
                    engine.onCompleted();
                }

                @Override
                public void onCompleted() {
                    engine.onCompleted();
                }
            };
        }
    }
}
