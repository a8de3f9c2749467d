package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Secret;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The `KEY=VALUE` lines of a swarm secret that holds credentials for a DNS provider or an external ACME account.
public final class ProviderCredentials {
    /// The name of the swarm secret, for error messages.
    private final String secret;
    /// The secret's `KEY=VALUE` entries.
    private final Map<String, String> values = new TreeMap<>();

    ProviderCredentials(String secret, String text) {
        this.secret = secret;
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2 && !parts[0].startsWith("#"))
                .forEach(parts -> values.put(parts[0].strip(), parts[1].strip()));
    }

    /// Parses the `KEY=VALUE` lines of the named swarm secret.
    static ProviderCredentials of(String name, View view) throws IOException {
        Secret secret = view.secretNamed(name).orElseThrow(() -> new IOException("secret not found: " + name));
        return new ProviderCredentials(
                name, new String(Base64.getDecoder().decode(secret.spec().data()), UTF_8));
    }

    /// Validates the secrets that an update of the swarm's HTTPS settings refers to, without contacting a server.
    ///
    /// @return the rejection; empty if the secrets are usable, and for other commands
    public static Optional<Response> validateSettings(Command command, View view) {
        try {
            if (command instanceof Command.UpdateCluster update) {
                var settings = new HttpsSettings(update.spec().labels());
                var _ = AcmeClient.ExternalAccountBinding.of(settings, view);
                for (String name : settings.dnsSecrets().values()) {
                    var _ = DnsProvider.of(of(name, view));
                }
            }
            return Optional.empty();
        } catch (IOException wrong) {
            return Optional.of(new Response.Refused(String.valueOf(wrong.getMessage())));
        }
    }

    /// Returns the value of a `KEY=VALUE` line in the secret, if present.
    Optional<String> find(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /// Returns the value of a key, which must match a pattern.
    ///
    /// @param meaning the end of the message "needs a line KEY=... with"
    /// @throws IOException whose message reveals nothing of the secret
    String require(String key, String pattern, String meaning) throws IOException {
        return find(key)
                .filter(value -> value.matches(pattern))
                .orElseThrow(() -> invalidSecretError("needs a line %s=... with %s".formatted(key, meaning)));
    }

    /// Parses a key's value as a name server's `HOST[:PORT]`, with port 53 by default. The host is not resolved.
    InetSocketAddress requireNameServer(String key) throws IOException {
        URI address = URI.create(
                "dns://" + require(key, "([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:[0-9]{1,5})?", "HOST or HOST:PORT"));
        return InetSocketAddress.createUnresolved(address.getHost(), address.getPort() < 0 ? 53 : address.getPort());
    }

    /// Parses the optional wait between a TXT record's arrival at the name servers and its validation.
    Optional<Duration> findPropagationDelay() throws IOException {
        String key = "DNS_PROPAGATION_SECONDS";
        return find(key).isEmpty()
                ? Optional.empty()
                : Optional.of(Duration.ofSeconds(Long.parseLong(require(key, "[0-9]{1,4}", "a number up to 9999"))));
    }

    IOException invalidSecretError(String reason) {
        return new IOException("secret %s %s".formatted(secret, reason));
    }
}
