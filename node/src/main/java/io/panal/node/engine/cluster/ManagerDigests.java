package io.panal.node.engine.cluster;

import io.panal.core.manager.control.Command;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.ServiceSpec;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.util.Optional;

/// Tells the leader which image this manager has under a tag that a service names without a digest.
///
/// The spec stays as its client sent it, and no registry is asked: the nodes do that.
public final class ManagerDigests {
    private final Store store;

    public ManagerDigests(Store store) {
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
            return create.withManagerDigest(digest(create.spec()));
        }
        return command instanceof Command.UpdateService update
                ? update.withManagerDigest(digest(update.spec()))
                : command;
    }

    private String digest(ServiceSpec spec) throws IOException {
        try {
            Reference name = Reference.parse(spec.taskTemplate()
                    .containerSpec()
                    .map(ContainerSpec::image)
                    .orElse(""));
            return name.digest().isPresent()
                    ? ""
                    : store.digestOf(name.taggedByDefault()).orElse("");
        } catch (InvalidReferenceException _) {
            return "";
        }
    }
}
