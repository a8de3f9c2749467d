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

/// Gives a build access to the client's files, credentials, secrets and SSH agent, through gRPC calls to the
/// client.
///
/// Source of the headers: BuildKit's `session/filesync`, `session/sshforward` and `session/upload`.
final class BuildSession {
    /// The gRPC method that exports a directory to the client. The method has the same name as the single-file
    /// export, but transfers file sync packets.
    private static final MethodDescriptor<Packet, Packet> SEND_DIRECTORY = FileSyncGrpc.getDiffCopyMethod().toBuilder()
            .setFullMethodName(FileSendGrpc.getDiffCopyMethod().getFullMethodName())
            .build();

    /// The gRPC channel for calls from the engine to the build client.
    private final Channel client;
    /// The client's cache key for the build context, equal for all sessions that send the same directory. Empty
    /// disables caching.
    private final String sharedKey;

    /// Creates a session on a gRPC channel to the client.
    ///
    /// @param sharedKey a key that is equal for all sessions that send the same directory; may be empty
    BuildSession(Channel client, String sharedKey) {
        this.client = client;
        this.sharedKey = sharedKey;
    }

    /// Returns a placeholder for a client without a session, which provides no files, credentials or secrets.
    static BuildSession none() {
        return new BuildSession(new NoSessionChannel(), "");
    }

    /// Returns a channel to the client that adds these multi-valued headers to each call. Non-ASCII values are
    /// URL-encoded.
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

    /// Selects the files to fetch from a directory of the client.
    ///
    /// @param directory the client's name for the directory
    /// @param only the paths to fetch, together with symlink targets; empty for all files
    /// @param without the `.dockerignore` patterns to exclude
    record FileSelection(String directory, List<String> only, List<String> without) {}

    /// Copies a directory of the client into the context's archive, transferring only the changes since the
    /// previous context.
    void fetchContext(FileSelection requested, ContextStore.Context context, ContextStore store, LongConsumer progress)
            throws IOException, InterruptedException {
        var key = new ContextKey("", "", sharedKey + "\n" + requested.directory());
        Optional<ContextStore.Context> before = sharedKey.isEmpty() ? Optional.empty() : store.acquirePrevious(key);
        try (ContextChanges changes = ContextChanges.between(before, context)) {
            fetchFiles(requested, context.archive(), changes, progress);
        } finally {
            if (before.isPresent()) {
                before.get().close();
            }
        }
        if (!sharedKey.isEmpty()) {
            store.cache(key, context, Long.MAX_VALUE);
        }
    }

    /// Copies files of the client into a tar archive.
    ///
    /// @param progress a callback for the number of bytes received so far
    void fetchFiles(FileSelection requested, Path archive, LongConsumer progress)
            throws IOException, InterruptedException {
        try (ContextChanges changes = ContextChanges.none()) {
            fetchFiles(requested, archive, changes, progress);
        }
    }

    /// Copies files of the client into a tar archive, reusing unchanged files from the previous build context.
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

    /// Copies the data that the client offers at a path of the session URL, such as the stdin of `docker build -`.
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

    /// Returns the gRPC header that selects one of the client's `--output` destinations by index.
    private static Map<String, List<String>> exporterHeaders(int number) {
        return Map.of("buildkit-attachable-exporter-id", List.of(String.valueOf(number)));
    }

    /// Produces the content of a file that is exported to the client.
    interface ContentWriter {
        /// Writes the whole content of the file to `out`.
        void writeTo(OutputStream out) throws IOException;
    }

    /// Streams a single exported file to the client.
    ///
    /// @param output the index of the exporter in the client's request
    void send(int output, ContentWriter file) throws IOException, InterruptedException {
        try (var call = new BlockingStream<>(withHeaders(exporterHeaders(output)), FileSendGrpc.getDiffCopyMethod())) {
            try (OutputStream out =
                    new BufferedOutputStream(new ClientFileOutput(call), ClientFileOutput.CHUNK_BYTES)) {
                file.writeTo(out);
            }
            call.finish();
            while (call.read().isPresent()) {
                // The client sends nothing but the end.
            }
        }
    }

    /// Fetches the client's credentials for the image's registry. Returns anonymous credentials if the client has
    /// none.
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

    /// Returns whether a failed call means that the client lacks the requested data. Clients report that as
    /// `UNIMPLEMENTED` or `NOT_FOUND`.
    private static boolean isAbsent(StatusRuntimeException refused) {
        return refused.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                || refused.getStatus().getCode() == Status.Code.NOT_FOUND;
    }

    /// Fetches the value of a `docker build --secret` from the client; empty if the ID is unknown.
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

    /// Returns whether the client provides an SSH agent with this ID (`docker build --ssh`).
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
