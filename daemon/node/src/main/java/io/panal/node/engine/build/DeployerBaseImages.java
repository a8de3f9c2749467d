package io.panal.node.engine.build;

import io.panal.api.Hashes;
import io.panal.api.text.StackImageNames;
import io.panal.builder.buildkit.BaseImages;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.containers.images.LocalImages;
import io.panal.containers.plan.Owner;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.access.PrivateImages;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.node.engine.images.RegistryCalls;
import java.io.IOException;
import java.util.Optional;

/// Finds or pulls the images that a deployer's Dockerfile names in `FROM`, `COPY --from` and `RUN --mount`.
///
/// The rules of tasks apply: a registry cannot redirect to the host, a pulled image is collected once unused, and
/// the images of other stacks are refused. Image IDs are not looked up, because a short ID can be guessed.
///
/// @param alwaysPulls whether to query the registry even for a stored image
/// @param client the runner of pulls, which has the user's own credentials
record DeployerBaseImages(LocalImages images, BuildScope scope, boolean alwaysPulls, BaseImages.PullRunner client)
        implements Build.BaseImageResolver {
    @Override
    public StoredImage image(String name, Optional<Platform> platform) throws IOException, InterruptedException {
        Reference reference = RegistryCalls.parseReference(name).withDefaultTag();
        if (name.startsWith("sha256:") || ImageStore.isInternal(reference.storeName())) {
            throw new BuildException(
                    "a deployer's build cannot use the image ID %s: write the image's name".formatted(name));
        }
        Optional<StoredImage> built = findBuilt(reference);
        StoredImage image =
                built.isPresent() ? built.get() : findOrPull(reference, platform.orElse(BuildPlatform.NATIVE));
        image.requireUsableBy(new Owner.Build(true, scope.stack()), name);
        return image;
    }

    /// Finds an image that deployers have built. In the stack `shop`, Compose's name `shop-base` works too.
    private Optional<StoredImage> findBuilt(Reference reference) throws IOException {
        if (reference.domain().equals(StackImageNames.DOMAIN)) {
            return images.store().find(reference.storeName());
        }
        String prefix = StackImageNames.ofCompose(scope.stack(), "");
        String name = reference.familiar();
        return name.startsWith(prefix)
                ? images.store().find(StackImageNames.prefix(scope.stack()) + name.substring(prefix.length()))
                : Optional.empty();
    }

    /// Returns a registry's image. An image for another platform is kept in the stack's cache, and takes no tag.
    private StoredImage findOrPull(Reference reference, Platform platform) throws IOException, InterruptedException {
        boolean isNative = platform.equals(BuildPlatform.NATIVE);
        String name = isNative
                ? reference.storeName()
                : ImageStore.BUILD_STEP + scope.prefix() + "base-" + Hashes.hex(reference + " " + platform);
        if (alwaysPulls || !images.store().has(name) || mayBePrivate(reference, name)) {
            client.run(reference, (login, progress) -> {
                if (isNative) {
                    var order = new Puller.Order(reference, login.confinedIf(true));
                    var _ = images.pull(order, images.registry(order), progress);
                } else {
                    images.pullAs(name, new Puller.Order(reference, login.confinedIf(true), platform), progress);
                }
            });
        }
        return images.store()
                .find(name)
                .orElseThrow(() -> new BuildException("No such image: " + reference.familiar()));
    }

    /// Returns whether this manager may have pulled the stored image with another user's login.
    private boolean mayBePrivate(Reference reference, String name) throws IOException {
        return name.equals(reference.storeName())
                && !PrivateImages.isPublic(reference.storeName())
                && images.store()
                        .find(name)
                        .filter(image -> images.store().cached().isTracked(image.digest()))
                        .isPresent();
    }
}
