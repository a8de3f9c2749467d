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

/// Tells the leader which image this manager has under a tag that a service names without a digest.
///
/// The spec stays as its client sent it, and the nodes ask the registry. This manager asks it only with a login
/// and without such an image: once the login has expired, nodes get the image from each other by that digest.
public final class ManagerDigests {
    private final Store store;
    private final MovedTags.Digests registries;

    public ManagerDigests(Store store, MovedTags.Digests registries) {
        this.registries = registries;
        this.store = store;
    }

    /// The images of this host.
    @FunctionalInterface
    public interface Store {
        Optional<String> digestOf(Reference tag) throws IOException;
    }

    /// Leaves commands about other things unchanged.
    Command addDigest(Command command) throws IOException {
        if (command instanceof Command.CreateService create) {
            return create.withManagerDigest(resolveDigest(imageOf(create.spec()), create.registryAuth()));
        }
        return command instanceof Command.UpdateService update
                ? update.withManagerDigest(resolveDigest(imageOf(update.spec()), update.registryAuth()))
                : command;
    }

    /// On Docker, an image without a registry has no digest, so a forced update deploys its newest build.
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
