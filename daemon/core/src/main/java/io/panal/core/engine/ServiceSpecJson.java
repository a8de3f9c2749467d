package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.request.ApiRefusal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a service spec between the clients' JSON and the model, following moby's
/// daemon/cluster/convert/service.go.
final class ServiceSpecJson {
    /// The accepted values of a mount's `Type` in a service spec.
    private static final List<String> MOUNT_TYPES = List.of("bind", "volume", "tmpfs", "npipe", "cluster");

    private ServiceSpecJson() {}

    /// Validates a client's service spec JSON, adds Docker's defaults in place, and deserializes the result.
    static ServiceSpec read(ObjectNode tree) {
        ObjectNode task = child(tree, "TaskTemplate").orElseThrow(ServiceSpecJson::runtimeMismatchError);
        String runtime = task.path("Runtime").asString("");
        if (!runtime.isEmpty() && !runtime.equals("container")) {
            throw new ApiRefusal(
                    501, "rpc error: code = Unimplemented desc = RuntimeSpec: unimplemented runtime in service spec");
        }
        ObjectNode container = child(task, "ContainerSpec").orElseThrow(ServiceSpecJson::runtimeMismatchError);
        task.put("Runtime", "container");
        if (container.path("Isolation").asString("").isEmpty()) {
            container.put("Isolation", "default");
        }
        checkEnumFields(tree, task, container);
        normalizeMode(tree);
        dropDefaultUpdateOfJob(tree);
        child(tree, "EndpointSpec").ifPresent(endpoint -> putIfAbsent(endpoint, "Mode", "vip"));
        return Bodies.bind(tree, ServiceSpec.class);
    }

    /// Serializes a spec as Docker does, which fills in a missing failure action and order.
    static ObjectNode write(ServiceSpec spec) {
        return (ObjectNode) Codec.JSON.tree(spec.withReportedStrategies());
    }

    /// Creates Docker's error for a service spec without `TaskTemplate` or `ContainerSpec`.
    private static ApiRefusal runtimeMismatchError() {
        return new ApiRefusal(400, "mismatched Runtime and *Spec fields");
    }

    /// Rejects unknown values in a service spec's enum fields, and normalizes mount types in place.
    private static void checkEnumFields(ObjectNode tree, ObjectNode task, ObjectNode container) {
        for (JsonNode mount : container.path("Mounts")) {
            // Docker reads a missing type as the first of its list.
            String type = mount.path("Type").asString("").toLowerCase(Locale.ROOT);
            if (type.isEmpty() || MOUNT_TYPES.contains(type)) {
                ((ObjectNode) mount).put("Type", type.isEmpty() ? "bind" : type);
            }
            checkEnumField(mount, "Type", MOUNT_TYPES, "invalid MountType: \"%s\"");
        }
        checkEnumField(
                task.path("RestartPolicy"),
                "Condition",
                List.of("none", "on-failure", "any"),
                "invalid RestartCondition: \"%s\"");
        for (String update : List.of("UpdateConfig", "RollbackConfig")) {
            checkEnumField(
                    tree.path(update),
                    "FailureAction",
                    List.of("pause", "continue", "rollback"),
                    "unrecognized update failure action %s");
            checkEnumField(
                    tree.path(update), "Order", List.of("stop-first", "start-first"), "unrecognized update order %s");
        }
        JsonNode endpoint = tree.path("EndpointSpec");
        checkEnumField(endpoint, "Mode", List.of("vip", "dnsrr"), "invalid ResolutionMode: \"%s\"");
        for (JsonNode port : endpoint.path("Ports")) {
            checkEnumFieldIgnoringCase(port, "Protocol", List.of("tcp", "udp", "sctp"), "invalid protocol: \"%s\"");
            checkEnumFieldIgnoringCase(port, "PublishMode", List.of("ingress", "host"), "invalid PublishMode: \"%s\"");
        }
    }

    /// Throws a 400 error if a JSON field is set to a value outside the allowed list.
    private static void checkEnumField(JsonNode node, String key, List<String> allowedValues, String errorFormat) {
        String value = node.path(key).asString("");
        if (!value.isEmpty() && !allowedValues.contains(value)) {
            throw new ApiRefusal(400, errorFormat.formatted(value));
        }
    }

