package io.panal.images.registry;

import io.panal.images.client.OwnRegistry;
import io.panal.images.reference.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// The pushes that a restricted registry expects, each with a secret that its client shows.
///
/// A permit names the tag and the image and ends when the tag is set, because the secret travels unencrypted: who
/// overhears it can only give the tag the meaning that it gets anyway.
final class PushPermits {
    private static final Duration VALIDITY = Duration.ofHours(1);
    private static final String SCHEME = "Bearer ";

    /// The open permits, by the value of the header `Authorization`.
    private final Map<String, Permit> openPermits = new ConcurrentHashMap<>();

    private record Permit(OwnRegistry.Push push, Instant end) {}

    /// @return the secret
    String issue(OwnRegistry.Push push) {
        Instant now = Instant.now();
        openPermits.values().removeIf(permit -> now.isAfter(permit.end()));
        String secret = UUID.randomUUID().toString();
        openPermits.put(SCHEME + secret, new Permit(push, now.plus(VALIDITY)));
        return secret;
    }

    /// Whether a push may be in progress.
    boolean isAnyOpen() {
        Instant now = Instant.now();
        return openPermits.values().stream().anyMatch(permit -> !now.isAfter(permit.end()));
    }

    /// The push to which a request that changes a repository belongs. No push deletes content.
    OwnRegistry.Push require(RegistryExchange exchange, String name) throws RegistryFailure {
        Permit permit = openPermits.get(exchange.header("Authorization"));
        if (permit == null
                || Instant.now().isAfter(permit.end())
                || !permit.push().path().equals(name)
                || exchange.method().equals("DELETE")) {
            throw new RegistryFailure(RegistryFailure.Code.DENIED, name);
        }
        return permit.push();
    }

    /// Checks a manifest before it is stored; a tag uses the permit up.
    void authorizeManifest(RegistryExchange exchange, String name, String selector, Digest digest) throws RegistryFailure {
        OwnRegistry.Push push = require(exchange, name);
        boolean isAllowed = push.manifests().contains(digest.toString())
                && (selector.equals(digest.toString())
                        || (selector.equals(push.tag()) && openPermits.remove(exchange.header("Authorization")) != null));
        if (!isAllowed) {
            throw new RegistryFailure(RegistryFailure.Code.DENIED, name + ":" + selector);
        }
    }
}
