package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.panal.buildkit.auth.AuthGrpc;
import io.panal.buildkit.auth.CredentialsRequest;
import io.panal.buildkit.auth.CredentialsResponse;
import io.panal.buildkit.files.FileSendGrpc;
import io.panal.buildkit.files.FileSyncGrpc;
import io.panal.buildkit.packets.Packet;
import io.panal.buildkit.secrets.GetSecretRequest;
import io.panal.buildkit.secrets.SecretsGrpc;
import io.panal.buildkit.ssh.CheckAgentRequest;
import io.panal.buildkit.ssh.SSHGrpc;
import io.panal.buildkit.upload.UploadGrpc;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.reference.Reference;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/// A client's session: gives a build access to the client's files, credentials, secrets and ssh agent.
///
/// Source of the headers: BuildKit's `session/filesync`, `session/sshforward` and `session/upload`.
final class BuildSession {
    /// For an exported directory, the client expects packets on the method that otherwise transfers a file's
    /// bytes.
    private static final MethodDescriptor<Packet, Packet> SEND_DIRECTORY = FileSyncGrpc.getDiffCopyMethod().toBuilder()
            .setFullMethodName(FileSendGrpc.getDiffCopyMethod().getFullMethodName())
            .build();

    private final Channel client;
    private final String sharedKey;

    /// @param sharedKey equal for all sessions that send the same directory; may be empty
    BuildSession(Channel client, String sharedKey) {
        this.client = client;
        this.sharedKey = sharedKey;
    }

    /// Stands for a client without a session, which has no files, credentials or secrets to give.
    static BuildSession none() {
        return new BuildSession(new NoSessionChannel(), "");
    }

