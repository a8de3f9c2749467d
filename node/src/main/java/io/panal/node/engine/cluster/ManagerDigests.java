package io.panal.node.engine.cluster;

import io.panal.core.manager.control.Command;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.ServiceSpec;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.node.images.RegistryAuth;
import java.io.IOException;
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
    Command added(Command command) throws IOException {
        if (command instanceof Command.CreateService create) {
            return create.withManagerDigest(digest(create.spec(), create.registryAuth()));
        }
        return command instanceof Command.UpdateService update
                ? update.withManagerDigest(digest(update.spec(), update.registryAuth()))
                : command;
    }

    private String digest(ServiceSpec spec, String login) throws IOException {
        try {
            Reference name = Reference.parse(spec.taskTemplate()
                    .containerSpec()
                    .map(ContainerSpec::image)
                    .orElse(""));
            if (name.digest().isPresent()) {
                return "";
            }
            Optional<String> stored = store.digestOf(name.taggedByDefault());
            return stored.isPresent() || RegistryAuth.read(login).equals(RegistryCredentials.anonymous())
                    ? stored.orElse("")
                    : registries.resolve(name, login).target().digest().toString();
        } catch (InvalidReferenceException | HttpRefusal _) {
            return "";
        }
    }
}
