package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.text.ImageNames;
import io.panal.core.access.Stacks;
import io.panal.core.manager.control.Command;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.node.images.RegistryAuth;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Resolves a service's image tag to a digest on this manager, and attaches the digest to the create or update
/// command. Applies only if the spec has no digest.
///
/// The spec stays unchanged, and nodes still query the registry. The manager queries the registry only if the
/// request has credentials and the image is not local. After the credentials expire, nodes use the digest to fetch
/// the image from each other.
public final class ManagerDigests {
    /// Looks up the digest of a tag among this manager's local images.
    private final Store store;
    /// Resolves an image tag to a digest at the registry.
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

    /// Resolves the image tag of a service create or update command on this manager, and returns the command with
    /// the image's digest attached. Returns other commands unchanged.
    Command addDigest(Command command) throws IOException {
        if (command instanceof Command.CreateService create) {
            return create.withManagerDigest(resolveDigest(imageOf(create.spec()), create.registryAuth()));
        }
        return command instanceof Command.UpdateService update
                ? update.withManagerDigest(resolveDigest(imageOf(update.spec()), update.registryAuth()))
                : command;
    }

    /// Lets `service update --force` run this manager's newer build of the service's tag, if no registry has the
    /// digest that the service runs. Docker gives such an image no digest, and so runs the newest build.
    Command followLocalBuild(Command command, View view) throws IOException {
        if (!(command instanceof Command.UpdateService update)) {
            return command;
        }
        Optional<String> newer = findOtherBuild(update, view);
        if (newer.isEmpty() || isDeliberate(update, newer.get(), view)) {
            return command;
        }
        JsonNode spec = Codec.JSON.tree(update.spec());
        spec.withObject("/TaskTemplate/ContainerSpec").put("Image", newer.get());
        return update.withSpec(Codec.JSON.bind(spec, ServiceSpec.class));
    }

    /// Warns that `service update --force` does not deploy this manager's different image with the same tag.
    List<String> warnings(Command command, View view) throws IOException {
        if (!(command instanceof Command.UpdateService update)) {
            return List.of();
        }
        return findOtherBuild(update, view).stream()
                .map(ImageNames::withoutDigest)
                .map(
                        "the service keeps its image, although this manager has another %1$s: `--image %1$s` deploys the newest"
                                ::formatted)
                .toList();
    }

    /// Returns the pinned name of this manager's image, if a forced update keeps another digest of the same tag.
    private Optional<String> findOtherBuild(Command.UpdateService update, View view) throws IOException {
        String image = imageOf(update.spec());
        long forced = update.spec().taskTemplate().forceUpdate();
        boolean isRestart = view.services().find(update.id()).stream()
                .map(Service::spec)
                .anyMatch(stored ->
                        imageOf(stored).equals(image) && stored.taskTemplate().forceUpdate() < forced);
        String[] parts = image.split("@", 2);
        String stored = isRestart && parts.length == 2 ? resolveDigest(parts[0], "") : "";
        return stored.isEmpty() || stored.equals(parts[1]) ? Optional.empty() : Optional.of(parts[0] + "@" + stored);
    }

    /// Returns whether a service's digest is somebody's choice: a user's, a registry's, or that of a rollback
    /// from the newer image.
    private boolean isDeliberate(Command.UpdateService update, String newer, View view) {
        Service service = view.services().require(update.id());
        String image = imageOf(update.spec());
        String tagged = ImageNames.withoutDigest(image);
        boolean isWritten = !ImageNames.withDefaultTag(tagged).equals(tagged)
                || ImageNames.hasDigest(service.spec().labels().getOrDefault("com.docker.stack.image", ""));
        boolean wasDeployed = view.revisionsOf(service.id()).stream()
                        .anyMatch(revision -> revision.imageName().equals(newer))
                || new StackHistory(Stacks.of(service, view), view).hasImage(newer);
        String login = update.registryAuth().isEmpty()
                ? view.revisions().require(service.revision()).registryAuth()
                : update.registryAuth();
        return isWritten || wasDeployed || isInRegistry(image, login);
    }

    private boolean isInRegistry(String image, String login) {
        try {
            Puller.Resolved _ = registries.resolve(Reference.parse(image), login);
            return true;
        } catch (InvalidReferenceException | IOException _) {
            return false;
        }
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