    /// Throws a 400 error if a JSON field's lowercased value is neither empty nor allowed.
    private static void checkEnumFieldIgnoringCase(
            JsonNode node, String key, List<String> allowedValues, String errorFormat) {
        if (!allowedValues.contains(node.path(key).asString("").toLowerCase(Locale.ROOT))) {
            checkEnumField(node, key, allowedValues, errorFormat);
        }
    }

    /// Rejects multiple service modes, and fills in the default mode and the mode's default counts.
    private static void normalizeMode(ObjectNode tree) {
        ObjectNode mode = child(tree, "Mode").orElseGet(() -> tree.putObject("Mode"));
        mode.retain("Replicated", "Global", "ReplicatedJob", "GlobalJob");
        mode.properties().stream()
                .filter(entry -> entry.getValue().isNull())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(mode::remove);
        if (mode.size() > 1) {
            throw new ApiRefusal(400, "must specify only one service mode");
        }
        if (mode.isEmpty()) {
            mode.putObject("Replicated");
        }
        child(mode, "Replicated").ifPresent(replicated -> putIfAbsent(replicated, "Replicas", 1));
        // Docker's clients expect both fields.
        child(mode, "ReplicatedJob").ifPresent(job -> {
            putIfAbsent(job, "MaxConcurrent", 1);
            putIfAbsent(job, "TotalCompletions", job.path("MaxConcurrent"));
        });
    }

    /// Removes a job's `UpdateConfig` if equal to the default. A job must not have update settings, but `inspect`
    /// adds the defaults to every service.
    private static void dropDefaultUpdateOfJob(ObjectNode tree) {
        boolean isJob =
                tree.path("Mode").has("ReplicatedJob") || tree.path("Mode").has("GlobalJob");
        if (isJob
                && tree.path("UpdateConfig") instanceof ObjectNode update
                && Bodies.bind(update, ServiceSpec.UpdateConfig.class)
                        .withDockerDefaults()
                        .equals(ServiceSpec.DEFAULT_UPDATE)) {
            tree.remove("UpdateConfig");
        }
    }

    /// Returns a nested JSON object; empty if the field is missing or has another type.
    private static Optional<ObjectNode> child(ObjectNode tree, String key) {
        return tree.path(key) instanceof ObjectNode found ? Optional.of(found) : Optional.empty();
    }

    /// Returns a nested JSON object, creating the object if missing.
    private static ObjectNode ensureChild(ObjectNode tree, String key) {
        return child(tree, key).orElseGet(() -> tree.putObject(key));
    }

    /// Sets a JSON field to a default value if the field is missing or null.
    private static void putIfAbsent(ObjectNode tree, String key, Object value) {
        if (tree.path(key).isMissingNode() || tree.path(key).isNull()) {
            tree.set(key, Codec.JSON.tree(value));
        }
    }

    /// Serializes a spec with defaults filled in for missing values (`insertDefaults=true`).
    static ObjectNode withDefaults(ServiceSpec spec) {
        ObjectNode tree = write(spec);
        ObjectNode task = ensureChild(tree, "TaskTemplate");
        ObjectNode container = ensureChild(task, "ContainerSpec");
        putIfAbsent(container, "StopGracePeriod", Duration.ofSeconds(10));
        putIfAbsent(container, "DNSConfig", Map.of());
        putIfAbsent(task, "Resources", Map.of());
        putIfAbsent(task, "Placement", Map.of());
        fillDefaults(ensureChild(task, "RestartPolicy"), Codec.JSON.tree(TaskSpec.DEFAULT_RESTART));
        fillDefaults(ensureChild(tree, "UpdateConfig"), Codec.JSON.tree(ServiceSpec.DEFAULT_UPDATE));
        fillDefaults(ensureChild(tree, "RollbackConfig"), Codec.JSON.tree(ServiceSpec.DEFAULT_UPDATE));
        // Defaults were added at the end. Reading the tree restores Docker's order of fields.
        return (ObjectNode) Codec.JSON.tree(Codec.JSON.bind(tree, ServiceSpec.class));
    }

    /// Copies each top-level field of `defaults` that is missing or null in the tree.
    private static void fillDefaults(ObjectNode tree, JsonNode defaults) {
        for (Map.Entry<String, JsonNode> entry : defaults.properties()) {
            putIfAbsent(tree, entry.getKey(), entry.getValue());
        }
    }
}