    /// Returns the channel with additional headers, each with any number of values.
    private Channel withHeaders(Map<String, List<String>> headers) {
        Metadata metadata = new Metadata();
        headers.forEach((name, values) -> {
            var key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            boolean isAscii = values.stream().allMatch(value -> value.chars().allMatch(character -> character < 0x80));
            for (String value : values) {
                metadata.put(key, isAscii ? value : URLEncoder.encode(value, StandardCharsets.UTF_8));
            }
            if (!isAscii) {
                metadata.put(Metadata.Key.of(name + "-encoded", Metadata.ASCII_STRING_MARSHALLER), "1");
            }
        });
        return ClientInterceptors.intercept(client, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /// Selects files of a directory.
    ///
    /// @param directory its name
    /// @param only      these paths and the targets of their links; empty for all
    /// @param without   patterns of a `.dockerignore`
    record FileSelection(String directory, List<String> only, List<String> without) {}

    /// Copies a directory of the client into an archive; transfers only changes since the former context.
    void fetchContext(FileSelection requested, ContextStore.Context context, ContextStore store, LongConsumer progress)
            throws IOException, InterruptedException {
        String key = sharedKey + "\n" + requested.directory();
        Optional<ContextStore.Context> before = sharedKey.isEmpty() ? Optional.empty() : store.acquirePrevious(key);
        try (ContextChanges changes = ContextChanges.between(before, context)) {
            fetchFiles(requested, context.archive(), changes, progress);
        } finally {
            if (before.isPresent()) {
                before.get().close();
            }
        }
        if (!sharedKey.isEmpty()) {
            store.cache(key, context);
        }
    }

    /// Copies files of the client into an archive.
    ///
    /// @param progress receives the number of bytes that have arrived
    void fetchFiles(FileSelection requested, Path archive, LongConsumer progress) throws IOException, InterruptedException {
        try (ContextChanges changes = ContextChanges.none()) {
            fetchFiles(requested, archive, changes, progress);
        }
    }

    private void fetchFiles(FileSelection requested, Path archive, ContextChanges changes, LongConsumer progress)
            throws IOException, InterruptedException {
        Channel channel = withHeaders(Map.of(
                "dir-name",
                List.of(requested.directory()),
                "followpaths",
                requested.only(),
                "exclude-patterns",
                requested.without()));
        try (RandomAccessArchive files = new RandomAccessArchive(archive);
                var call = new BlockingStream<>(channel, FileSyncGrpc.getDiffCopyMethod())) {
            FileReceiver.receive(call, new FileReceiver.Target(files, changes), progress);
        }
    }

    /// Copies the client's data at a path of its session URL, such as the input of `docker build -`.
    void fetchUpload(String path, OutputStream to) throws IOException, InterruptedException {
        Channel channel = withHeaders(Map.of("urlpath", List.of(path)));
        try (var call = new BlockingStream<>(channel, UploadGrpc.getPullMethod())) {
            for (var next = call.read(); next.isPresent(); next = call.read()) {
                next.get().getData().writeTo(to);
            }
        }
    }

    /// Sends an archive's files to a directory of the client.
    ///
    /// @param output number of the exporter in the client's request
    void send(int output, Path archive) throws IOException, InterruptedException {
        try (var call = new BlockingStream<>(withHeaders(exporterHeaders(output)), SEND_DIRECTORY)) {
            FileSender.send(call, archive);
        }
    }

    private static Map<String, List<String>> exporterHeaders(int number) {
        return Map.of("buildkit-attachable-exporter-id", List.of(String.valueOf(number)));
    }

    /// Writes bytes.
    interface ContentWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    /// Sends a file to the client.
    void send(int output, ContentWriter file) throws IOException, InterruptedException {
        try (var call = new BlockingStream<>(withHeaders(exporterHeaders(output)), FileSendGrpc.getDiffCopyMethod())) {
            try (OutputStream out = new BufferedOutputStream(new ClientFileOutput(call), ClientFileOutput.CHUNK_BYTES)) {
                file.writeTo(out);
            }
            call.finish();
            while (call.read().isPresent()) {
                // The client sends nothing but the end.
            }
        }
    }

    /// Returns the client's credentials for the registry of this name.
    RegistryCredentials credentials(Reference name) throws IOException {
        try {
            CredentialsResponse ofClient = AuthGrpc.newBlockingStub(client)
                    .credentials(CredentialsRequest.newBuilder()
                            .setHost(name.registryHost())
                            .build());
            boolean isToken = ofClient.getUsername().isEmpty();
            return RegistryCredentials.of(
                    ofClient.getUsername(),
                    isToken ? "" : ofClient.getSecret(),
                    isToken ? ofClient.getSecret() : "",
                    "");
        } catch (StatusRuntimeException refused) {
            if (isAbsent(refused)) {
                return RegistryCredentials.anonymous();
            }
            throw Failures.toIoException(refused);
        }
    }

    /// Clients report missing data in different ways.
    private static boolean isAbsent(StatusRuntimeException refused) {
        return refused.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                || refused.getStatus().getCode() == Status.Code.NOT_FOUND;
    }

    /// `docker build --secret`.
    Optional<byte[]> secret(String id) throws IOException {
        try {
            ByteString secret = SecretsGrpc.newBlockingStub(client)
                    .getSecret(GetSecretRequest.newBuilder().setID(id).build())
                    .getData();
            return Optional.of(secret.toByteArray());
        } catch (StatusRuntimeException refused) {
            if (isAbsent(refused)) {
                return Optional.empty();
            }
            throw Failures.toIoException(refused);
        }
    }

    /// Whether the client provides an ssh agent with this id: `docker build --ssh`.
    boolean hasAgent(String id) throws IOException {
        try {
            var _ = SSHGrpc.newBlockingStub(client)
                    .checkAgent(CheckAgentRequest.newBuilder().setID(id).build());
            return true;
        } catch (StatusRuntimeException refused) {
            // A client with other agents reports a missing id only as text, with the code UNKNOWN.
            if (isAbsent(refused) || refused.getStatus().getCode() == Status.Code.UNKNOWN) {
                return false;
            }
            throw Failures.toIoException(refused);
        }
    }

    /// Opens a stream to the client's ssh agent.
    BlockingStream<io.panal.buildkit.ssh.BytesMessage, io.panal.buildkit.ssh.BytesMessage> openAgent(String id) {
        return new BlockingStream<>(
                withHeaders(Map.of("buildkit.ssh.id", List.of(id))), SSHGrpc.getForwardAgentMethod());
    }
}
