package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import io.panal.core.model.Config.ConfigSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Network.NetworkSpec;
import io.panal.core.model.Secret.SecretSpec;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.VolumeUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The objects that a swarm must create for a stack, as records of the Engine API with full names such as
/// `shop_web`. Each list is ordered by name; copies of files come last.
///
/// Services refer to networks, configs and secrets by name. The ids of configs and secrets are empty, because
/// these do not exist yet.
///
/// @param name the value of [#LABEL] for all objects of the stack
/// @param externals objects that must exist already
/// @param builds images to build first, in the order of the file
public record StackPlan(
        String name,
        List<NetworkSpec> networks,
        List<ConfigSpec> configs,
        List<SecretSpec> secrets,
        List<ServiceSpec> services,
        List<ExternalObject> externals,
        List<Pin> pins,
        List<ImageBuild> builds) {
    /// Docker's label for the objects of a stack.
    public static final String LABEL = "com.docker.stack.namespace";

    /// Docker's label for the image name in the compose file, without a digest.
    public static final String IMAGE_LABEL = "com.docker.stack.image";

    /// Replaces the key `platform` in an exported file, because the docker client refuses that key.
    public static final String PLATFORM_KEY = "x-panal-platform";

    /// Stands for a service's id in the names of its [#volumes].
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

    /// The named local volumes of all slots of a service. A name that contains the service's id is not known yet.
    public static List<VolumeUse> volumes(ServiceSpec spec) {
        return VolumeUse.all(Service.create(new Id<>(UNKNOWN_ID), spec, new Id<>(UNKNOWN_ID), Instant.EPOCH))
                .distinct()
                .toList();
    }

    /// A constraint that the plan has added to a service, because only one node has the source of a mount.
    ///
    /// @param constraint empty if the service's constraints exclude that node, so that others must have the source
    /// @param data the mount's target, if a service writes to its source
    /// @param place the mount in the file
    public record Pin(String service, Optional<String> constraint, Optional<String> data, Place place) {}

    /// An object with `external: true`.
    ///
    /// @param name its name in the swarm
    /// @param place its definition in the file
    public record ExternalObject(Kind kind, String name, Place place) {
        public enum Kind {
            NETWORK,
            CONFIG,
            SECRET
        }
    }
}
