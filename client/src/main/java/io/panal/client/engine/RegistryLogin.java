package io.panal.client.engine;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.text.ImageNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/// Builds registry authentication headers from the credentials that `docker login` stores in the client's
/// configuration.
public final class RegistryLogin {
    /// The key under which `docker login` stores Docker Hub's credentials in `config.json`.
    private static final String DOCKER_HUB_KEY = "https://index.docker.io/v1/";

    private RegistryLogin() {}

    /// Returns the `X-Registry-Auth` header line for an image's registry; anonymous if no credentials are stored.
    public static String header(Path configuration, String image) throws IOException {
        String domain = ImageNames.domain(image);
        JsonObject login =
                readCredentials(configuration, domain.equals(ImageNames.DEFAULT_DOMAIN) ? DOCKER_HUB_KEY : domain);
        byte[] json = Json.compact(login.map()).getBytes(StandardCharsets.UTF_8);
        return "X-Registry-Auth: " + Base64.getUrlEncoder().encodeToString(json) + "\r\n";
    }

    /// Returns the `X-Registry-Config` header line for a build, with all stored credentials, because a Dockerfile
    /// may use any registry.
    public static String headerOfAll(Path configuration) throws IOException {
        JsonObject all = JsonObject.empty();
        for (String registry : readAuths(configuration).map().keySet()) {
            all.map().put(registry, readCredentials(configuration, registry).map());
        }
        byte[] json = Json.compact(all.map()).getBytes(StandardCharsets.UTF_8);
        return "X-Registry-Config: " + Base64.getUrlEncoder().encodeToString(json) + "\r\n";
    }

    /// Returns the `auths` object of the docker client's `config.json`; empty if the file is missing.
    private static JsonObject readAuths(Path configuration) throws IOException {
        Path file = configuration.resolve("config.json");
        return Files.exists(file)
                ? JsonObject.of(Json.read(Files.readAllBytes(file))).tree("auths")
                : JsonObject.empty();
    }

    private static JsonObject readCredentials(Path configuration, String registry) throws IOException {
        JsonObject login = JsonObject.empty();
        JsonObject kept = JsonObject.of(readAuths(configuration).map().get(registry));
        String secret = kept.text("auth");
        if (!secret.isEmpty()) {
            String pair = new String(Base64.getDecoder().decode(secret), StandardCharsets.UTF_8);
            int colon = Math.max(0, pair.indexOf(':'));
            login.put("username", pair.substring(0, colon)).put("password", pair.substring(colon + 1));
            login.put("serveraddress", registry);
        }
        if (!kept.text("identitytoken").isEmpty()) {
            login.put("identitytoken", kept.text("identitytoken"));
        }
        return login;
    }
}
