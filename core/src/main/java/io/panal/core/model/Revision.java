package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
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
/// @param isPrepared whether a task that is gone has run the `pre_start` commands that run once
public record Revision(
        Id<Revision> id,
        Meta meta,
        Id<Service> serviceId,
        TaskSpec spec,
        List<PortConfig> hostPorts,
        Optional<TaskExtensions> extensions,
        String registryAuth,
        String managerDigest,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isPrepared)
        implements Stored<Revision> {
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
        this(id, meta, serviceId, spec, hostPorts, Optional.empty(), registryAuth, "", false);
    }

    /// Whether tasks of this revision also match another spec of the service.
    public boolean serves(ServiceSpec other) {
        return spec.equals(other.taskTemplate())
                && hostPorts.equals(other.hostPorts())
                && extensions.equals(other.extensions().ofTask());
    }

    /// Whether a rollback needs this revision, because nothing else has its login, or the image that its tag
    /// meant.
    public boolean isKeptForRollbackOf(Service service) {
        return !(managerDigest.isEmpty() && registryAuth.isEmpty())
                && service.previousSpec().filter(this::serves).isPresent();
    }

    /// The image's name as the spec has it; empty if there is none.
    public String imageName() {
        return spec.image();
    }

    public Revision authorised(String credentials) {
        return new Revision(id, meta, serviceId, spec, hostPorts, extensions, credentials, managerDigest, isPrepared);
    }

    public Revision withManagerDigest(String digest) {
        return new Revision(id, meta, serviceId, spec, hostPorts, extensions, registryAuth, digest, isPrepared);
    }

    public Revision prepared() {
        return new Revision(id, meta, serviceId, spec, hostPorts, extensions, registryAuth, managerDigest, true);
    }

    @Override
    public Revision stamped(Meta stamp) {
        return new Revision(id, stamp, serviceId, spec, hostPorts, extensions, registryAuth, managerDigest, isPrepared);
    }
}
