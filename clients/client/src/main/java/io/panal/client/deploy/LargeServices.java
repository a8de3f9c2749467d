package io.panal.client.deploy;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SpecLimits;
import io.panal.api.reason.PreflightText;
import io.panal.client.json.Json;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Finds the services of a deployment that are near or above the limits of size, before anything is changed.
final class LargeServices {
    /// The length of a spec's JSON from which the service counts as large; that of about 800 ports.
    private static final int LARGE_CHARACTERS = 64 << 10;

    private LargeServices() {}

    /// Returns whether a step writes a large service, which only the swarm can check completely.
    static boolean isLarge(DeploymentStep step) {
        return Json.compact(step.spec().map()).length() >= LARGE_CHARACTERS;
    }

    /// Returns one line for each service above a limit. Such a request may be too large to ask the swarm about.
    static List<String> check(CurrentStack present, List<DeploymentStep> services) {
        return services.stream()
                .filter(LargeServices::isLarge)
                .flatMap(
                        step -> findExcess(step, present)
                                .map(reason -> PreflightText.OBJECT_TOO_LARGE.format(step.subject(), reason))
                                .stream())
                .toList();
    }

    private static Optional<String> findExcess(DeploymentStep step, CurrentStack present) {
        Optional<ServiceView> stored =
                Optional.ofNullable(present.services().get(step.spec().name()));
        return SpecLimits.refusal(
                parse(step.spec()),
                stored.map(service -> parse(service.spec())),
                stored.map(service -> service.ports().size()).orElse(0));
    }

    private static ServiceSpec parse(ServiceSpecView spec) {
        return Codec.JSON.read(Json.compact(spec.map()).getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }
}
