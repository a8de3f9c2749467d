package io.panal.images.mirror;

import io.panal.images.client.Access;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.debian.DebianImages;
import io.panal.images.layout.OciLayout;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.registry.Upstream;
import io.panal.images.transfer.Pusher;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Fills a mirror with images of the public registry (Docker Hub). Only if the registry does not respond at
/// all, builds substitutes from Debian's packages with [DebianImages].
public final class PublicImages implements Upstream {
    private static final System.Logger LOG = System.getLogger(PublicImages.class.getName());
    /// The time for which a resolved tag is cached, and for which an unreachable public registry is not retried.
    private static final Duration CACHE_VALIDITY = Duration.ofMinutes(1);

    /// Pulls from Docker Hub, and pushes to the mirror.
    private final RegistryClient client;
    /// The directory for substitute images built from Debian packages.
    private final Path cache;
    /// The maximum image size and minimum free space for the mirror's downloads.
    private final MirrorDiskLimits diskLimits;
    /// The time source for cache expiry and retry delays.
    private final InstantSource clock;
    /// The digests recently resolved at Docker Hub, by `path:tag`.
    private final Map<String, CachedTag> tagCache = new ConcurrentHashMap<>();
    /// The time until which Docker Hub is not contacted, after being unreachable.
    private volatile Instant skipRegistryUntil = Instant.MIN;

    /// The digest that a tag had in the public registry, and the time at which this cache entry expires.
    private record CachedTag(Optional<Digest> digest, Instant until) {}

    /// Creates the upstream source for a mirror of Docker Hub.
    ///
    /// @param cache the directory for images built from packages
    /// @param diskLimits the limits for downloads
    public PublicImages(RegistryClient client, Path cache, MirrorDiskLimits diskLimits, InstantSource clock) {
        this.diskLimits = diskLimits;
        this.client = client;
        this.cache = cache;
        this.clock = clock;
    }

    @Override
    public void fetchInto(String registry, String path, String tag, boolean isHere) throws IOException {
        Instant now = clock.instant();
        String key = path + ":" + tag;
        CachedTag last = tagCache.get(key);
        if (last != null && now.isBefore(last.until)) {
            return;
        }
        Reference mirrorName = new Reference(registry, path, Optional.of(tag), Optional.empty());
        if (now.isAfter(skipRegistryUntil)) {
            try {
                Reference publicName =
                        new Reference(Reference.DEFAULT_DOMAIN, path, Optional.of(tag), Optional.empty());
                Optional<Digest> digest = copy(publicName, mirrorName, last == null ? Optional.empty() : last.digest);
                tagCache.put(key, new CachedTag(digest, now.plus(CACHE_VALIDITY)));
                return;
            } catch (RegistryException failure) {
                if (!failure.isSilent()) {
                    throw failure;
                }
                skipRegistryUntil = clock.instant().plus(CACHE_VALIDITY);
                LOG.log(Level.INFO, () -> "public registry does not respond reason=" + failure.getMessage());
            }
        }
        if (!isHere) {
            buildAndPushSubstitute(path, tag, mirrorName);
        }
    }

    /// Copies an image from the public registry to the mirror, unless the tag still has the previous digest.
    /// Returns the tag's current digest.
    private Optional<Digest> copy(Reference publicName, Reference mirrorName, Optional<Digest> previousDigest)
            throws IOException {
        Repository repository = client.repository(publicName, RegistryCredentials.anonymous(), Access.PULL);
        Optional<Digest> currentDigest =
                repository.resolve(publicName.selector()).map(Descriptor::digest);
        if (currentDigest.isPresent() && currentDigest.equals(previousDigest)) {
            return currentDigest;
        }
        RemoteContent content =
                RemoteContent.of(repository, currentDigest.map(Digest::toString).orElse(publicName.selector()));
        diskLimits.requireSpace(content.sizeBytes());
        Pusher.Order order = new Pusher.Order(mirrorName, content.target(), RegistryCredentials.anonymous());
        Descriptor _ = new Pusher(client, content).push(order, _ -> {});
        return Optional.of(content.target().digest());
    }

    /// Builds a stand-in for a Docker Hub image from Debian packages, and pushes the result to the mirror. Does
    /// nothing without a recipe.
    private void buildAndPushSubstitute(String path, String tag, Reference mirrorName) throws IOException {
        Optional<OciLayout> image = DebianImages.find(path, tag, cache, _ -> {});
        if (image.isPresent()) {
            Descriptor pushed = DebianImages.push(image.get(), mirrorName, client);
            LOG.log(
                    Level.INFO,
                    () -> "image made from packages path=%s tag=%s digest=%s".formatted(path, tag, pushed.digest()));
        }
    }
}
