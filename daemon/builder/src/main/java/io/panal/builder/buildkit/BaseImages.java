package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress;
import io.panal.images.transfer.Puller;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Finds or pulls the base images of one build, for both BuildKit and the classic builder.
///
/// A base image for a foreign platform is stored in the build cache, and never replaces the tag of the image that
/// runs on this host.
public final class BaseImages implements Build.BaseImageResolver {
    /// Pulls base images into this host's image store.
    private final LocalImages images;
    private final ImageStore store;
    /// Looks up stored images by name or ID.
    private final Builds builds;
    /// Forces a registry query even for locally stored images (`--pull`).
    private final boolean alwaysPulls;
    /// Runs image pulls with the build client's credentials and progress display.
    private final PullRunner client;
    /// Keeps a build from pulling the same base image twice. Holds the names under which the pulled images are
    /// cached.
    private final Set<String> pulledImages = ConcurrentHashMap.newKeySet();

    /// Runs image pulls with the build client's credentials, and reports the progress to that client.
    public interface PullRunner {
        /// Runs `pull` with the client's credentials for the registry of `name`.
        void run(Reference name, Pull pull) throws IOException, InterruptedException;
    }

    /// A callback that pulls a base image with the given registry credentials, and reports progress.
    public interface Pull {
        /// Pulls the image, and blocks until the image is stored.
        void run(RegistryCredentials credentials, Consumer<PullProgress> progress)
                throws IOException, InterruptedException;
    }

    /// Creates the base image provider for one build.
    ///
    /// @param alwaysPulls whether to query the registry even for locally stored images (`--pull`)
    public BaseImages(LocalImages images, Builds builds, boolean alwaysPulls, PullRunner client) {
        this.images = images;
        this.store = images.store();
        this.builds = builds;
        this.alwaysPulls = alwaysPulls;
        this.client = client;
    }

    @Override
    public StoredImage image(String name, Optional<Platform> requestedPlatform)
            throws IOException, InterruptedException {
        Platform platform = requestedPlatform.orElse(BuildPlatform.NATIVE);
        Optional<StoredImage> tagged = builds.find(name);
        if (tagged.isPresent()) {
            tagged = Optional.of(selectPlatform(tagged.get(), platform));
        }
        boolean isId = name.startsWith("sha256:");
        boolean fits =
                tagged.isPresent() && (requestedPlatform.isEmpty() || isId || matchesPlatform(tagged.get(), platform));
        boolean takesTag = platform.equals(BuildPlatform.NATIVE) && (tagged.isEmpty() || fits);
        String cacheName = ImageStore.BUILD_STEP + "base-"
                + Digest.of(name + " " + platform).hex();
        Optional<StoredImage> stored = fits || takesTag ? tagged : store.find(cacheName);
        if (stored.isPresent() && (!alwaysPulls || isId)) {
            return stored.get();
        }
        if (!pulledImages.contains(cacheName)) {
            Reference reference = parseReference(name);
            client.run(reference, (credentials, progress) -> {
                if (takesTag) {
                    var _ = images.pull(reference, credentials, progress);
                } else {
                    images.pullAs(cacheName, new Puller.Order(reference, credentials, platform), progress);
                }
            });
            pulledImages.add(cacheName);
        }
        return (takesTag ? builds.find(name) : store.find(cacheName))
                .orElseThrow(() -> new BuildException("No such image: " + name));
    }

    private static Reference parseReference(String name) throws BuildException {
        try {
            return Reference.parse(name).withDefaultTag();
        } catch (InvalidReferenceException wrong) {
            throw new BuildException("failed to parse stage name \"%s\": %s".formatted(name, wrong.getMessage()));
        }
    }

    private boolean matchesPlatform(StoredImage image, Platform platform) throws IOException {
        Platform stored = store.platform(image);
        return stored.architecture().isEmpty() || platform.canRun(stored);
    }

    /// Returns the variant of a multi-platform image that best matches `platform`, or else the first variant.
    /// Returns a single-platform image unchanged.
    private StoredImage selectPlatform(StoredImage image, Platform platform) throws IOException {
        List<StoredImage> members = store.platformImages(image);
        if (members.size() < 2) {
            return image;
        }
        Map<String, Platform> platforms = new HashMap<>();
        for (StoredImage member : members) {
            platforms.put(member.digest(), store.platform(member));
        }
        StoredImage chosen = platform.best(members, member -> Optional.ofNullable(platforms.get(member.digest())))
                .orElse(members.getFirst());
        String name = ImageStore.BUILD_RESULT + Digest.of(chosen.digest()).hex();
        try (ImageImport making = store.beginImport()) {
            return making.complete(
                    List.of(name), chosen.digest(), store.manifest(chosen).mediaType(), chosen.digest());
        }
    }
}
