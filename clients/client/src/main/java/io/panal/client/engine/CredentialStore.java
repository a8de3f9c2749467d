package io.panal.client.engine;

import io.panal.api.text.Printable;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/// A credential helper: the program `docker-credential-NAME`, which keeps registry logins, as in a keychain.
///
/// Source: the protocol of docker/docker-credential-helpers.
record CredentialStore(String name) {
    /// What a helper prints, with a failure status, if it has no login for a registry.
    private static final String NOT_FOUND = "credentials not found in native keychain";
    /// The user name that marks the secret as an identity token.
    private static final String TOKEN_USER = "<token>";

    private static final int OUTPUT_BYTES_MAX = 1 << 20;
    private static final int MESSAGE_CHARACTERS_MAX = 500;

    /// Returns a registry's login with the fields of `X-Registry-Auth`; an empty object if the helper has none.
    JsonObject find(String registry) throws IOException {
        JsonObject stored = run("get", registry);
        String secret = stored.text("Secret");
        if (secret.isEmpty()) {
            return JsonObject.empty();
        }
        JsonObject login = JsonObject.empty().put("serveraddress", registry);
        return stored.text("Username").equals(TOKEN_USER)
                ? login.put("identitytoken", secret)
                : login.put("username", stored.text("Username")).put("password", secret);
    }

    /// Returns the registries for which the helper has a login.
    Set<String> listRegistries() throws IOException {
        return run("list", "").map().keySet();
    }

    /// Runs the helper without a timeout, because it may ask the user for a passphrase.
    private JsonObject run(String action, String input) throws IOException {
        String program = "docker-credential-" + name;
        Process process;
        try {
            process = new ProcessBuilder(program, action)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException missing) {
            throw new IOException(
                    "error getting credentials: cannot run %s: install it, or remove it from credsStore and credHelpers in docker's config.json"
                            .formatted(program),
                    missing);
        }
        try {
            send(input, process);
            byte[] output = process.getInputStream().readNBytes(OUTPUT_BYTES_MAX);
            process.getInputStream().close();
            if (process.waitFor() == 0) {
                return parse(output, program);
            }
            String message = new String(output, StandardCharsets.UTF_8).strip();
            if (message.equals(NOT_FOUND)) {
                return JsonObject.empty();
            }
            throw new IOException("error getting credentials: `%s %s` ended with status %d%s"
                    .formatted(
                            program,
                            action,
                            process.exitValue(),
                            message.isEmpty() ? "" : ": " + Printable.line(message, MESSAGE_CHARACTERS_MAX)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + program);
        } finally {
            process.destroy();
        }
    }

    private static void send(String input, Process process) {
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The helper has ended without reading, and its status says whether it has failed.
        }
    }

    /// The parser's own message could quote a secret.
    private static JsonObject parse(byte[] output, String program) throws IOException {
        try {
            return JsonObject.of(Json.read(output));
        } catch (IOException _) {
            throw new IOException("error getting credentials: %s has printed no JSON".formatted(program));
        }
    }
}
