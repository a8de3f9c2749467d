package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads the `proxies` of the docker client's `config.json`, which Docker's tools pass to each build.
final class ClientProxies {
    private static final List<String> KINDS = List.of("http", "https", "ftp", "no", "all");

    private ClientProxies() {}

    /// Returns build arguments with the proxies for this daemon that they do not set; empty without proxies.
    ///
    /// @param arguments a JSON object
    static Optional<String> addTo(String arguments, Session session) throws CommandFailure, IOException {
        Path file = session.configuration().resolve("config.json");
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        if (!new String(content, StandardCharsets.UTF_8).contains("\"proxies\"")) {
            return Optional.empty();
        }
        JsonObject all;
        try {
            all = JsonObject.of(Json.read(content)).tree("proxies");
        } catch (IOException _) {
            // The parser's message could quote a login.
            throw new IOException(file + " is not valid JSON");
        }
        JsonObject proxies = JsonObject.of(
                all.map().getOrDefault(session.endpoint().toString(), all.map().get("default")));
        JsonObject complete = JsonObject.of(Json.read(arguments.getBytes(StandardCharsets.UTF_8)));
        for (String kind : KINDS) {
            String name = kind + "_proxy";
            String upper = name.toUpperCase(Locale.ROOT);
            String value = proxies.text(kind + "Proxy");
            if (!value.isEmpty() && !complete.has(name) && !complete.has(upper)) {
                complete.put(name, value).put(upper, value);
            }
        }
        return Optional.of(Json.compact(complete.map()));
    }
}
