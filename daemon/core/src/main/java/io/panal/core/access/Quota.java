package io.panal.core.access;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.User;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.RightsText;
import io.panal.core.store.View;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The resources that a deployer's quota limits per stack, summed over all tasks. Amounts are doubles to avoid
/// overflow.
enum Quota {
    /// The number of a stack's tasks.
    TASKS,
    /// The sum of the CPU limits of a stack's tasks, in nano-CPUs.
    CPUS,
    /// The sum of the memory limits of a stack's tasks, in bytes.
    MEMORY;

    /// Returns a denial if a service spec would exceed this quota, or lacks the resource limit that the quota
    /// requires. A stack above the quota may still take updates that add no usage.
    Optional<String> refusal(Deployer deployer, Id<Service> id, ServiceSpec spec) {
        View view = deployer.view();
        long quotaLimit = quotaLimit(deployer.rightsIn(Stacks.of(spec.labels())));
        if (this != TASKS && quotaLimit == 0) {
            return Optional.empty();
        }
        if (limitPerTask(spec.taskTemplate()) <= 0) {
            return Optional.of(RightsText.SET_RESOURCE_LIMIT.format(
                    deployer.adminOnlyMessage(RightsText.SERVICE_WITHOUT_LIMIT.format(formatCliOption(quotaLimit))),
                    this == CPUS ? "cpus" : "memory",
                    this == CPUS ? "cpu" : "memory"));
        }
        if (view.services()
                .find(id)
                .map(Service::spec)
                .filter(previous -> chargedTaskCount(spec, view) <= chargedTaskCount(previous, view)
                        && total(spec, view) <= total(previous, view))
                .isPresent()) {
            return Optional.empty();
        }
        String stack = Stacks.of(spec.labels());
        double stackUsage = usageDuringUpdate(id, spec, view)
                + Stream.concat(view.servicesOfStack(stack).stream(), view.oneOffJobsOf(stack).stream())
                        .filter(other -> !other.id().equals(id))
                        .mapToDouble(other -> chargedUsage(other, view))
                        .sum();
        ReasonKind excess = switch (this) {
            case TASKS -> RightsText.REPLICAS_OVER_QUOTA;
            case CPUS -> RightsText.CPUS_OVER_QUOTA;
            case MEMORY -> RightsText.MEMORY_OVER_QUOTA;
        };
        return stackUsage > (double) quotaLimit
                ? Optional.of(deployer.missingGrantMessage(
                        excess.format(formatAmount((long) stackUsage), stack, formatAmount(quotaLimit)),
                        formatCliOption((long) stackUsage)))
                : Optional.empty();
    }

    /// Returns the quota that an existing service consumes: the maximum of the current spec, the rollback spec and
    /// the live tasks. The rollback spec counts, because an automatic rollback skips the quota check.
    private double chargedUsage(Service service, View view) {
        double fallback =
                service.automaticRollbackSpec().map(spec -> total(spec, view)).orElse(0.0);
        return Math.max(
                usageDuringUpdate(service.id(), service.spec(), view),
                Math.max(fallback, taskSizes(service.id(), view).sum()));
    }

    /// Returns the quota that a service consumes during a rolling update to `spec`. Old tasks with higher limits
    /// count in full until replaced, because an update may pause indefinitely.
    private double usageDuringUpdate(Id<Service> id, ServiceSpec spec, View view) {
        double desired = usagePerTask(spec.taskTemplate());
        return total(spec, view)
                + taskSizes(id, view).map(size -> Math.max(0, size - desired)).sum();
    }

    /// Returns the quota that each live task of a service consumes.
    private DoubleStream taskSizes(Id<Service> id, View view) {
        return view.tasksOf(id).stream()
                .filter(Task::isLive)
                .mapToDouble(task -> usagePerTask(view.revisionOf(task).spec()));
    }

    /// Returns the quota that a service consumes at its maximum number of tasks.
    private double total(ServiceSpec spec, View view) {
        return chargedTaskCount(spec, view) * usagePerTask(spec.taskTemplate());
    }

    /// Returns the highest number of a service's tasks that count against this quota. Stopped services and
    /// completed tasks count only for the task quota, because they occupy manager state but no node resources.
    private int chargedTaskCount(ServiceSpec spec, View view) {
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

    /// Returns the quota that one task consumes: the greater of limit and reservation, or 1 for the task quota.
    private double usagePerTask(TaskSpec task) {
        var reserved = task.resources()
                .flatMap(TaskSpec.ResourceRequirements::reservations)
                .orElse(TaskSpec.Resources.NONE);
        return (double) Math.max(limitPerTask(task), selectAmount(1, reserved.nanoCpus(), reserved.memoryBytes()));
    }

    /// Returns a task's limit for this quota's resource, in nano-CPUs or bytes; 0 if unset. For the quota on the
    /// number of tasks, returns 1.
    private long limitPerTask(TaskSpec task) {
        var limit =
                task.resources().flatMap(TaskSpec.ResourceRequirements::limits).orElse(new TaskSpec.Limit(0, 0, 0));
        return Math.max(0, selectAmount(1, limit.nanoCpus(), limit.memoryBytes()));
    }

    /// Returns a user's allowance per stack, in tasks, nano-CPUs or bytes. For CPU and memory, 0 means unlimited.
    private long quotaLimit(User.Rights rights) {
        return selectAmount(rights.tasks(), rights.nanoCpus(), rights.memoryBytes());
    }

    /// Returns the argument that corresponds to this quota's resource.
    private long selectAmount(long tasks, long nanoCpus, long memoryBytes) {
        return switch (this) {
            case TASKS -> tasks;
            case CPUS -> nanoCpus;
            case MEMORY -> memoryBytes;
        };
    }

    /// Formats the `panal user update` option that sets this quota, such as `--max-cpus 2`.
    private String formatCliOption(long amount) {
        return "--max-%s %s".formatted(name().toLowerCase(Locale.ROOT), formatAmount(amount));
    }

    /// Formats a number of tasks, nano-CPUs or bytes for the user, as a count, CPUs or MiB.
    private String formatAmount(long amount) {
        return switch (this) {
            case TASKS -> Long.toString(amount);
            case CPUS -> BigDecimal.valueOf(amount, 9).stripTrailingZeros().toPlainString();
            case MEMORY -> Math.ceilDiv(amount, 1 << 20) + "MiB";
        };
    }
}
