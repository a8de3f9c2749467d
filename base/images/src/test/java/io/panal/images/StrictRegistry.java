package io.panal.images;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.Descriptor;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.ContentSource;
import io.panal.images.transfer.Pusher;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Runs `setup/strict-registry` with TLS under the public registries' real names. Clients reach it through a proxy
/// on the loopback address, so that no name is looked up.
public final class StrictRegistry implements AutoCloseable {
    public static final RegistryCredentials LOGIN = new RegistryCredentials.Password("ana", "secret");
    public static final String ECR = "1.dkr.ecr.eu-west-1.amazonaws.com";

    private static final String CERTIFICATE = """
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=registry \
                -keyout key.pem -out cert.pem \
                -addext subjectAltName=DNS:registry-1.docker.io,DNS:auth.docker.io,DNS:production.cloudflare.docker.com,DNS:ghcr.io,DNS:%s
            """.formatted(ECR);

    /// The hosts to which the proxy does not connect, as if they were unreachable.
    public final Set<String> silentHosts = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Process process;
    private final int port;
    private final String store;
    private final Acceptor proxy;

    /// Starts a registry.
    ///
    /// @param profile `hub`, `ghcr` or `ecr`
    public StrictRegistry(String profile, Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        run("sh", "-ec", CERTIFICATE);
        String program = Path.of("../../setup/strict-registry").toAbsolutePath().toString();
        process = new ProcessBuilder(program, profile, "store", "--certificate", "cert.pem", "--key", "key.pem")
                .directory(directory.toFile())
                .redirectError(directory.resolve("requests.log").toFile())
                .start();
        String[] words = process.inputReader().readLine().split(" ");
        port = Integer.parseInt(words[0]);
        store = words[1];
        proxy = Acceptor.start(
                Acceptor.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new Budget(100),
                (client, share) -> tunnel(client.socket(), share));
    }

    private void tunnel(Socket client, Budget.Share share) throws IOException, InterruptedException {
        var head = new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
        String[] target = head.lines()
                .takeWhile(line -> !line.isEmpty())
                .toList()
                .getFirst()
                .split("[ :]");
        boolean isSilent = silentHosts.contains(target[1]);
        client.getOutputStream()
                .write("HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n"
                        .formatted(isSilent ? 502 : 200)
                        .getBytes(ISO_8859_1));
        if (!isSilent) {
            int targetPort = target[2].equals("443") ? port : Integer.parseInt(target[2]);
            Acceptor.relay(client, new Socket(InetAddress.getLoopbackAddress(), targetPort), share);
        }
    }

    /// Returns a new client that finds this registry under the public names.
    public RegistryClient newClient(String... mirrors) {
        Map<String, String> environment =
                Map.of("HTTPS_PROXY", "127.0.0.1:" + proxy.port(), "SSL_CERT_FILE", directory + "/cert.pem");
        return new RegistryClient(
                "panal-test",
                List.of(),
                List.of(mirrors),
                new OutboundSettings(environment, directory.resolve("certs.d")));
    }

    /// Stores an image under a repository's path and a tag, past the registry's rules.
    public void publish(String name, ContentSource content, Descriptor manifest)
            throws IOException, InvalidReferenceException {
        try (var client = new RegistryClient("panal-test", List.of(), List.of(), OutboundSettings.direct())) {
            var order =
                    new Pusher.Order(Reference.parse(store + "/" + name), manifest, RegistryCredentials.anonymous());
            new Pusher(client, content).push(order, _ -> {});
        }
    }

    /// Changes the registry's state, as with `outage?status=503`.
    public void control(String request) throws IOException, InterruptedException {
        run("curl", "-sfk", "--noproxy", "*", "-d", "", "https://127.0.0.1:%d/stand-in/%s".formatted(port, request));
    }

    /// Returns the number of manifests that the registry has sent.
    public int countPulls() throws IOException, InterruptedException {
        return Integer.parseInt(
                run("curl", "-sfk", "--noproxy", "*", "https://127.0.0.1:%d/stand-in/pulls".formatted(port)));
    }

    private String run(String... command) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), ISO_8859_1).strip();
        if (child.waitFor() != 0) {
            throw new IOException(command[0] + " failed: " + output);
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        process.getOutputStream().close();
        process.onExit().join();
    }
}
