package io.panal.images.registry;

import io.panal.images.client.OwnRegistry;
import io.panal.images.reference.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the announced pushes that a restricted registry accepts, each with a secret bearer token.
///
/// A permit names the tag and the image, and ends when the tag is set, because the token travels unencrypted: an
/// eavesdropper can only point the tag to the announced image.
final class PushPermits {
    /// The lifetime of a token that authorizes a push to the registry.
    private static final Duration VALIDITY = Duration.ofHours(1);
    /// The prefix of a push token in the `Authorization` header.
    private static final String SCHEME = "Bearer ";

    /// The unused authorizations to push an image to the registry, by the value of the `Authorization` header.
    private final Map<String, Permit> openPermits = new ConcurrentHashMap<>();

    /// The permission for one image push to a restricted registry, with the expiry time.
    private record Permit(OwnRegistry.Push push, Instant end) {}

    /// Issues a permit for one push, valid for an hour.
    ///
    /// @return the secret bearer token
    String issue(OwnRegistry.Push push) {
        Instant now = Instant.now();
        openPermits.values().removeIf(permit -> now.isAfter(permit.end()));
        String secret = UUID.randomUUID().toString();
        openPermits.put(SCHEME + secret, new Permit(push, now.plus(VALIDITY)));
        return secret;
    }

    /// Returns whether an unexpired permit exists, so that a push may be in progress.
    boolean isAnyOpen() {
        Instant now = Instant.now();
        return openPermits.values().stream().anyMatch(permit -> !now.isAfter(permit.end()));
    }

    /// Authorizes a write request to the registry repository `name` by the request's bearer token. Returns the
    /// image push for which the token was issued. `DELETE` is never allowed.
    ///
    /// @throws RegistryFailure 403 without a valid token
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

    /// Checks that the request's push token allows storing this manifest. The token becomes invalid once the tag
    /// is set.
    ///
    /// @throws RegistryFailure 403 if the token was not issued for this manifest or tag
    void authorizeManifest(RegistryExchange exchange, String name, String selector, Digest digest)
            throws RegistryFailure {
        OwnRegistry.Push push = require(exchange, name);
        boolean isAllowed = push.manifests().contains(digest.toString())
                && (selector.equals(digest.toString())
                        || (selector.equals(push.tag())
                                && openPermits.remove(exchange.header("Authorization")) != null));
        if (!isAllowed) {
            throw new RegistryFailure(RegistryFailure.Code.DENIED, name + ":" + selector);
        }
    }
}
