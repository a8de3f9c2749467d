package io.panal.core.expansion;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Task;
import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.PlanText;
import io.panal.core.store.StoredFile;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Collects the contents of a task's secrets and configs for the task's node, with templates expanded.
public final class TaskPayloads {
    private TaskPayloads() {}

    /// Returns the contents of a task's secrets and configs in Base64, by ID, with templates expanded.
    ///
    /// @throws IllegalArgumentException if the expanded templates are too large. This can happen if an earlier
    ///     Panal version admitted the service, or a global service has grown
    public static Map<String, String> of(Task task, Revision revision, View view) {
        Optional<ContainerSpec> container = revision.spec().containerSpec();
        if (container
                .filter(spec -> !spec.secrets().isEmpty() || !spec.configs().isEmpty())
                .isEmpty()) {
            return Map.of();
        }
        List<StoredFile> references = StoredFile.findAll(container.get(), view);
        Map<String, String> files = StoredFile.contentsById(references);
        if (references.stream().anyMatch(StoredFile::isTemplate)) {
            // An update may double the tasks for a moment.
            long share = 2L
                    * FileTemplate.SWARM_BYTES_MAX
                    / Math.max(1, view.countOf(task.serviceId()).live());
            long bytesMax = Math.min(share, FileTemplate.TASK_BYTES_MAX);
            template(task, view)
                    .ifPresent(template -> files.putAll(
                            expand(new FileTemplate(template, container.get(), files), references, bytesMax)
                                    .orElseThrow(() -> new IllegalArgumentException(
                                            PlanText.TEMPLATES_OF_EACH_TASK.format(bytesMax)))));
        }
        return files;
    }

    /// Expands the secrets and configs that are templates; returns empty if the total exceeds `bytesMax`.
    private static Optional<Map<String, String>> expand(
            FileTemplate template, List<StoredFile> references, long bytesMax) {
        Map<String, String> files = new TreeMap<>();
        long left = bytesMax;
        for (StoredFile reference :
                references.stream().filter(StoredFile::isTemplate).toList()) {
            Optional<String> file = template.expand(reference.data(), left);
            if (file.isEmpty()) {
                return Optional.empty();
            }
            // A template whose output is shorter than the source is charged for reading the source.
            left -= Math.max(file.get().length(), reference.data().length());
            files.put(reference.id(), file.get());
        }
        return Optional.of(files);
    }

    /// Returns the expander for a task's placeholders; empty if the task's service or node is unknown.
    private static Optional<TaskTemplate> template(Task task, View view) {
        Optional<Node> node = task.nodeId().flatMap(view.nodes()::find);
        return view.services()
                .find(task.serviceId())
                .flatMap(service -> node.flatMap(Node::description)
                        .map(description ->
                                new TaskTemplate(service, task, node.get().id(), description)));
    }
}
