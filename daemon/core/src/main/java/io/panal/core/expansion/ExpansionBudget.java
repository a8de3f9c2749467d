package io.panal.core.expansion;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.PlanText;
import io.panal.api.reason.RightsText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.setting.Setting;
import io.panal.core.store.Footprints;
import io.panal.core.store.TaskFileSizes;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Limits the total size that a service's secrets, configs and templates reach when expanded for each task.
public final class ExpansionBudget {
    /// Limits the size of the expanded templates in a deployer's stack, so that most of the swarm-wide allowance
    /// remains for other users.
    private static final int STACK_BYTES_MAX = 8 << 20;

    /// Limits the secrets and configs of a single task, in Base64. A node keeps a copy in memory for each target
    /// path.
    private static final int FILES_BYTES_MAX = 64 << 20;

    /// Limits the total size of all tasks' secrets and configs in a deployer's stack. No container's memory limit
    /// covers these in-memory copies.
    private static final int STACK_FILES_BYTES_MAX = 128 << 20;

    /// Limits the length of a deployer's template in a hostname or volume label.
    private static final int NAME_TEMPLATE_CHARACTERS_MAX = 256;
    /// Matches the Go template actions that can loop or recurse, and so may be slow to expand.
    private static final Pattern REPEATING_ACTION = Pattern.compile("\\{\\{[-\\s]*(range|template|block)\\b");

    private ExpansionBudget() {}

    /// Returns an error message if a service's secrets, configs or templates exceed the size limit per task or per
    /// swarm; otherwise empty. Expands no template, and reads no other service.
    public static Optional<String> refusal(ServiceSpec spec, View view) {
        TaskFileSizes files = TaskFileSizes.measure(spec.taskTemplate(), spec.labels(), view);
        if (files.copiedBytes() > FILES_BYTES_MAX) {
            return Optional.of(PlanText.TASK_FILES_LIMIT.format(FILES_BYTES_MAX >> 20));
        }
        int nodes = view.nodes().size();
        if (spec.peakTasks(nodes) > 0 && files.templateBytes() > FileTemplate.TASK_BYTES_MAX) {
            return Optional.of(PlanText.TASK_TEMPLATES_LIMIT.format(FileTemplate.TASK_BYTES_MAX >> 20));
        }
        Optional<Service> previous = view.serviceNamed(spec.name());
        long bytes = measureTemplates(spec, files, view);
        long ofOthers = view.footprints().total().templateBytesOn(nodes)
                - previous.map(service -> view.footprints().of(service).templateBytesOn(nodes))
                        .orElse(0L);
        boolean isExceeded = bytes + ofOthers > FileTemplate.SWARM_BYTES_MAX
                && bytes
                        > previous.map(service -> storedTemplateBytes(service, view))
                                .orElse(0L);
        return isExceeded
                ? Optional.of(ServiceCheckText.SWARM_TEMPLATES_TOO_LARGE.format(
                        describeTemplates(FileTemplate.SWARM_BYTES_MAX)))
                : Optional.empty();
    }

    /// Describes the limit on templates, secrets or configs that a deployer's stack would exceed with this spec;
    /// empty if the spec fits.
    public static Optional<String> excessOfStack(ServiceSpec spec, String stack, View view) {
        TaskTemplate template = TaskTemplate.forValidation(spec.labels()).withDeployerBudget();
        if (spec.taskTemplate().containerSpec().stream()
                .flatMap(container -> container.env().stream())
                .anyMatch(variable -> template.expand(variable).isEmpty())) {
            return Optional.of(RightsText.ENVIRONMENT_TEMPLATES_TOO_COSTLY.format());
        }
        if (hasCostlyNameTemplate(spec)) {
            return Optional.of(RightsText.NAME_TEMPLATE_TOO_COMPLEX.format(NAME_TEMPLATE_CHARACTERS_MAX));
        }
        TaskFileSizes files = TaskFileSizes.measure(spec.taskTemplate(), spec.labels(), view);
        Optional<Service> previous = view.serviceNamed(spec.name());
        Collection<Service> services = view.servicesOfStack(stack);
        if (totalIfGrowing(
                        measureTemplates(spec, files, view),
                        previous,
                        services,
                        service -> storedTemplateBytes(service, view))
                > STACK_BYTES_MAX) {
            return Optional.of(describeTemplates(STACK_BYTES_MAX));
        }
        ToLongFunction<Service> storedCopies =
                service -> measureCopies(service.spec(), view.footprints().filesOf(service.revision()), view);
        return totalIfGrowing(measureCopies(spec, files, view), previous, services, storedCopies)
                        > STACK_FILES_BYTES_MAX
                ? Optional.of(RightsText.TASK_FILES_TOO_LARGE.format(STACK_FILES_BYTES_MAX >> 20))
                : Optional.empty();
    }

