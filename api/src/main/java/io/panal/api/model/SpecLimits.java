package io.panal.api.model;

import io.panal.api.codec.Codec;
import io.panal.api.reason.PlanText;
import io.panal.api.text.Sizes;
import java.util.List;
import java.util.Optional;

/// The limits of a spec's size, which the leader enforces and `stack deploy` checks before it changes anything.
///
/// An object that an earlier release has stored above a limit keeps working, and can be changed unless it grows.
public final class SpecLimits {
    /// Limits the published ports of a service or container. The default range of coturn has 16,384.
    public static final int PORTS_MAX = 20_000;

    /// Limits the ports that all services together publish through the routing mesh, because each node has rules
    /// for all of them.
    public static final int INGRESS_PORTS_MAX = 50_000;

    /// Limits a spec without its ports. An update of a service writes three copies into one entry of the log.
    public static final int BYTES_MAX = 500 << 10;

    /// The growth that a spec above the limit is allowed in one change, as for another image or replica count.
    private static final int GROWTH_BYTES_MAX = 1 << 10;

    private SpecLimits() {}

    /// Returns why a service may not have this spec.
    ///
    /// @param stored the service's present spec; empty for a new service
    /// @param allocatedPorts the number of ports that the service has published so far
    public static Optional<String> refusal(ServiceSpec spec, Optional<ServiceSpec> stored, int allocatedPorts) {
        if (spec.ports().size() > Math.max(PORTS_MAX, allocatedPorts)) {
            return Optional.of(
                    PlanText.TOO_MANY_PUBLISHED_PORTS.format(spec.ports().size(), PORTS_MAX));
        }
        return refusalOfSize(withoutPorts(spec), stored.map(SpecLimits::withoutPorts))
                .map(reason -> PlanText.MOVE_LARGE_VALUES.format(reason));
    }

    /// Returns why an object may not have a spec of this size.
    ///
    /// @param stored the object's present spec; empty for a new object
    public static Optional<String> refusalOfSize(Object spec, Optional<?> stored) {
        int bytes = Codec.BINARY.write(spec).length;
        boolean isAllowed = bytes <= BYTES_MAX
                || stored.filter(present -> bytes <= Codec.BINARY.write(present).length + GROWTH_BYTES_MAX)
                        .isPresent();
        return isAllowed
                ? Optional.empty()
                : Optional.of(PlanText.SPEC_OVER_LIMIT.format(Sizes.binary(bytes), Sizes.binary(BYTES_MAX)));
    }

    /// Returns whether a spec is above a limit, so that no service can return to it once it has a smaller one.
    public static boolean isExceededBy(ServiceSpec spec) {
        return refusal(spec, Optional.empty(), 0).isPresent();
    }

    /// Returns the parts of a spec that count towards [#BYTES_MAX].
    private static List<Object> withoutPorts(ServiceSpec spec) {
        return List.of(spec.labels(), Optional.ofNullable(spec.taskTemplate()), spec.desiredNetworks());
    }
}
