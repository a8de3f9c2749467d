package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.text.ImageNames;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import io.panal.compose.stack.StackPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Normalizes a service spec by dropping empty and default values and sorting lists, so that equivalent specs from
/// different clients are equal.
final class CanonicalSpec {
    /// Docker's default values in a service spec, by field path, which normalization removes (Docker 20.10,
    /// `insertDefaults=true`). In these fields zero and false are kept, because both differ from an unset value.
    private static final Map<String, Object> DEFAULTS = Map.ofEntries(
            Map.entry("TaskTemplate.Runtime", "container"),
            Map.entry("TaskTemplate.ContainerSpec.Isolation", "default"),
            Map.entry("TaskTemplate.ContainerSpec.StopGracePeriod", 10_000_000_000L),
            Map.entry("TaskTemplate.RestartPolicy.Condition", "any"),
            Map.entry("TaskTemplate.RestartPolicy.Delay", 5_000_000_000L),
            Map.entry("Mode.Replicated.Replicas", 1L),
            Map.entry("Mode.ReplicatedJob.MaxConcurrent", 1L),
            Map.entry("Mode.ReplicatedJob.TotalCompletions", 1L),
            Map.entry("EndpointSpec.Mode", "vip"),
            Map.entry("EndpointSpec.Ports.Protocol", "tcp"),
            Map.entry("EndpointSpec.Ports.PublishMode", "ingress"),
            Map.entry("UpdateConfig.Parallelism", 1L),
            Map.entry("UpdateConfig.FailureAction", "pause"),
            Map.entry("UpdateConfig.Order", "stop-first"),
            Map.entry("RollbackConfig.Parallelism", 1L),
            Map.entry("RollbackConfig.FailureAction", "pause"),
            Map.entry("RollbackConfig.Order", "stop-first"));

    /// The paths of fields whose absence differs from every value, even from zero or empty.
    private static final Set<String> PRESENCE_SENSITIVE = Set.of(
            "TaskTemplate.ContainerSpec.Init",
            "TaskTemplate.Resources.SwapBytes",
            "TaskTemplate.Resources.MemorySwappiness",
            "Mode.Replicated",
            "Mode.Global",
            "Mode.ReplicatedJob",
            "Mode.GlobalJob");

    /// The paths of lists whose order is insignificant, and which are sorted for comparison.
    private static final Set<String> UNORDERED = Set.of(
            "TaskTemplate.Networks",
            "TaskTemplate.Networks.Aliases",
            "TaskTemplate.Placement.Constraints",
            "TaskTemplate.Placement.Platforms",
            "TaskTemplate.ContainerSpec.Env",
            "TaskTemplate.ContainerSpec.Mounts",
            "TaskTemplate.ContainerSpec.Secrets",
            "TaskTemplate.ContainerSpec.Configs",
            "TaskTemplate.ContainerSpec.Ulimits",
            "TaskTemplate.ContainerSpec.CapabilityAdd",
            "TaskTemplate.ContainerSpec.CapabilityDrop",
            "EndpointSpec.Ports");

    private CanonicalSpec() {}

    /// Returns a normalized copy of a service spec, for comparison.
    ///
    /// @param networks the network names by ID, because a spec may contain either
    static JsonObject of(ServiceSpecView spec, Map<String, String> networks) {
        ServiceSpecView plain = spec.copy();
        // Older clients write the networks beside the task template.
        if (plain.networks().isEmpty() && !plain.legacyNetworks().isEmpty()) {
            plain.make("TaskTemplate").put("Networks", plain.at("Networks"));
        }
        plain.map().remove("Networks");
        for (TaskSpecView.Attachment network : plain.networks()) {
            String target = network.target();
            network.put("Target", networks.getOrDefault(target, target));
            network.put("Aliases", network.aliases().stream().distinct().toList());
        }
        // This label only records how a compose file spelled the image.
        plain.labelsObject().map().remove(StackPlan.IMAGE_LABEL);
        normalizeContainer(plain.containerSpec());
        makeTargetsAbsolute(plain.containerSpec().configs(), "/");
        makeTargetsAbsolute(plain.secrets(), "/run/secrets/");
        if (plain.labels().containsKey(Label.SCALE_MAX.key())) {
            plain.replicated().map().remove("Replicas");
        }
        JsonObject job = plain.replicatedJob();
        if (job.has("MaxConcurrent") && !job.has("TotalCompletions")) {
            job.put("TotalCompletions", job.at("MaxConcurrent"));
        }
        JsonObject canonical = JsonObject.of(stripDefaults("", plain.map()));
        if (!canonical.has("Mode")) {
            canonical.make("Mode.Replicated");
        }
        return canonical;
    }

