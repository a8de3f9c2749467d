package io.panal.client.engine;

import io.panal.api.text.ImageNames;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Builds registry authentication headers from the logins that the docker client would use: those in
/// `DOCKER_AUTH_CONFIG`, else those of a credential helper, else those in `config.json`.
public final class RegistryLogin {
    /// The key under which `docker login` stores Docker Hub's credentials.
    private static final String DOCKER_HUB_KEY = "https://index.docker.io/v1/";
    /// The variable with logins in the form of `config.json`, which GitLab's runners set.
    private static final String VARIABLE = "DOCKER_AUTH_CONFIG";

    /// The content of `config.json`.
    private final JsonObject file;
    /// The content of [#VARIABLE].
    private final JsonObject variable;

    private RegistryLogin(Path configuration) throws IOException {
        Path path = configuration.resolve("config.json");
        file = parse(Files.exists(path) ? Files.readAllBytes(path) : new byte[0], path.toString());
        variable = parse(
                Objects.requireNonNullElse(System.getenv(VARIABLE), "").getBytes(StandardCharsets.UTF_8), VARIABLE);
    }

    /// Returns the `X-Registry-Auth` header line for an image's registry; anonymous if no credentials are stored.
    ///
    /// @param configuration the directory of `config.json`
    /// @throws IOException if the credential helper fails
    public static String header(Path configuration, String image) throws IOException {
        return format("X-Registry-Auth", new RegistryLogin(configuration).find(keyOf(ImageNames.domain(image))));
    }

    /// Returns the `X-Registry-Config` header line for a build. A helper's failure is only a warning, because the
    /// build may need no login.
    ///
    /// @param mayBeUsed whether the build may pull from a host other than Docker Hub; a helper can take
    ///     seconds for each
    public static String headerForBuild(Path configuration, Predicate<String> mayBeUsed, Consumer<String> warnings)
            throws IOException {
        var logins = new RegistryLogin(configuration);
        JsonObject all = JsonObject.empty();
        Set<String> failures = new TreeSet<>();
        for (String key : logins.listKeys(failures)) {
            try {
                JsonObject login =
                        key.equals(DOCKER_HUB_KEY) || mayBeUsed.test(key) ? logins.find(key) : JsonObject.empty();
                if (!login.map().isEmpty()) {
                    all.map().put(key, login.map());
                }
            } catch (InterruptedIOException interrupted) {
                throw interrupted;
            } catch (IOException failed) {
                failures.add(failed.getMessage());
            }
        }
        failures.forEach(warnings);
        return format("X-Registry-Config", all);
    }

    /// Returns the keys of all registries that may have a login, and adds the helper's failure to `failures`.
    private Set<String> listKeys(Set<String> failures) {
        Set<String> servers = new TreeSet<>(file.tree("auths").map().keySet());
        servers.addAll(variable.tree("auths").map().keySet());
        servers.addAll(file.tree("credHelpers").map().keySet());
        if (!file.text("credsStore").isEmpty()) {
            try {
                servers.addAll(new CredentialStore(file.text("credsStore")).listRegistries());
            } catch (IOException failed) {
                failures.add(failed.getMessage());
            }
        }
        return new TreeSet<>(servers.stream().map(RegistryLogin::keyOf).toList());
    }

    /// Returns a registry's login with the fields of `X-Registry-Auth`; an empty object if there is none.
    private JsonObject find(String key) throws IOException {
        Optional<JsonObject> ofVariable = findEntry(variable, key);
        if (ofVariable.isPresent()) {
            return decode(ofVariable.get(), key);
        }
        String helper = file.strings("credHelpers").getOrDefault(key, file.text("credsStore"));
        JsonObject ofHelper = helper.isEmpty() ? JsonObject.empty() : new CredentialStore(helper).find(key);
        return ofHelper.map().isEmpty() ? decode(findEntry(file, key).orElse(JsonObject.empty()), key) : ofHelper;
    }

    /// Returns a registry's entry in `auths`, whose key may also be a URL.
    private static Optional<JsonObject> findEntry(JsonObject configuration, String key) {
        Map<String, ?> entries = configuration.tree("auths").map();
        return entries.keySet().stream()
                .filter(key::equals)
                .findFirst()
                .or(() -> entries.keySet().stream()
                        .filter(server -> keyOf(server).equals(key))
                        .findFirst())
                .map(server -> JsonObject.of(entries.get(server)));
    }

    /// Returns the key of a registry that is named by host or by URL.
    private static String keyOf(String server) {
        String host = server.replaceFirst("^https?://", "").replaceFirst("/.*", "");
        return Set.of(ImageNames.DEFAULT_DOMAIN, "index.docker.io").contains(host) ? DOCKER_HUB_KEY : host;
    }

    /// Converts an entry of `auths` to the fields of `X-Registry-Auth`.
    private static JsonObject decode(JsonObject entry, String key) throws IOException {
        JsonObject login = JsonObject.empty();
        for (String field : new String[] {"username", "password", "identitytoken", "registrytoken"}) {
            if (!entry.text(field).isEmpty()) {
                login.put(field, entry.text(field));
            }
        }
        if (!entry.text("auth").isEmpty()) {
            String[] pair = decodePair(entry.text("auth"))
                    .orElseThrow(() -> new IOException(
                            "the stored login for %s is not USER:PASSWORD in Base64: run `docker login` again"
                                    .formatted(key)));
            login.put("username", pair[0]).put("password", pair[1]);
        }
        return login.map().isEmpty() ? login : login.put("serveraddress", key);
    }

    private static Optional<String[]> decodePair(String base64) {
        try {
            String[] pair = new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8).split(":", 2);
            return pair.length == 2 ? Optional.of(pair) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// The parser's own message could quote a secret.
    private static JsonObject parse(byte[] json, String source) throws IOException {
        try {
            return json.length == 0 ? JsonObject.empty() : JsonObject.of(Json.read(json));
        } catch (IOException _) {
            throw new IOException("cannot read the registry logins: %s is not valid JSON".formatted(source));
        }
    }

    /// Returns a header line whose value is a JSON object in Base64.
    public static String format(String header, JsonObject value) {
        byte[] json = Json.compact(value.map()).getBytes(StandardCharsets.UTF_8);
        return header + ": " + Base64.getUrlEncoder().encodeToString(json) + "\r\n";
    }
}
