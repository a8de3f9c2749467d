package io.panal.client.deploy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Label;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.ServiceSpec;
import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Converts the label with a service's dependencies to the compose key `depends_on`.
final class DependsOnWriter {
    /// The options that the short list form of `depends_on` implies.
    private static final Dependency DEFAULT_DEPENDENCY =
            new Dependency(Condition.SERVICE_STARTED, Optional.of(true), false);

    private DependsOnWriter() {}

    /// Returns the `depends_on` value for a service's labels. The value is a list if no dependency has options,
    /// because the docker client reads only that form.
    ///
    /// @return empty if there is no such label, or if the key would not reproduce the label, as for a service of
    ///     another stack
    static Optional<Object> of(Map<String, String> labels, RunningStack stack) {
        String label = labels.get(Label.DEPENDS_ON.key());
        if (label == null) {
            return Optional.empty();
        }
        Map<String, String> onlyLabel = Map.of(Label.DEPENDS_ON.key(), label);
        ServiceExtensions extensions = Codec.JSON
                .read(Codec.JSON.write(Map.of("Labels", onlyLabel)), ServiceSpec.class)
                .extensions();
        Map<String, Dependency> dependencies = extensions.dependsOn();
        if (!extensions.labels().equals(onlyLabel)
                || !dependencies.entrySet().stream()
                        .allMatch(entry -> isExpressible(entry.getKey(), entry.getValue(), stack))) {
            return Optional.empty();
        }
        Map<String, Object> written = new TreeMap<>();
        dependencies.forEach((name, dependency) -> written.put(
                name.substring(stack.name().length() + 1), options(dependency).map()));
        return Optional.of(
                dependencies.values().stream().allMatch(DEFAULT_DEPENDENCY::equals)
                        ? List.copyOf(written.keySet())
                        : written);
    }

    /// Returns whether `depends_on` can reproduce a dependency exactly, which requires a service of the same
    /// stack.
    private static boolean isExpressible(String name, Dependency dependency, RunningStack stack) {
        // The key would turn a service whose completion is awaited into a job.
        boolean needsJob = dependency.condition() == Condition.SERVICE_COMPLETED_SUCCESSFULLY;
        return dependency.required().isPresent()
                && name.startsWith(stack.name() + "_")
                && stack.services().stream()
                        .filter(service -> service.name().equals(name))
                        .anyMatch(service -> !needsJob || !service.isReplicated());
    }

    /// Returns a dependency in the long form of `depends_on`.
    private static JsonObject options(Dependency dependency) {
        JsonObject options =
                JsonObject.empty().put("condition", dependency.condition().word());
        if (!dependency.isRequired()) {
            options.put("required", false);
        }
        if (dependency.restart()) {
            options.put("restart", true);
        }
        return options;
    }
}
