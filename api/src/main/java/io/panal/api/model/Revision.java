package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.model.StackRecord.StackRelease;
import java.util.List;
import java.util.Optional;

/// The task settings of a version of a service's spec. Tasks refer to the revision by id instead of copying the
/// spec.
///
/// A revision exists while the service or any task refers to the revision. Of the settings, only the means of
/// getting the image can change.
///
/// @param hostPorts the ports that each task publishes in host mode
/// @param extensions the task settings beyond Docker's specification
/// @param registryAuth the credentials for pulling the image, in Base64 as sent by the client; empty if none
/// @param managerDigest the digest of the image that a manager had under the spec's tag, for nodes that get no
///     image from a registry; empty if the spec has a digest or the manager had no such image
/// @param isPrepared whether a task, since deleted, has passed the dependencies and run the run-once `pre_start`
///     commands
/// @param history the entry of a stack's history; present only in a revision that belongs to no service
/// @param hasResponded whether a task has responded to its probe without a 5xx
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
        Optional<StackRecord.Sized> history,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasResponded)
        implements Stored<Revision> {
    /// The prefix of the pseudo service id, `stack/NAME`, that marks a revision as an entry of a stack's history.
    private static final String STACK_OWNER_PREFIX = "stack/";

    public Revision {
        hostPorts = List.copyOf(hostPorts);
    }

    /// Creates a revision for a service without settings beyond Docker's specification.
    public Revision(
            Id<Revision> id,
            Meta meta,
            Id<Service> serviceId,
            TaskSpec spec,
            List<PortConfig> hostPorts,
            String registryAuth) {
        this(id, meta, serviceId, spec, hostPorts, Optional.empty(), registryAuth, "", false, Optional.empty(), false);
    }

    /// Creates a revision that belongs to no service and only stores an entry of a stack's history.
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
                Optional.of(entry),
                false);
    }

    /// Returns the pseudo service id `stack/NAME`, under which a stack's deployment history is stored as
    /// revisions.
    public static Id<Service> historyOwnerId(String stack) {
        return new Id<>(STACK_OWNER_PREFIX + stack);
    }

    /// Returns whether this object belongs to a stack's deployment history rather than to a service. Stays true
    /// even if a manager of Panal 0.2.0 has dropped the stored history entry.
    public boolean isStackHistory() {
        return serviceId.value().startsWith(STACK_OWNER_PREFIX);
    }

    /// Returns the stack's name, for a revision that stores a stack's deployment history; see [#isStackHistory].
    public String historyStack() {
        return serviceId.value().substring(STACK_OWNER_PREFIX.length());
    }

    /// Returns the recorded stack deployment that this object stores. Returns empty if this object is an ordinary
    /// service revision, or stores another kind of stack history.
    public Optional<StackRelease> release() {
        return history.isPresent() && history.get().content() instanceof StackRelease release
                ? Optional.of(release)
                : Optional.empty();
    }

    /// Returns whether a service spec has the same task settings as this revision, so that existing tasks need no
    /// replacement.
    public boolean matches(ServiceSpec other) {
        return spec.equals(other.taskTemplate())
                && hostPorts.equals(other.hostPorts())
                && extensions.equals(other.extensions().taskExtensions());
    }

    /// Returns whether this revision must be kept for a rollback of the service. That is the case if the revision
    /// holds the previous spec's registry credentials, resolved image digest or probe result, which are stored
    /// nowhere else.
    public boolean isKeptForRollbackOf(Service service) {
        return (hasResponded || !managerDigest.isEmpty() || !registryAuth.isEmpty())
                && service.previousSpec().filter(this::matches).isPresent();
    }

    /// Returns the image reference as written in the spec; empty if there is none.
    public String imageName() {
        return spec.image();
    }

    /// Returns a copy with other Base64 credentials for pulling the image.
    public Revision withRegistryAuth(String credentials) {
        return new Revision(
                id,
                meta,
                serviceId,
                spec,
                hostPorts,
                extensions,
                credentials,
                managerDigest,
                isPrepared,
                history,
                hasResponded);
    }

    /// Returns a copy that records the digest to which the spec's image tag resolves on a manager.
    public Revision withManagerDigest(String digest) {
        return new Revision(
                id,
                meta,
                serviceId,
                spec,
                hostPorts,
                extensions,
                registryAuth,
                digest,
                isPrepared,
                history,
                hasResponded);
    }

    /// Returns a copy whose start conditions are marked as fulfilled: the dependencies were met, and a task has
    /// run the run-once `pre_start` commands.
    public Revision markPrepared() {
        return new Revision(
                id,
                meta,
                serviceId,
                spec,
                hostPorts,
                extensions,
                registryAuth,
                managerDigest,
                true,
                history,
                hasResponded);
    }

    /// Returns a copy which records that a task has responded well.
    public Revision markResponded() {
        return new Revision(
                id,
                meta,
                serviceId,
                spec,
                hostPorts,
                extensions,
                registryAuth,
                managerDigest,
                isPrepared,
                history,
                true);
    }

    @Override
    public Revision withMeta(Meta stamp) {
        return new Revision(
                id,
                stamp,
                serviceId,
                spec,
                hostPorts,
                extensions,
                registryAuth,
                managerDigest,
                isPrepared,
                history,
                hasResponded);
    }
}
