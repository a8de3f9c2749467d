package io.panal.core.expansion;

import io.panal.core.agent.FileTemplate;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskTemplate;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Judges what a spec becomes when its templates are filled in for each of its tasks.
public final class ExpansionBudget {
    /// So that one deployer leaves most of the swarm's budget to others.
    private static final int STACK_BYTES_MAX = 8 << 20;

    /// A node writes a file once for each target, into its memory.
    private static final int FILES_BYTES_MAX = 64 << 20;

    /// The same for all tasks of a deployer's stack, because no container's limit covers that memory.
    private static final int STACK_FILES_BYTES_MAX = 128 << 20;

    private ExpansionBudget() {}

    /// Why the swarm cannot take this spec; empty if it can.
    public static Optional<String> refusal(ServiceSpec spec, View view) {
        Optional<ContainerSpec> container = spec.taskTemplate().containerSpec();
        if (container.isEmpty()) {
            return Optional.empty();
        }
        if (TaskPayloads.storedBytes(container.get(), view) > FILES_BYTES_MAX) {
            return Optional.of(
                    "the secrets and configs of a task may have %d MiB in base 64".formatted(FILES_BYTES_MAX >> 20));
        }
        if (tasks(spec, view) > 0 && ofFiles(container.get(), spec, view) > FileTemplate.TASK_BYTES_MAX) {
            return Optional.of("the templates of a task become more than %d MiB in base 64: insert less"
                    .formatted(FileTemplate.TASK_BYTES_MAX >> 20));
        }
        return excess(spec, view.services().all(), FileTemplate.SWARM_BYTES_MAX, view)
                .map("the swarm cannot take %s: use smaller templates, or fewer replicas"::formatted);
    }

    /// What a deployer's stack would have beyond its share; empty if it fits.
    public static Optional<String> excessOfStack(ServiceSpec spec, String stack, View view) {
        Collection<Service> services = view.servicesOfStack(stack);
        TaskTemplate template = TaskTemplate.ofAny(spec.labels()).confined();
        if (spec.taskTemplate().containerSpec().stream()
                .flatMap(container -> container.env().stream())
                .anyMatch(variable -> template.expand(variable).isEmpty())) {
            return Optional.of("templates in ContainerSpec.Env that need so much work");
        }
        return excess(spec, services, STACK_BYTES_MAX, view)
                .or(() -> growth(spec, services, each -> copiedBytes(each, view)) > STACK_FILES_BYTES_MAX
                        ? Optional.of("more than %d MiB of secrets and configs for all tasks together"
                                .formatted(STACK_FILES_BYTES_MAX >> 20))
                        : Optional.empty());
    }

    private static Optional<String> excess(ServiceSpec spec, Collection<Service> services, int bytesMax, View view) {
        return growth(spec, services, each -> bytes(each, view)) > bytesMax
                ? Optional.of("templates that become more than %d MiB for all tasks together".formatted(bytesMax >> 20))
                : Optional.empty();
    }

    /// The sum to which the services would grow; 0 if the change adds nothing, so that a service beyond a budget
    /// can be scaled down.
    private static double growth(ServiceSpec spec, Collection<Service> services, ToLongFunction<ServiceSpec> measure) {
        long bytes = measure.applyAsLong(spec);
        Predicate<ServiceSpec> isReplaced = stored -> stored.name().equals(spec.name());
        if (bytes == 0
                || bytes
                        <= services.stream()
                                .map(Service::spec)
                                .filter(isReplaced)
                                .mapToLong(measure)
                                .sum()) {
            return 0;
        }
        return (double) bytes
                + services.stream()
                        .map(Service::spec)
                        .filter(isReplaced.negate())
                        .mapToLong(measure)
                        .asDoubleStream()
                        .sum();
    }

    /// An update may pause for ever, so tasks with larger files count until they are replaced.
    private static long copiedBytes(ServiceSpec spec, View view) {
        ToLongFunction<TaskSpec> size = task -> task.containerSpec()
                .map(container -> TaskPayloads.storedBytes(container, view))
                .orElse(0L);
        long each = size.applyAsLong(spec.taskTemplate());
        return tasks(spec, view) * each
                + view.serviceNamed(spec.name()).stream()
                        .flatMap(stored -> view.tasksOf(stored.id()).stream())
                        .filter(Task::isLive)
                        .mapToLong(task -> Math.max(
                                0, size.applyAsLong(view.revisionOf(task).spec()) - each))
                        .sum();
    }

    /// Tasks of earlier revisions get the new labels too, as long as they run.
    private static long bytes(ServiceSpec spec, View view) {
        long bytes = tasks(spec, view)
                * spec.taskTemplate()
                        .containerSpec()
                        .map(container -> ofFiles(container, spec, view))
                        .orElse(0L);
        for (Revision revision : view.serviceNamed(spec.name())
                .map(stored -> view.revisionsOf(stored.id()))
                .orElse(List.of())) {
            long each = revision.spec()
                    .containerSpec()
                    .map(container -> ofFiles(container, spec, view))
                    .orElse(0L);
            if (each > 0) {
                bytes = Math.max(
                        bytes,
                        each
                                * view.tasksFrom(revision.id()).stream()
                                        .filter(Task::isLive)
                                        .count());
            }
        }
        boolean hasSlots =
                spec.mounts().stream().anyMatch(mount -> mount.source().contains("{{"));
        return bytes
                + (hasSlots ? tasks(spec, view) : 1)
                        * spec.mounts().stream()
                                .mapToLong(ExpansionBudget::ofMount)
                                .sum();
    }

    private static long ofFiles(ContainerSpec container, ServiceSpec spec, View view) {
        if (!TaskPayloads.hasTemplates(container, view)) {
            return 0;
        }
        return TaskPayloads.filled(TaskTemplate.ofLongest(spec.labels()), container, FileTemplate.TASK_BYTES_MAX, view)
                .map(files -> files.values().stream().mapToLong(String::length).sum())
                .orElse(FileTemplate.TASK_BYTES_MAX + 1L);
    }

    /// A template with conditions may grow for one slot only, so its limit counts, not a sample.
    private static long ofMount(ContainerSpec.Mount mount) {
        return Stream.concat(Stream.of(mount.source()), mount.volumeLabels().values().stream())
                .filter(text -> text.contains("{{"))
                .mapToLong(text -> text.length() + VolumeUse.GROWTH_MAX)
                .sum();
    }

    private static long tasks(ServiceSpec spec, View view) {
        long most = switch (spec.withScaledCount(Long.MAX_VALUE).mode()) {
            case ServiceSpec.Mode.Replicated mode -> mode.count();
            case ServiceSpec.Mode.ReplicatedJob job ->
                job.maxConcurrent().or(job::totalCompletions).orElse(1L);
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ ->
                view.nodes().size();
        };
        return Math.clamp(most, 0, Integer.MAX_VALUE);
    }
}
