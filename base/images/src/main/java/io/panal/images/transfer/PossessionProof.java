package io.panal.images.transfer;

import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.client.RetryDelays;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.security.MessageDigest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Keeps a deployer's registry from obtaining this host's layers by naming their digests: a stored blob counts for a
/// pull only if it has come from the same repository, or the origin sends it once more. Thread-safe.
final class PossessionProof {
    private static final int BUFFER_BYTES = 128 << 10;

    private final Origin origin;
    private final Predicate<String> isKnown;
    private final Set<Digest> proven = ConcurrentHashMap.newKeySet();

    private PossessionProof(Origin origin, Predicate<String> isKnown) {
        this.origin = origin;
        this.isKnown = isKnown;
    }

    /// Returns the proof that a pull needs, which is none for an administrator's.
    static PossessionProof of(Puller.Order order, Origin origin, ContentSink sink) throws IOException {
        return new PossessionProof(
                origin,
                order.credentials() instanceof RegistryCredentials.Confined
                        ? sink.findPartsOfRepository(order.name())::contains
                        : _ -> true);
    }

    /// Returns whether the pull may use an unpacked layer with this ChainID unchecked.
    boolean mayReuse(String chain) {
        return isKnown.test(chain);
    }

    /// Has the origin show that it has a blob which this host has stored.
    void require(Descriptor blob) throws IOException {
        if (isKnown.test(blob.digest().toString()) || proven.contains(blob.digest())) {
            return;
        }
        for (int failures = 1; ; failures++) {
            try {
                verify(blob);
                proven.add(blob.digest());
                origin.onStored(blob);
                return;
            } catch (InterruptedIOException stopped) {
                throw stopped;
            } catch (IOException failure) {
                RetryDelays.sleep(origin.retryDelay(blob, failures, failure).orElseThrow(() -> failure));
            }
        }
    }

    private void verify(Descriptor blob) throws IOException {
        MessageDigest hasher = blob.digest().hasher();
        try (InputStream body = origin.blob(blob, 0)) {
            byte[] chunk = new byte[BUFFER_BYTES];
            long received = 0;
            for (int count; received <= blob.size() && (count = body.read(chunk)) >= 0; received += count) {
                hasher.update(chunk, 0, count);
            }
        }
        if (!blob.digest().matches(hasher.digest())) {
            throw RegistryException.invalid("filesystem layer verification failed for digest " + blob.digest());
        }
    }
}
