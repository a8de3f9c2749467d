package io.panal.client.deploy;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.tree.Place;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The desired state of a stack, as request bodies of the Engine API.
///
/// @param parts the networks, secrets and configs with full names, such as `shop_back`
/// @param services the service specs, which refer to networks, secrets and configs by name
/// @param outside the external objects that must exist
/// @param volumes the named local volumes, by mounting service
public record TargetStack(
        String stack,
        Map<ObjectKind, List<JsonObject>> parts,
        List<JsonObject> services,
        List<External> outside,
        List<StackPlan.Pin> pins,
        Map<String, List<VolumeUse>> volumes) {
    public TargetStack {
        parts = Map.copyOf(parts);
        services = List.copyOf(services);
        outside = List.copyOf(outside);
        pins = List.copyOf(pins);
        volumes = Map.copyOf(volumes);
    }

    /// An external network, secret or config that must exist before the deployment.
    ///
    /// @param place the position in the compose file
    public record External(ObjectKind kind, String name, Place place) {}

    /// Converts the plan of a compose project to the JSON bodies of the Engine API.
    public static TargetStack of(StackPlan plan) throws IOException {
        Map<ObjectKind, List<JsonObject>> parts = new EnumMap<>(ObjectKind.class);
        parts.put(ObjectKind.NETWORK, bodies(plan.networks()));
        parts.put(ObjectKind.SECRET, bodies(plan.secrets()));
        parts.put(ObjectKind.CONFIG, bodies(plan.configs()));
        List<External> outside = new ArrayList<>();
        for (StackPlan.ExternalObject other : plan.externals()) {
            ObjectKind kind = switch (other.kind()) {
                case NETWORK -> ObjectKind.NETWORK;
                case SECRET -> ObjectKind.SECRET;
                case CONFIG -> ObjectKind.CONFIG;
            };
            outside.add(new External(kind, other.name(), other.place()));
        }
        return new TargetStack(
                plan.name(),
                parts,
                bodies(plan.services()),
                outside,
                plan.pins(),
                plan.services().stream().collect(Collectors.toMap(ServiceSpec::name, StackPlan::volumes)));
    }

    /// Converts spec records to JSON request bodies of the Engine API.
    private static List<JsonObject> bodies(List<? extends Record> specs) throws IOException {
        List<JsonObject> bodies = new ArrayList<>();
        for (Record spec : specs) {
            bodies.add(JsonObject.of(Json.read(Codec.JSON.write(spec))));
        }
        return bodies;
    }

    /// Returns the create requests of the stack's networks, secrets or configs.
    List<JsonObject> of(ObjectKind kind) {
        return parts.getOrDefault(kind, List.of());
    }

    /// Returns the stack's other services that mount a volume of this service, sorted.
    ///
    /// @param bothWrite true to return only the services that write to a volume to which this service also writes;
    ///     false to return only the rest
    List<String> servicesSharingVolume(String service, boolean bothWrite) {
        return volumes.keySet().stream()
                .filter(other -> !other.equals(service)
                        && shareVolume(service, other, _ -> true)
                        && shareVolume(service, other, VolumeUse::isWritable) == bothWrite)
                .sorted()
                .toList();
    }

    /// Returns whether two services mount the same volume, counting only mounts that pass the filter.
    private boolean shareVolume(String one, String other, Predicate<VolumeUse> filter) {
        return volumeUses(one).stream()
                .filter(filter)
                .anyMatch(use -> volumeUses(other).stream()
                        .filter(filter)
                        .map(VolumeUse::name)
                        .anyMatch(use.name()::equals));
    }

    /// Returns the named local volumes that a service mounts.
    List<VolumeUse> volumeUses(String service) {
        return volumes.getOrDefault(service, List.of());
    }
}
