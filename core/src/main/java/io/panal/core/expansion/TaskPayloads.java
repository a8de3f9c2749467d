package io.panal.core.expansion;

import io.panal.core.agent.FileTemplate;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Task;
import io.panal.core.model.TaskTemplate;
import io.panal.core.store.View;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The content of a task's secrets and configs for its node, with templates filled in.
public final class TaskPayloads {
    private TaskPayloads() {}

    private record Payload(String id, String data, boolean isTemplate) {}

    /// @return base 64, by id
    /// @throws IllegalArgumentException if the templates exceed their budget: an earlier release has admitted
    ///     them, or a global service has grown
    public static Map<String, String> of(Task task, Revision revision, View view) {
        Optional<ContainerSpec> container = revision.spec().containerSpec();
        if (container
                .filter(spec -> !spec.secrets().isEmpty() || !spec.configs().isEmpty())
                .isEmpty()) {
            return Map.of();
        }
        Map<String, String> files = stored(container.get(), view);
        if (hasTemplates(container.get(), view)) {
            // An update may double the tasks for a moment.
            long share = 2L
                    * FileTemplate.SWARM_BYTES_MAX
                    / Math.max(1, view.countOf(task.serviceId()).live());
            long bytesMax = Math.min(share, FileTemplate.TASK_BYTES_MAX);
            template(task, view)
                    .ifPresent(template -> files.putAll(filled(template, container.get(), bytesMax, view)
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "its templates become more than %d bytes for each task".formatted(bytesMax)))));
        }
        return files;
    }

    static boolean hasTemplates(ContainerSpec container, View view) {
        return all(container, view).anyMatch(Payload::isTemplate);
    }

    /// The size of a task's files in base 64, each as often as it has targets.
    static long storedBytes(ContainerSpec container, View view) {
        return all(container, view)
                .mapToLong(payload -> payload.data().length())
                .sum();
    }

    /// The templates alone; empty if together they exceed `bytesMax`.
    static Optional<Map<String, String>> filled(TaskTemplate task, ContainerSpec container, long bytesMax, View view) {
        var template = new FileTemplate(task, container, stored(container, view));
        Map<String, String> files = new TreeMap<>();
        long left = bytesMax;
        for (Payload payload : all(container, view).filter(Payload::isTemplate).toList()) {
            Optional<String> file = template.filled(payload.data(), left);
            if (file.isEmpty()) {
                return Optional.empty();
            }
            // A template that shrinks has cost its reading.
            left -= Math.max(file.get().length(), payload.data().length());
            files.put(payload.id(), file.get());
        }
        return Optional.of(files);
    }

    private static Map<String, String> stored(ContainerSpec container, View view) {
        Map<String, String> files = new TreeMap<>();
        all(container, view).forEach(payload -> files.put(payload.id(), payload.data()));
        return files;
    }

    private static Stream<Payload> all(ContainerSpec spec, View view) {
        Stream<Payload> secrets = spec.secrets().stream()
                .filter(reference -> !reference.secretId().isEmpty())
                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream())
                .map(secret -> new Payload(
                        secret.id().value(),
                        secret.spec().data(),
                        FileTemplate.isTemplate(secret.spec().templating())));
        Stream<Payload> configs = spec.configs().stream()
                .filter(reference -> !reference.configId().isEmpty())
                .flatMap(reference -> view.configs().find(new Id<>(reference.configId())).stream())
                .map(config -> new Payload(
                        config.id().value(),
                        config.spec().data(),
                        FileTemplate.isTemplate(config.spec().templating())));
        return Stream.concat(secrets, configs);
    }

    private static Optional<TaskTemplate> template(Task task, View view) {
        Optional<Node> node = task.nodeId().flatMap(view.nodes()::find);
        return view.services()
                .find(task.serviceId())
                .flatMap(service -> node.flatMap(Node::description)
                        .map(description ->
                                new TaskTemplate(service, task, node.get().id(), description)));
    }
}