    /// Returns an image reference in the short form, with the default tag if none is set.
    static String normalizeImage(String name) {
        return ImageNames.withDefaultTag(ImageNames.familiar(name));
    }

    /// Rewrites a container spec's image, environment, hosts, capabilities and mounts to one canonical spelling,
    /// in place.
    private static void normalizeContainer(ContainerSpecView container) {
        container.put("Image", normalizeImage(container.image()));
        Map<String, String> variables = new TreeMap<>();
        container.env().forEach(variable -> variables.put(variable.split("=", 2)[0], variable));
        container.put("Env", List.copyOf(variables.values()));
        List<String> hosts = new ArrayList<>();
        for (String line : container.hosts()) {
            List<String> words = List.of(line.strip().split("\\s+"));
            words.stream().skip(1).forEach(name -> hosts.add(words.getFirst() + " " + name));
        }
        container.put("Hosts", hosts.stream().distinct().toList());
        for (String member : List.of("CapabilityAdd", "CapabilityDrop")) {
            container.put(
                    member,
                    container.texts(member).stream()
                            .map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^(?!CAP_|ALL$)", "CAP_"))
                            .distinct()
                            .toList());
        }
        for (MountView mount : container.mounts()) {
            // Only Docker Desktop reads it.
            mount.map().remove("Consistency");
            mount.put("Source", mount.source().replaceAll("/(\\.?/)+", "/").replaceFirst("(?<=.)/\\.?$", ""));
        }
    }

    /// Prefixes the relative target paths of secret or config references with the default directory.
    private static void makeTargetsAbsolute(List<ContainerSpecView.Reference> references, String directory) {
        for (ContainerSpecView.Reference reference : references) {
            String name = reference.fileName();
            if (!name.isEmpty() && !name.startsWith("/")) {
                reference.file().put("Name", directory + name);
            }
        }
    }

    /// Recursively removes empty and default values from the value at a path; returns null if nothing remains.
    private static @Nullable Object stripDefaults(String path, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> members -> stripObjectDefaults(path, members);
            case List<?> elements -> stripListDefaults(path, elements);
            case Object one when one.equals(DEFAULTS.get(path)) -> null;
            case Object one when DEFAULTS.containsKey(path) || PRESENCE_SENSITIVE.contains(path) -> one;
            case String text when text.isEmpty() -> null;
            case Number number when number.doubleValue() == 0 -> null;
            case Boolean flag when !flag -> null;
            case Object one -> one;
        };
    }

    /// Returns the JSON object at a spec path without empty and default fields; null if the object can be omitted.
    private static @Nullable Object stripObjectDefaults(String path, Map<?, ?> members) {
        Map<String, @Nullable Object> retained = new TreeMap<>();
        members.forEach((name, member) -> {
            Object stripped = hasUserDefinedKeys(path)
                    ? member
                    : stripDefaults(path.isEmpty() ? "" + name : path + "." + name, member);
            if (stripped != null) {
                retained.put(String.valueOf(name), stripped);
            }
        });
        return retained.isEmpty() && !PRESENCE_SENSITIVE.contains(path) ? null : retained;
    }

    /// Returns whether the object at a path has user-defined keys, such as labels. Empty values are significant
    /// there.
    private static boolean hasUserDefinedKeys(String path) {
        return path.endsWith("Labels") || path.endsWith(".Options") || path.endsWith("Sysctls");
    }

    /// Returns the list at a spec path without default values, sorted if the order is insignificant; null if
    /// nothing remains.
    private static @Nullable Object stripListDefaults(String path, List<?> elements) {
        List<Object> retained = new ArrayList<>(elements.size());
        for (Object element : elements) {
            Object stripped = element instanceof String ? element : stripDefaults(path, element);
            if (stripped != null) {
                retained.add(stripped);
            }
        }
        if (UNORDERED.contains(path)) {
            // A range may have thousands of ports, so each element is formatted only once.
            var texts = new IdentityHashMap<Object, String>();
            retained.sort(Comparator.comparing(element -> texts.computeIfAbsent(element, Json::plain)));
        }
        return retained.isEmpty() ? null : retained;
    }
}
