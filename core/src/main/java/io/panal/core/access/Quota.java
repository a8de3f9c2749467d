package io.panal.core.access;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.User;
import io.panal.core.store.View;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;

/// What the tasks of each of a deployer's stacks may take together. Amounts are doubles, so that none overflows.
enum Quota {
    TASKS,
    CPUS,
    MEMORY;

    /// Why a service may not get this spec. A stack above its quota may still be updated and shrink.
    Optional<String> refusal(Deployer deployer, Id<Service> id, ServiceSpec spec) {
        View view = deployer.view();
        long most = of(deployer.user().rights());
        if (this != TASKS && most == 0) {
            return Optional.empty();
        }
        if (limit(spec.taskTemplate()) <= 0) {
            return Optional.of(
                    deployer.onlyAdministrators("a service without a limit, because of the quota " + option(most))
                            + ". Set deploy.resources.limits."
                            + (this == CPUS ? "cpus, or --limit-cpu" : "memory, or --limit-memory"));
        }
        if (view.services()
                .find(id)
                .map(Service::spec)
                .filter(previous ->
                        count(spec, view) <= count(previous, view) && total(spec, view) <= total(previous, view))
                .isPresent()) {
            return Optional.empty();
        }
        String stack = Stacks.of(spec.labels());
        double all = duringUpdate(id, spec, view)
                + view.servicesOfStack(stack).stream()
                        .filter(other -> !other.id().equals(id))
                        .mapToDouble(other -> held(other, view))
                        .sum();
        String noun = switch (this) {
            case TASKS -> "Replicas";
            case CPUS -> "CPUs";
            case MEMORY -> "of memory";
        };
        return all > (double) most
                ? Optional.of(deployer.grantable(
                        "%s %s in stack %s, whose limit is %s".formatted(shown((long) all), noun, stack, shown(most)),
                        option((long) all)))
                : Optional.empty();
    }

    /// A failed update brings the previous spec back without any check.
    private double held(Service service, View view) {
        double fallback = service.fallback().map(spec -> total(spec, view)).orElse(0.0);
        return Math.max(
                duringUpdate(service.id(), service.spec(), view),
                Math.max(fallback, taskSizes(service.id(), view).sum()));
    }

    /// An update may pause for ever, so larger tasks count until they are replaced.
    private double duringUpdate(Id<Service> id, ServiceSpec spec, View view) {
        double desired = size(spec.taskTemplate());
        return total(spec, view)
                + taskSizes(id, view).map(size -> Math.max(0, size - desired)).sum();
    }

    private DoubleStream taskSizes(Id<Service> id, View view) {
        return view.tasksOf(id).stream()
                .filter(Task::isLive)
                .mapToDouble(task -> size(view.revisionOf(task).spec()));
    }

    private double total(ServiceSpec spec, View view) {
        return count(spec, view) * size(spec.taskTemplate());
    }

    /// Stopped services and completed tasks fill the managers' state, but take nothing of a node.
    private int count(ServiceSpec spec, View view) {
        long most = switch (spec.withScaledCount(Long.MAX_VALUE).mode()) {
            case ServiceSpec.Mode.Replicated mode -> mode.count();
            case ServiceSpec.Mode.ReplicatedJob job -> {
                long concurrent = job.maxConcurrent().orElse(0L);
                yield this != TASKS && concurrent > 0
                        ? concurrent
                        : Math.max(job.totalCompletions().orElse(1L), concurrent);
            }
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ ->
                view.nodes().size();
        };
        return Math.clamp(most, this == TASKS ? 1 : 0, Integer.MAX_VALUE);
    }

    private double size(TaskSpec task) {
        var reserved = task.resources()
                .flatMap(TaskSpec.ResourceRequirements::reservations)
                .orElse(TaskSpec.Resources.NONE);
        return (double) Math.max(limit(task), among(1, reserved.nanoCpus(), reserved.memoryBytes()));
    }

    private long limit(TaskSpec task) {
        var limit =
                task.resources().flatMap(TaskSpec.ResourceRequirements::limits).orElse(new TaskSpec.Limit(0, 0, 0));
        return Math.max(0, among(1, limit.nanoCpus(), limit.memoryBytes()));
    }

    private long of(User.Rights rights) {
        return among(rights.tasks(), rights.nanoCpus(), rights.memoryBytes());
    }

    private long among(long tasks, long nanoCpus, long memoryBytes) {
        return switch (this) {
            case TASKS -> tasks;
            case CPUS -> nanoCpus;
            case MEMORY -> memoryBytes;
        };
    }

    private String option(long amount) {
        return "--max-%s %s".formatted(name().toLowerCase(Locale.ROOT), shown(amount));
    }

    private String shown(long amount) {
        return switch (this) {
            case TASKS -> Long.toString(amount);
            case CPUS -> BigDecimal.valueOf(amount, 9).stripTrailingZeros().toPlainString();
            case MEMORY -> Math.ceilDiv(amount, 1 << 20) + "MiB";
        };
    }
}
