package io.panal.node.engine.cluster;

import io.panal.core.manager.control.Command;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.node.images.RegistryAuth;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Adds to service commands the digest that this manager has for an image tag, if the spec has no digest.
///
/// The spec stays unchanged, and nodes still query the registry. The manager queries the registry only if the
/// request has credentials and the image is not local. After the credentials expire, nodes use the digest to fetch
/// the image from each other.
public final class ManagerDigests {
    private final Store store;
    private final MovedTags.Digests registries;

    /// Creates a resolver that tries the local image store first, and then the registries.
    public ManagerDigests(Store store, MovedTags.Digests registries) {
        this.registries = registries;
        this.store = store;
    }

    /// Looks up digests in this host's image store.
    @FunctionalInterface
    public interface Store {
        /// Returns the digest of the local image with the given tag, or empty if there is no such image.
        Optional<String> digestOf(Reference tag) throws IOException;
    }

    /// Returns a service create or update command with this manager's image digest. Returns other commands
    /// unchanged.
    Command addDigest(Command command) throws IOException {
        if (command instanceof Command.CreateService create) {
            return create.withManagerDigest(resolveDigest(imageOf(create.spec()), create.registryAuth()));
        }
        return command instanceof Command.UpdateService update
                ? update.withManagerDigest(resolveDigest(imageOf(update.spec()), update.registryAuth()))
                : command;
    }

    /// Warns if a forced update keeps a pinned digest although this manager has a different image under the tag.
    ///
    /// Docker users expect otherwise: there, an image without a registry has no digest, so a forced update deploys
    /// the newest build.
    List<String> warnings(Command command, View view) throws IOException {
        if (!(command instanceof Command.UpdateService update)) {
            return List.of();
        }
        String image = imageOf(update.spec());
        long forced = update.spec().taskTemplate().forceUpdate();
        boolean isRestart = view.services().find(update.id()).stream()
                .map(Service::spec)
                .anyMatch(stored ->
                        imageOf(stored).equals(image) && stored.taskTemplate().forceUpdate() < forced);
        String[] parts = image.split("@", 2);
        String stored = isRestart && parts.length == 2 ? resolveDigest(parts[0], "") : "";
        return stored.isEmpty() || stored.equals(parts[1])
                ? List.of()
                : List.of(
                        "the service keeps its image, although this manager has another %1$s: `--image %1$s` deploys the newest"
                                .formatted(parts[0]));
    }

    private static String imageOf(ServiceSpec spec) {
        return spec.taskTemplate().image();
    }

    /// Returns the digest for an image tag, or an empty string if the reference is already pinned or cannot be
    /// resolved.
    private String resolveDigest(String image, String registryAuth) throws IOException {
        try {
            Reference name = Reference.parse(image);
            if (name.digest().isPresent()) {
                return "";
            }
            Optional<String> stored = store.digestOf(name.withDefaultTag());
            return stored.isPresent() || RegistryAuth.read(registryAuth).equals(RegistryCredentials.anonymous())
                    ? stored.orElse("")
                    : registries.resolve(name, registryAuth).target().digest().toString();
        } catch (InvalidReferenceException | HttpRefusal _) {
            return "";
        }
    }
}
