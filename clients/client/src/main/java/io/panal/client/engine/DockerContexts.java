package io.panal.client.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.Hashes;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Reads and writes the docker client's contexts. Each context is a directory named by the SHA-256 of the
/// context's name (Docker 28.5).
///
/// @param configuration the client's configuration directory, by default `~/.docker`
public record DockerContexts(Path configuration) {
    /// The name of the built-in Docker context, which uses `DOCKER_HOST` or the local socket.
    public static final String DEFAULT = "default";

    /// The names of the TLS files that a context may have.
    public static final List<String> TLS_FILES = List.of("ca.pem", "cert.pem", "key.pem");

    /// The contents of a context, apart from the name.
    ///
    /// @param host the daemon's address, such as `ssh://root@example.com`
    /// @param keys the PEM contents, by the names of [#TLS_FILES]
    public record Definition(String host, String description, boolean skipsVerification, Map<String, String> keys) {
        public Definition {
            keys = Map.copyOf(keys);
        }

        /// Returns the definition that a context's `meta.json` and TLS files describe.
        public static Definition of(JsonObject meta, Map<String, String> keys) {
            return new Definition(
                    meta.text("Endpoints.docker.Host"),
                    meta.text("Metadata.Description"),
                    meta.isTrue("Endpoints.docker.SkipTLSVerify"),
                    keys);
        }

        /// Returns the content of `meta.json` for a context of this name.
        private byte[] toMetaJson(String name) {
            var endpoints = Map.of("docker", Map.of("Host", host, "SkipTLSVerify", skipsVerification));
            Map<String, String> metadata = description.isEmpty() ? Map.of() : Map.of("Description", description);
            return Json.compact(Map.of("Name", name, "Metadata", metadata, "Endpoints", endpoints))
                    .getBytes(UTF_8);
        }
    }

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
        Path file = metaDirectory(name).resolve("meta.json");
        if (!Files.exists(file)) {
            throw new UnreachableException(
                    "Failed to initialize: unable to resolve docker endpoint: context \"%s\": context not found: see `panal context ls`"
                            .formatted(name));
        }
        JsonObject endpoint = read(file).tree("Endpoints.docker");
        Path keys = tlsDirectory(name).resolve("docker");
        var tls = new DaemonAddress.Tls(
                !endpoint.isTrue("SkipTLSVerify"),
                keys.resolve("ca.pem"),
                keys.resolve("cert.pem"),
                keys.resolve("key.pem"));
        boolean usesTls = !tls.verify() || Files.exists(tls.ca()) || Files.exists(tls.certificate());
        return DaemonAddress.parse(endpoint.text("Host"), usesTls ? Optional.of(tls) : Optional.empty());
    }

    /// Returns the stored contexts without their keys, sorted by name.
    public Map<String, Definition> list() throws IOException {
        Map<String, Definition> contexts = new TreeMap<>();
        for (Path directory : Directories.listIfPresent(configuration.resolve("contexts", "meta"))) {
            if (Files.exists(directory.resolve("meta.json"))) {
                JsonObject meta = read(directory.resolve("meta.json"));
                contexts.put(meta.text("Name"), Definition.of(meta, Map.of()));
            }
        }
        return contexts;
    }

    /// Returns whether a context of this name is stored. The default context is not stored.
    public boolean has(String name) {
        return Files.exists(metaDirectory(name).resolve("meta.json"));
    }

    /// Stores a new context, whose files only the owner may read. The last file makes the context visible.
    ///
    /// @throws UnreachableException if the address is invalid
    public void store(String name, Definition context) throws IOException {
        DaemonAddress _ = DaemonAddress.parse(context.host(), Optional.empty());
        deleteTree(tlsDirectory(name));
        for (var key : context.keys().entrySet()) {
            new DurableFile(tlsDirectory(name).resolve("docker", key.getKey()))
                    .write(key.getValue().getBytes(UTF_8));
        }
        new DurableFile(metaDirectory(name).resolve("meta.json")).write(context.toMetaJson(name));
    }

    /// Makes a context the current one of both clients, and keeps all other settings of `config.json`.
    public void select(String name) throws IOException {
        Path file = configuration.resolve("config.json");
        boolean exists = Files.exists(file);
        JsonObject settings = (exists && Files.size(file) > 0) ? read(file) : JsonObject.empty();
        if (name.equals(DEFAULT)) {
            settings.map().remove("currentContext");
        } else {
            settings.put("currentContext", name);
        }
        // The file may be a symbolic link into a repository of dotfiles.
        new DurableFile(exists ? file.toRealPath() : file)
                .write(Json.prettyPrint(settings.map(), "\t").getBytes(UTF_8));
    }

    /// Deletes a context with its keys, if the context exists.
    public void remove(String name) throws IOException {
        deleteTree(metaDirectory(name));
        deleteTree(tlsDirectory(name));
    }

    /// Deletes the whole configuration directory, which must be a temporary one.
    public void deleteConfiguration() throws IOException {
        deleteTree(configuration);
    }

    /// Returns the path of a context's client certificate, which may not exist.
    public Path certificateFile(String name) {
        return tlsDirectory(name).resolve("docker", "cert.pem");
    }

    private Path metaDirectory(String name) {
        return configuration.resolve("contexts", "meta", Hashes.hex(name));
    }

    private Path tlsDirectory(String name) {
        return configuration.resolve("contexts", "tls", Hashes.hex(name));
    }

    /// Deletes a directory with its contents, without the system calls that only Linux has.
    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path child : Directories.list(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /// Creates a zip file for `docker context import`.
    ///
    /// @param keys the PEM contents, by the names `ca.pem`, `cert.pem` and `key.pem`
    public static byte[] archive(String name, String host, Map<String, String> keys) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("meta.json"));
            zip.write(new Definition(host, "", false, keys).toMetaJson(name));
            for (var file : new TreeMap<>(keys).entrySet()) {
                zip.putNextEntry(new ZipEntry("tls/docker/" + file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }
}
