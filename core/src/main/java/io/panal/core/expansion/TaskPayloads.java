package io.panal.core.manager.dispatcher;

import io.panal.core.agent.FileTemplate;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskTemplate;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The content of a task's secrets and configs for its node, with templates filled in.
final class TaskPayloads {
    private TaskPayloads() {}

    private record Payload(String id, String data, boolean isTemplate) {}

    /// @return base 64, by id
    static Map<String, String> of(Task task, Revision revision, View view) {
        Optional<ContainerSpec> container = revision.spec().containerSpec();
        if (container
                .filter(spec -> !spec.secrets().isEmpty() || !spec.configs().isEmpty())
                .isEmpty()) {
            return Map.of();
        }
        List<Payload> payloads =
                container.stream().flatMap(spec -> all(spec, view)).toList();
        Map<String, String> files = new TreeMap<>();
        payloads.forEach(payload -> files.put(payload.id(), payload.data()));
        if (payloads.stream().anyMatch(Payload::isTemplate)) {
            template(task, container.orElseThrow(), files, view)
                    .ifPresent(template -> payloads.stream()
                            .filter(Payload::isTemplate)
                            .forEach(payload -> files.put(payload.id(), template.filled(payload.data()))));
        }
        return files;
    }

    private static Stream<Payload> all(ContainerSpec spec, View view) {
        Stream<Payload> secrets = spec.secrets().stream()
                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream())
                .map(secret -> new Payload(
                        secret.id().value(),
                        secret.spec().data(),
                        FileTemplate.isTemplate(secret.spec().templating())));
        Stream<Payload> configs = spec.configs().stream()
                .flatMap(reference -> view.configs().find(new Id<>(reference.configId())).stream())
                .map(config -> new Payload(
                        config.id().value(),
                        config.spec().data(),
                        FileTemplate.isTemplate(config.spec().templating())));
        return Stream.concat(secrets, configs);
    }

    private static Optional<FileTemplate> template(
            Task task, ContainerSpec container, Map<String, String> files, View view) {
        Optional<Service> service = view.services().find(task.serviceId());
        Optional<Node> node = task.nodeId().flatMap(at -> view.nodes().find(at));
        return service.flatMap(parent -> node.flatMap(at -> at.description()
                .map(description ->
                        new FileTemplate(new TaskTemplate(parent, task, at.id(), description), container, files))));
    }
}
