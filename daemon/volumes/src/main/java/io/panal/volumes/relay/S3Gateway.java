package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpServer;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/// Passes restic's S3 requests on to the server, each with a manager's signature. It speaks TLS, because restic would
/// otherwise sign each chunk of an upload.
public final class S3Gateway implements Gateway {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final List<String> RESPONSE_HEADERS =
            List.of("Content-Length", "Content-Range", "ETag", "Last-Modified", "x-amz-bucket-region");

    private final Managers managers;
    private final S3Location location;
    private final List<X509Certificate> serverCas;
    private final String token = UUID.randomUUID().toString();
    /// Matches the `Authorization` header with the token as its key's id, and captures the region.
    private final Pattern credential = Pattern.compile("Credential=" + token + "/\\d+/([^/]*)/");
    private final WebClient web = new WebClient(OutboundSettings.ofProcess(), TIMEOUT);
    private final HttpServer server = new HttpServer(this::forward, ClientLimits.standard(), Map.of());
    private final Path caFile;
    private final int port;
    /// Guards [#manager] and [#client].
    private final ReentrantLock lock = new ReentrantLock();
    private Optional<Socket> manager = Optional.empty();
    private Optional<HttpClient> client = Optional.empty();

    /// Starts listening.
    ///
    /// @param location the repository, as restic names it
    /// @param serverCas the CAs to trust besides this host's
    /// @param directory a directory that only root can read
    public S3Gateway(Managers managers, String location, List<X509Certificate> serverCas, Path directory)
            throws IOException {
        this.managers = managers;
        this.location = S3Location.parse(location);
        this.serverCas = List.copyOf(serverCas);
        TlsContexts.CertifiedKey ca = Certificates.createCa("Panal's gateway");
        TlsContexts.CertifiedKey key = Certificates.server(List.of("127.0.0.1"), ca, Certificates.NO_EXPIRY);
        caFile = Files.writeString(directory.resolve("gateway.pem"), Pem.text(ca.chain()));
        port = server.listenTls(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        key.key(),
                        key.chain().getFirst())
                .getPort();
    }

    @Override
    public List<String> options() {
        return List.of("--cacert", caFile.toString());
    }

    @Override
    public Map<String, String> environment() {
        return Map.of(
                "RESTIC_REPOSITORY",
                "s3:https://127.0.0.1:%d/%s/%s".formatted(port, location.bucket(), location.path()),
                "AWS_ACCESS_KEY_ID",
                token);
    }

    private void forward(Exchange exchange) throws IOException {
        Matcher login = credential.matcher(exchange.header("Authorization").orElse(""));
        if (!login.find()) {
            exchange.respondEmpty(403);
            return;
        }
        HttpResponse<InputStream> response;
        try {
            S3Request.Signed signed = requestSignature(describe(exchange, login.group(1)));
            if (signed.url().isEmpty()) {
                respondError(exchange, 400, Managers.UNAVAILABLE + ": its permit does not cover this request");
                return;
            }
            response = send(exchange, signed);
        } catch (SSLHandshakeException untrusted) {
            respondError(exchange, 400, "x509: " + untrusted.getMessage());
            return;
        } catch (IOException failed) {
            // restic repeats the request, and these are its own words for a server that is away.
            respondError(exchange, 502, "dial tcp %s: %s".formatted(location.host(), failed));
            return;
        } catch (InterruptedException _) {
            throw Interrupts.failure("restic has given up its request");
        }
        try (InputStream body = response.body()) {
            RESPONSE_HEADERS.forEach(name ->
                    response.headers().firstValue(name).ifPresent(value -> exchange.responseHeader(name, value)));
            body.transferTo(exchange.stream(
                    response.statusCode(),
                    response.headers().firstValue("Content-Type").orElse("application/octet-stream")));
        }
    }

    private static S3Request describe(Exchange exchange, String region) {
        Map<String, String> query = new HashMap<>();
        exchange.query()
                .parameters()
                .keySet()
                .forEach(name -> query.put(name, exchange.query().text(name)));
        Map<String, String> headers = new HashMap<>();
        S3Signer.HEADERS.forEach(name -> exchange.header(name).ifPresent(value -> headers.put(name, value)));
        return new S3Request(exchange.method(), URI.create(exchange.path()).getPath(), query, headers, region);
    }

    private S3Request.Signed requestSignature(S3Request request) throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            Socket socket = manager.isPresent() ? manager.get() : managers.connect();
            manager = Optional.empty();
            try {
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                new DataOutputStream(socket.getOutputStream()).writeUTF(new String(Codec.JSON.write(request), UTF_8));
                byte[] response =
                        new DataInputStream(socket.getInputStream()).readUTF().getBytes(UTF_8);
                manager = Optional.of(socket);
                return Codec.JSON.read(response, S3Request.Signed.class);
            } catch (IOException failed) {
                socket.close();
                throw new IOException(Managers.UNAVAILABLE + ": " + failed, failed);
            }
        }
    }

    private HttpResponse<InputStream> send(Exchange exchange, S3Request.Signed signed)
            throws IOException, InterruptedException {
        URI url = URI.create(signed.url());
        long length = exchange.header("Content-Length").map(Long::parseLong).orElse(0L);
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .method(
                        exchange.method(),
                        length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.fromPublisher(
                                        HttpRequest.BodyPublishers.ofInputStream(exchange::body), length));
        signed.headers().forEach(request::header);
        return connect(url).send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    private HttpClient connect(URI url) throws IOException, InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            if (client.isEmpty()) {
                client = Optional.of(web.clientFor(url, serverCas));
            }
            return client.get();
        }
    }

    private static void respondError(Exchange exchange, int status, String message) throws IOException {
        String text = message.replaceAll("[<>&\\p{Cc}]", " ");
        exchange.respond(
                status,
                "application/xml",
                "<Error><Code>Gateway</Code><Message>%s</Message></Error>"
                        .formatted(text)
                        .getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        try (web) {
            server.close();
        }
        try (var _ = HeldLock.lock(lock)) {
            client.ifPresent(HttpClient::shutdownNow);
            manager.ifPresent(Acceptor::closeQuietly);
        }
    }
}
