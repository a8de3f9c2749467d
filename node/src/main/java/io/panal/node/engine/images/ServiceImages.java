package io.panal.node.engine.images;

import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.StoredImage;
import io.panal.core.sharing.NeededImages;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// This node's images as used by the swarm's services; only managers know the services.
public final class ServiceImages {
    private final Swarm swarm;
    private final LocalImages images;

    public ServiceImages(Swarm swarm, LocalImages images) {
        this.swarm = swarm;
        this.images = images;
    }

    /// Resolves a name to a digest on this manager. Clients ask for the digest to store in a service; for an image
    /// that was built or loaded here, no registry knows it.
    Optional<Puller.Resolved> resolve(Reference name) throws IOException {
        Optional<StoredImage> here =
                swarm.localView().isEmpty() ? Optional.empty() : images.store().find(name.storeName());
        if (here.isEmpty()) {
            return Optional.empty();
        }
        ImageConfiguration image = here.get().configuration();
        // The scheduler may place an image without a platform on any node.
        List<Platform> platforms = image.architecture().isEmpty()
                ? List.of()
                : List.of(new Platform(image.operatingSystem(), image.architecture(), ""));
        return Optional.of(new Puller.Resolved(images.descriptor(here.get()), platforms));
    }

    public Optional<String> digestOf(Reference tag) throws IOException {
        return images.store().findIntact(tag.storeName()).map(StoredImage::digest);
    }

    /// The keys of the images that services and their rollbacks need: this may be the only node that has them.
    Set<String> neededImageKeys() {
        return swarm.localView().<Set<String>>map(NeededImages::of).orElse(Set.of());
    }
}
