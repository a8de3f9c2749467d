package io.panal.manager.runtime;

import io.panal.api.model.ExternalCa;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs a real cfssl server on the loopback interface, as an external CA for tests.
final class Cfssl implements AutoCloseable {
    static final String PROFILES = """
            {"signing": {
              "default": {"expiry": "100h", "usages": ["signing", "server auth", "client auth"]},
              "profiles": {"CA": {"expiry": "100h", "usages": ["cert sign"], "ca_constraint": {"is_ca": true}}}}}
            """;

    private final CertificateAuthority root;
    private final int port;
    private final Process process;

    /// Starts the cfssl server on a free port, and waits until the server listens.
    ///
    /// @param clients the PEM root certificates for mutual TLS; empty to require no client certificate
    Cfssl(Path parent, CertificateAuthority root, String profiles, String clients)
            throws IOException, InterruptedException {
        this.root = root;
        try (var free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        KeyPair key = SigningRequest.newKey();
        var issued = root.issue(
                new SigningRequest(key.getPublic()),
                new NodeName("localhost", NodeRole.WORKER, "ca"),
                Instant.now(),
                CertificateAuthority.NODE_VALIDITY);
        var files = Map.of(
                "ca",
                root.certificateText(),
                "ca-key",
                root.keyText(),
                "config",
                profiles,
                "tls-cert",
                Pem.text(List.of(issued)),
                "tls-key",
                Pem.text(key.getPrivate()),
                "mutual-tls-ca",
                clients);
        Path directory = Files.createTempDirectory(parent, "cfssl");
        var command = new ArrayList<>(List.of("cfssl", "serve", "-port=" + port));
        for (var file : files.entrySet()) {
            if (!file.getValue().isEmpty()) {
                command.add("-%s=%s"
                        .formatted(
                                file.getKey(), Files.writeString(directory.resolve(file.getKey()), file.getValue())));
            }
        }
        Path log = directory.resolve("log");
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        Managers.await("cfssl", () -> !process.isAlive() || isListening());
        if (!process.isAlive()) {
            throw new AssertionError(Files.readString(log));
        }
    }

    private boolean isListening() {
        try (var _ = new Socket("127.0.0.1", port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    ExternalCa toExternalCa() {
        return new ExternalCa(
                "cfssl", "https://localhost:%d/api/v1/cfssl/sign".formatted(port), Map.of(), root.certificateText());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
