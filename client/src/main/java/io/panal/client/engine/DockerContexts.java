package io.panal.client.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.Hashes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Reads the docker client's contexts. Each context is a directory named by the SHA-256 of the context's name
/// (Docker 28.5).
///
/// @param configuration the client's configuration directory, by default `~/.docker`
public record DockerContexts(Path configuration) {
    /// The name of the built-in Docker context, which uses `DOCKER_HOST` or the local socket.
    public static final String DEFAULT = "default";

    /// Returns the context selected by `docker context use`, or `default`.
    ///
    /// @throws IOException if `config.json` is corrupt, because a fallback could address the wrong swarm
    public String current() throws IOException {
        Path file = configuration.resolve("config.json");
        String name =
                Files.isReadable(file) && Files.size(file) > 0 ? read(file).text("currentContext") : "";
        return name.isEmpty() ? DEFAULT : name;
    }

    /// Parses a JSON file of the docker client's configuration.
    private static JsonObject read(Path file) throws IOException {
        try {
            return JsonObject.of(Json.read(Files.readAllBytes(file)));
        } catch (IOException unread) {
            throw new UnreachableException(
                    "Failed to initialize: cannot read %s: %s".formatted(file, unread.getMessage()));
        }
    }

    /// Returns the daemon address and TLS files of a named context.
    ///
    /// @throws UnreachableException if the context does not exist or is unreadable
    public DaemonAddress address(String name) throws IOException {
        Path file = configuration.resolve("contexts", "meta", Hashes.hex(name), "meta.json");
        if (!Files.exists(file)) {
            throw new UnreachableException(
                    "Failed to initialize: unable to resolve docker endpoint: context \"%s\": context not found: see `docker context ls`"
                            .formatted(name));
        }
        JsonObject endpoint = read(file).tree("Endpoints.docker");
        Path keys = configuration.resolve("contexts", "tls", Hashes.hex(name), "docker");
        var tls = new DaemonAddress.Tls(
                !endpoint.isTrue("SkipTLSVerify"),
                keys.resolve("ca.pem"),
                keys.resolve("cert.pem"),
                keys.resolve("key.pem"));
        boolean usesTls = !tls.verify() || Files.exists(tls.ca()) || Files.exists(tls.certificate());
        return DaemonAddress.parse(endpoint.text("Host"), usesTls ? Optional.of(tls) : Optional.empty());
    }

    /// Creates a zip file for `docker context import`.
    ///
    /// @param keys the PEM contents, by the names `ca.pem`, `cert.pem` and `key.pem`
    public static byte[] archive(String name, String host, Map<String, String> keys) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("meta.json"));
            var endpoints = Map.of("docker", Map.of("Host", host, "SkipTLSVerify", false));
            zip.write(Json.compact(Map.of("Name", name, "Metadata", Map.of(), "Endpoints", endpoints))
                    .getBytes(UTF_8));
            for (var file : new TreeMap<>(keys).entrySet()) {
                zip.putNextEntry(new ZipEntry("tls/docker/" + file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }
}
