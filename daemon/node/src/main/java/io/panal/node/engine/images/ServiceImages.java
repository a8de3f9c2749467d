package io.panal.node.engine.images;

import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.sharing.NeededImages;
import io.panal.gate.Caller;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Resolves this node's local images for the swarm's services, and lists the images that services need. Only
/// managers have the services' specs.
public final class ServiceImages {
    private final Swarm swarm;
    private final LocalImages images;

    /// Creates a lookup over this node's image store and copy of the cluster state.
    public ServiceImages(Swarm swarm, LocalImages images) {
        this.swarm = swarm;
        this.images = images;
    }

    /// Resolves an image name to a digest in this manager's store; empty on a worker, or if the image is missing.
    ///
    /// Clients need the digest to pin a service's image. A registry cannot supply the digest of an image that was
    /// built or loaded here.
    Optional<Puller.Resolved> resolve(Reference name) throws IOException {
        Optional<StoredImage> here =
                swarm.localView().isEmpty() ? Optional.empty() : images.store().find(name.storeName());
        if (here.isEmpty() || isOutdated(name, here.get()) || isHidden(here.get())) {
            return Optional.empty();
        }
        ImageConfiguration image = here.get().configuration();
        String stack = image.labels().getOrDefault(StackImageNames.STACK_LABEL, "");
        if (Caller.isLimited()
                && !stack.isEmpty()
                && !Caller.current().user().orElseThrow().rights().canView(stack)) {
            return Optional.empty();
        }
        // The scheduler may place an image without a platform on any node.
        List<Platform> platforms = image.architecture().isEmpty()
                ? List.of()
                : List.of(new Platform(image.operatingSystem(), image.architecture(), ""));
        return Optional.of(new Puller.Resolved(images.descriptor(here.get()), platforms));
    }

    /// Returns the digest of the local image with this tag; empty if this node has no complete image with the tag,
    /// or an outdated one.
    public Optional<String> digestOf(Reference tag) throws IOException {
        Optional<StoredImage> here = images.store().findIntact(tag.storeName());
        return here.isEmpty() || isOutdated(tag, here.get()) || isHidden(here.get())
                ? Optional.empty()
                : here.map(StoredImage::digest);
    }

    /// Returns whether the caller is a deployer, and this manager has pulled the image for a task, maybe with a login.
    private boolean isHidden(StoredImage image) {
        ImageStore store = images.store();
        return Caller.isLimited()
                && store.cached().isTracked(image.digest())
                && store.stackOf(image.digest()).isEmpty()
                && !image.isSubstitute();
    }

    /// Returns whether this manager has an image with this digest that an administrator has put there, or a build.
    public boolean isProvided(String digest) {
        ImageStore store = images.store();
        return store.nameOf(digest).isPresent()
                && (!store.cached().isTracked(digest)
                        || !store.stackOf(digest).isEmpty()
                        || store.isSubstitute(digest));
    }

    /// Returns whether the tag has moved on elsewhere since this manager pulled, pushed or ran its image: a service
    /// has another digest for it, which no user has made or pulled here. A registry's refusal or outage must not
    /// return that service to the older image.
    private boolean isOutdated(Reference name, StoredImage image) {
        if (name.digest().isPresent() || !image.names().contains(name.name() + "@" + image.digest())) {
            return false;
        }
        String tag = name.withDefaultTag().storeName();
        List<String> pinned = swarm.localView().stream()
                .flatMap(view -> view.services().all().stream())
                .map(service -> service.spec().taskTemplate().image())
                .filter(reference -> ImageNames.hasDigest(reference)
                        && NeededImages.key(ImageNames.withoutDigest(reference)).equals(tag))
                .map(NeededImages::key)
                .toList();
        ImageStore store = images.store();
        return !pinned.isEmpty()
                && !pinned.contains(image.digest())
                && pinned.stream()
                        .allMatch(digest ->
                                store.nameOf(digest).isEmpty() || store.cached().isTracked(digest));
    }

    /// Identifies the images that a prune must keep, because services need the images now or for a rollback. This
    /// node may have the only copy.
    Set<String> neededImageKeys() {
        return swarm.localView().<Set<String>>map(NeededImages::of).orElse(Set.of());
    }
}