    /// Returns whether a hostname or volume label has a template that could be slow for the leader to expand for
    /// each task. A trial expansion would not suffice, because a condition can hide the work.
    private static boolean hasCostlyNameTemplate(ServiceSpec spec) {
        return Stream.concat(
                        spec.taskTemplate().containerSpec().map(ContainerSpec::hostname).stream(),
                        spec.mounts().stream()
                                .flatMap(mount -> mount.volumeLabels().entrySet().stream())
                                .filter(label -> !label.getKey().startsWith(Setting.PREFIX))
                                .map(Map.Entry::getValue))
                .filter(text -> text.contains("{{"))
                .anyMatch(text -> text.length() > NAME_TEMPLATE_CHARACTERS_MAX
                        || REPEATING_ACTION.matcher(text).find());
    }

    /// Formats the part of an error message that states the size limit for expanded templates.
    private static String describeTemplates(int bytesMax) {
        return RightsText.TEMPLATES_TOO_LARGE.format(bytesMax >> 20);
    }

    /// Returns the size to check against the limit on templates, secrets or configs: the total of all services
    /// after one service's size changes to `bytes`. Returns 0 if that service does not grow, so that a service
    /// over the limit can still be scaled down.
    private static long totalIfGrowing(
            long bytes, Optional<Service> previous, Collection<Service> services, ToLongFunction<Service> stored) {
        long growth =
                bytes == 0 ? 0 : bytes - previous.stream().mapToLong(stored).sum();
        return growth <= 0 ? 0 : growth + services.stream().mapToLong(stored).sum();
    }

    /// Returns the total bytes of the secret and config files that nodes write for all of a service's tasks. Old
    /// tasks with larger files count at the larger size until replaced, because an update may pause indefinitely.
    private static long measureCopies(ServiceSpec spec, TaskFileSizes files, View view) {
        return spec.peakTasks(view.nodes().size()) * files.copiedBytes()
                + totalOverLiveTasks(
                        spec,
                        view,
                        revision -> Math.max(
                                0, view.footprints().filesOf(revision.id()).copiedBytes() - files.copiedBytes()));
    }

    /// Returns the total size, in bytes, to which a new service spec's Go templates expand in all tasks. Also
    /// considers running tasks of earlier revisions, because their templates are expanded with the new spec's
    /// labels too.
    private static long measureTemplates(ServiceSpec spec, TaskFileSizes files, View view) {
        return Math.max(
                Footprints.measureTemplates(spec, files, view.nodes().size()),
                totalOverLiveTasks(
                        spec,
                        view,
                        revision -> view.footprints().filesOf(revision.id()).templateBytes() == 0
                                ? 0
                                : TaskFileSizes.measure(revision.spec(), spec.labels(), view)
                                        .templateBytes()));
    }

    /// Returns how many bytes an existing service's Go templates expand to, summed over all tasks. Uses the total
    /// of the desired tasks or of the live tasks, whichever is greater.
    private static long storedTemplateBytes(Service service, View view) {
        return Math.max(
                view.footprints().of(service).templateBytesOn(view.nodes().size()),
                totalOverLiveTasks(
                        service.spec(),
                        view,
                        revision -> view.footprints().filesOf(revision.id()).templateBytes()));
    }

    /// Adds up a per-task size over the live tasks of the stored service with this spec's name.
    private static long totalOverLiveTasks(ServiceSpec spec, View view, ToLongFunction<Revision> bytesOfTask) {
        long total = 0;
        for (Revision revision : view.serviceNamed(spec.name())
                .map(stored -> view.revisionsOf(stored.id()))
                .orElse(List.of())) {
            long bytes = bytesOfTask.applyAsLong(revision);
            total += bytes == 0
                    ? 0
                    : bytes
                            * view.tasksFrom(revision.id()).stream()
                                    .filter(Task::isLive)
                                    .count();
        }
        return total;
    }
}
