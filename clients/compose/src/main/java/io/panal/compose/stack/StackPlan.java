package io.panal.compose.stack;

import io.panal.api.model.Config.ConfigSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.model.Secret.SecretSpec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.compose.tree.Place;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The objects that a swarm must create for a stack, as records of the Engine API with full names such as
/// `shop_web`. Each list is sorted by name; the configs and secrets for copied files come last.
///
/// Services refer to networks, configs and secrets by name. The ids of configs and secrets are empty, because the
/// objects do not exist yet.
///
/// @param name the stack's name, which is the value of [#LABEL] on all objects of the stack
/// @param externals the external objects, which must already exist
/// @param builds the images to build first, in file order
public record StackPlan(
        String name,
        List<NetworkSpec> networks,
        List<ConfigSpec> configs,
        List<SecretSpec> secrets,
        List<ServiceSpec> services,
        List<ExternalObject> externals,
        List<Pin> pins,
        List<ImageBuild> builds) {
    /// The label with which Docker assigns an object to a stack. The value is the stack's name.
    public static final String LABEL = "com.docker.stack.namespace";

    /// The service label in which Docker records the image name from the compose file, without a digest.
    public static final String IMAGE_LABEL = "com.docker.stack.image";

    /// The extension key that replaces `platform` in an exported compose file, because the docker client rejects
    /// `platform`.
    public static final String PLATFORM_KEY = "x-panal-platform";

    /// The placeholder for a planned service's id in the volume names that [#volumes] returns.
    public static final String UNKNOWN_ID = "SERVICE-ID";

    public StackPlan {
        pins = List.copyOf(pins);
        builds = List.copyOf(builds);
        networks = List.copyOf(networks);
        configs = List.copyOf(configs);
        secrets = List.copyOf(secrets);
        services = List.copyOf(services);
        externals = List.copyOf(externals);
    }

    /// Returns the named local volumes of all slots of a planned service. A templated name contains [#UNKNOWN_ID]
    /// in place of the service's id, which is not assigned yet.
    public static List<VolumeUse> volumes(ServiceSpec spec) {
        return VolumeUse.all(Service.create(new Id<>(UNKNOWN_ID), spec, new Id<>(UNKNOWN_ID), Instant.EPOCH))
                .distinct()
                .toList();
    }

    /// A placement constraint that the plan has added to a service, because only one node has the source of a bind
    /// mount.
    ///
    /// @param constraint the added constraint; empty if the service's own constraints exclude that node, so that
    ///     other nodes must have the source
    /// @param data the mount's target, if any service writes to the mount's source
    /// @param place the mount's position in the compose file
    public record Pin(String service, Optional<String> constraint, Optional<String> data, Place place) {}

    /// A network, config or secret with `external: true`, which must exist before the deployment.
    ///
    /// @param name the object's name in the swarm
    /// @param place the position of the definition in the compose file
    public record ExternalObject(Kind kind, String name, Place place) {
        /// The type of an external object that a stack refers to.
        public enum Kind {
            NETWORK,
            CONFIG,
            SECRET
        }
    }
}
