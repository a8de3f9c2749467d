package io.panal.core.store;

import io.panal.api.model.FileTemplate;
import io.panal.api.model.Stored;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.TemplateOutline;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The sizes of a task's secrets and configs, measured in Base64.
///
/// @param files the stored length of each file, by the file's key in [Footprints]
/// @param copiedBytes the bytes that the task's node writes: each file once per target
/// @param templateBytes the expanded size of the templates. A template that shrinks counts with the stored size,
///     because the leader must read the whole template for each task
/// @param placeholders the number of distinct placeholders in these templates
public record TaskFileSizes(Map<String, Integer> files, long copiedBytes, long templateBytes, long placeholders) {
    /// The sizes for a task without secrets or configs.
    static final TaskFileSizes NONE = new TaskFileSizes(Map.of(), 0, 0, 0);

    /// Measures the secrets and configs of a task spec, without scanning the contents.
    ///
    /// @param labels the service's labels, which templates can insert
    public static TaskFileSizes measure(TaskSpec spec, Map<String, String> labels, View view) {
        return measure(spec, labels, view, view.footprints()::findOutline);
    }

    /// Measures the secrets and configs of a task spec, with templates at the worst-case expanded size.
    ///
    /// @param outlines a lookup of each template's cached placeholders
    static TaskFileSizes measure(
            TaskSpec spec,
            Map<String, String> labels,
            View view,
            Function<Stored<?>, Optional<TemplateOutline>> outlines) {
        List<StoredFile> references = spec.containerSpec()
                .map(container -> StoredFile.findAll(container, view))
                .orElse(List.of());
        if (references.isEmpty()) {
            return NONE;
        }
        Map<String, Integer> files = new LinkedHashMap<>();
        Map<String, Integer> targets = new LinkedHashMap<>();
        long copiedBytes = 0;
        for (StoredFile file : references) {
            files.put(Footprints.keyOf(file.object()), file.data().length());
            copiedBytes += file.data().length();
            if (file.isTemplate()) {
                targets.merge(file.id(), 1, Integer::sum);
            }
        }
        if (targets.isEmpty()) {
            return new TaskFileSizes(files, copiedBytes, 0, 0);
        }
        var template = new FileTemplate(
                TaskTemplate.forWorstCaseSize(labels),
                spec.containerSpec().orElseThrow(),
                StoredFile.contentsById(references));
        long templateBytes = 0;
        long placeholders = 0;
        for (StoredFile file : references) {
            Integer count = targets.remove(file.id());
            if (count != null) {
                TemplateOutline outline = outlines.apply(file.object()).orElseThrow();
                templateBytes +=
                        count * Math.max(template.measure(outline), file.data().length());
                placeholders += outline.placeholders().size();
            }
        }
        // No task gets more than the limit, and the cut keeps sums from overflowing.
        return new TaskFileSizes(
                files, copiedBytes, Math.min(templateBytes, FileTemplate.TASK_BYTES_MAX + 1L), placeholders);
    }
}
