package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.model.StackRecord.StackRelease;
import java.util.List;
import java.util.Optional;

/// The settings of a service's tasks at one version of its spec. Tasks refer to it by id instead of copying it.
///
/// It exists while the service or one of its tasks refers to it. Only the ways to get the image can change.
///
/// @param hostPorts ports that each task publishes on its own node
/// @param extensions settings of tasks beyond Docker's specification
/// @param registryAuth the credentials for pulling the image; base 64, as the client sent it; empty if none
/// @param managerDigest the digest of the image that a manager had under the spec's tag, for nodes that get none
///     from a registry; empty if the spec has a digest or the manager had no such image
/// @param isPrepared whether a task that is gone has run the `pre_start` commands that run once, and passed
///     its dependencies
/// @param history present if it belongs to no service, and only carries an entry of a stack's history
public record Revision(
        Id<Revision> id,
        Meta meta,
        Id<Service> serviceId,
        TaskSpec spec,
        List<PortConfig> hostPorts,
        Optional<TaskExtensions> extensions,
        String registryAuth,
        String managerDigest,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isPrepared,
        Optional<StackRecord.Sized> history)
        implements Stored<Revision> {
    private static final String STACK_OWNER_PREFIX = "stack/";

    public Revision {
        hostPorts = List.copyOf(hostPorts);
    }

    /// A revision of a service without settings beyond Docker's specification.
    public Revision(
            Id<Revision> id,
            Meta meta,
            Id<Service> serviceId,
            TaskSpec spec,
            List<PortConfig> hostPorts,
            String registryAuth) {
        this(id, meta, serviceId, spec, hostPorts, Optional.empty(), registryAuth, "", false, Optional.empty());
    }

    public static Revision forStackHistory(Id<Revision> id, String stack, StackRecord.Sized entry) {
        return new Revision(
                id,
                Meta.UNSTAMPED,
                historyOwnerId(stack),
                TaskSpec.EMPTY,
                List.of(),
                Optional.empty(),
                "",
                "",
                false,
                Optional.of(entry));
    }

    /// What the carriers of a stack's history have in place of a service's id.
    public static Id<Service> historyOwnerId(String stack) {
        return new Id<>(STACK_OWNER_PREFIX + stack);
    }

    /// Also true if a manager of Panal 0.2.0 has dropped the entry.
    public boolean isStackHistory() {
        return serviceId.value().startsWith(STACK_OWNER_PREFIX);
    }

    /// Returns the name of the stack whose history this revision carries; see [#isStackHistory].
    public String historyStack() {
        return serviceId.value().substring(STACK_OWNER_PREFIX.length());
    }

    public Optional<StackRelease> release() {
        return history.isPresent() && history.get().content() instanceof StackRelease release
                ? Optional.of(release)
                : Optional.empty();
    }

    /// Whether tasks of this revision also match another spec of the service.
    public boolean matches(ServiceSpec other) {
        return spec.equals(other.taskTemplate())
                && hostPorts.equals(other.hostPorts())
                && extensions.equals(other.extensions().taskExtensions());
    }

    /// Whether a rollback needs this revision, because nothing else has its login, or the image that its tag
    /// meant.
    public boolean isKeptForRollbackOf(Service service) {
        return !(managerDigest.isEmpty() && registryAuth.isEmpty())
                && service.previousSpec().filter(this::matches).isPresent();
    }

    /// The image's name as the spec has it; empty if there is none.
    public String imageName() {
        return spec.image();
    }

    public Revision withRegistryAuth(String credentials) {
        return new Revision(
                id, meta, serviceId, spec, hostPorts, extensions, credentials, managerDigest, isPrepared, history);
    }

    public Revision withManagerDigest(String digest) {
        return new Revision(
                id, meta, serviceId, spec, hostPorts, extensions, registryAuth, digest, isPrepared, history);
    }

    public Revision markPrepared() {
        return new Revision(
                id, meta, serviceId, spec, hostPorts, extensions, registryAuth, managerDigest, true, history);
    }

    @Override
    public Revision withMeta(Meta stamp) {
        return new Revision(
                id, stamp, serviceId, spec, hostPorts, extensions, registryAuth, managerDigest, isPrepared, history);
    }
}
