package io.panal.core.manager.control;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Network;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Stored;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.request.Constraint;
import io.panal.core.expansion.ExpansionBudget;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Limits;
import io.panal.core.store.StoredFile;
import io.panal.core.store.View;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Validates a service spec against the cluster state. The API layer has already validated the spec in isolation.
final class ServiceChecks {
    private ServiceChecks() {}

    /// Returns an error response for the first part of the spec that the cluster state or limits do not allow.
    static Optional<Response> validate(ServiceSpec spec, View view, Limits limits) {
        return validateTaskCount(spec.withScaledCount(Long.MAX_VALUE).mode(), limits)
                .or(() -> ExtensionChecks.validate(spec, view).map(Responses::invalid))
                .or(() -> validateConstraints(spec.taskTemplate()))
                .or(() -> validateNetworks(spec, view))
                .or(() -> ExpansionBudget.refusal(spec, view).map(Responses::invalid))
                .or(() -> validateSecretsAndConfigs(spec, view));
    }

    /// Returns a failed validation result: an HTTP 400 response with the reason.
    private static Optional<Response> invalid(String reason) {
        return Optional.of(Responses.invalid(reason));
    }

    /// Returns an error response if the service has too many tasks. Protects the managers' memory from a typo in
    /// the replica count.
    private static Optional<Response> validateTaskCount(Mode mode, Limits limits) {
        long tasks = switch (mode) {
            case Mode.Replicated replicated -> replicated.count();
            case Mode.ReplicatedJob job ->
                Math.max(job.totalCompletions().orElse(1L), job.maxConcurrent().orElse(1L));
            case Mode.Global _, Mode.GlobalJob _ -> 0;
        };
        return tasks > limits.tasksOfService()
                ? invalid(ControlText.TOO_MANY_SERVICE_TASKS.format(tasks, limits.tasksOfService()))
                : Optional.empty();
    }

    /// Returns an error response for the first placement constraint that cannot be parsed.
    private static Optional<Response> validateConstraints(TaskSpec spec) {
        for (String expression :
                spec.placement().map(TaskSpec.Placement::constraints).orElse(List.of())) {
            try {
                Constraint.parse(expression);
            } catch (Constraint.Malformed malformed) {
                return Optional.of(new Response.Refused("rpc error: code = Unknown desc = " + malformed.getMessage()));
            }
        }
        return Optional.empty();
    }

    /// Returns an error response if a needed network is missing, or if the service misuses the ingress or host
    /// network.
    private static Optional<Response> validateNetworks(ServiceSpec spec, View view) {
        for (TaskSpec.NetworkTarget requested : spec.desiredNetworks()) {
            Optional<Network> network = Attachments.resolve(requested.target(), view);
            if (network.isEmpty()) {
                return Optional.of(new Response.Missing("network %s not found".formatted(requested.target())));
            }
            if (network.filter(found -> found.spec().ingress()).isPresent()) {
                return invalid("Service cannot be explicitly attached to the ingress network \"%s\""
                        .formatted(network.get().spec().name()));
            }
        }
        if (!spec.ingressPorts().isEmpty() && Attachments.ingress(view).isEmpty()) {
            return Optional.of(Responses.failedPrecondition(ControlText.SERVICE_NEEDS_INGRESS.format()));
        }
        return validateHostNetwork(spec, view);
    }

    /// Returns an error response if a service on the `host` network also has other networks, ingress ports or
    /// address-bound ports. Such a task has no IP address to which that traffic could be routed.
    private static Optional<Response> validateHostNetwork(ServiceSpec spec, View view) {
        boolean onHost = Attachments.usesHostNetwork(spec, view);
        if (onHost && spec.ports().stream().anyMatch(port -> !port.address().isEmpty())) {
            return invalid(ControlText.HOST_NETWORK_WITH_ADDRESS.format());
        }
        boolean alone =
                spec.desiredNetworks().size() == 1 && spec.ingressPorts().isEmpty();
        return onHost && !alone ? invalid(ControlText.HOST_NETWORK_STANDS_ALONE.format()) : Optional.empty();
    }

    /// Returns an error response if a secret or config is missing that the service references, directly or through
    /// a template.
    private static Optional<Response> validateSecretsAndConfigs(ServiceSpec spec, View view) {
        return spec.taskTemplate()
                .containerSpec()
                .flatMap(
                        container -> findMissingFile(container, view).or(() -> findIncompleteTemplate(container, view)))
                .map(Responses::invalid);
    }

    /// Returns an error message for the first referenced secret or config that does not exist with that name and
    /// ID.
    private static Optional<String> findMissingFile(ContainerSpec container, View view) {
        Stream<String> secrets = container.secrets().stream()
                .filter(reference -> !hasId(view.secretNamed(reference.secretName()), reference.secretId()))
                .map(reference -> "secret not found: " + reference.secretName());
        Stream<String> configs = container.configs().stream()
                .filter(reference -> !hasId(view.configNamed(reference.configName()), reference.configId()))
                .map(reference -> "config not found: " + reference.configName());
        return Stream.concat(secrets, configs).findFirst();
    }

    /// Returns true if the secret or config is present and has this ID.
    private static boolean hasId(Optional<? extends Stored<?>> file, String id) {
        return file.isPresent() && file.get().id().value().equals(id);
    }

    /// Returns an error message if a templated secret or config includes a secret or config that the service
    /// lacks. The tasks would get an incomplete file.
    private static Optional<String> findIncompleteTemplate(ContainerSpec container, View view) {
        Map<String, StoredFile> templates = new LinkedHashMap<>();
        StoredFile.findAll(container, view).stream()
                .filter(StoredFile::isTemplate)
                .forEach(file -> templates.put(file.id(), file));
        if (templates.isEmpty()) {
            return Optional.empty();
        }
        var values = new FileTemplate(TaskTemplate.forValidation(Map.of()), container, Map.of());
        return templates.values().stream()
                .flatMap(file -> view
                        .footprints()
                        .findOutline(file.object())
                        .flatMap(values::findMissing)
                        .map(missing -> ServiceCheckText.TEMPLATE_LACKS_FILE.format(
                                file.name(), missing.replace(" ", " target ")))
                        .stream())
                .findFirst();
    }
}
