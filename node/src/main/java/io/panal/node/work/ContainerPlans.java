package io.panal.node.work;

import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ExtraLimits;
import io.panal.containers.plan.HealthPlan;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.LogPlan;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.specification.KernelVersion;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskTemplate;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.HostWishes;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.TaskExtensions;
import io.panal.core.model.TaskSpec;
import io.panal.node.host.OwnContainers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Translates a task's orders into the plan of its container.
///
/// Names and labels are Docker's (20.10): container `SERVICE.SLOT.TASKID`, labels `com.docker.swarm.*`.
final class ContainerPlans {
    static final String SERVICE_LABEL = "com.docker.swarm.service.id";
    private static final int ID_DIGITS = 12;

    private final Id<Node> node;
    private final Node.Description description;
    private final Volumes volumes;
    private final ContainerDefaults defaults;

    ContainerPlans(Id<Node> node, Node.Description description, Volumes volumes, ContainerDefaults defaults) {
        this.node = node;
        this.description = description;
        this.volumes = volumes;
        this.defaults = defaults;
    }

    /// @param containerId 64 hexadecimal digits
    /// @param image its name in the image store
    /// @param files mounts of the task's secrets and configs
    /// @param details see [TaskDetails]
    /// @throws ContainersException if this host cannot do what the spec asks
    ContainerPlan plan(
            Assignment order,
            String containerId,
            String image,
            NetworkPlan network,
            NamesPlan names,
            List<MountPlan> files,
            String details)
            throws ContainersException {
        ContainerSpec spec = container(order);
        TaskTemplate template = new TaskTemplate(order, node, description);
        List<MountPlan> mounts = new ArrayList<>();
        for (ContainerSpec.Mount mount : spec.mounts()) {
            mounts.add(mount(mount, template));
        }
        mounts.addAll(files);
        var subject = new LogDriverOptions.Subject(
                containerId,
                TaskTemplate.taskName(order, node),
                spec.image(),
                image,
                labels(order, spec),
                process(spec, template).environment());
        HostPlan host = new HostPlan(
                names,
                network,
                security(spec),
                defaults.limits(limits(order.spec(), spec), false),
                log(order.spec(), subject),
                spec.init().orElse(defaults.flags().init()),
                spec.healthcheck().map(ContainerPlans::health),
                Optional.of(isolation(spec).by(defaults.runtimes().usual())));
        HostWishes wishes = order.extensions().map(TaskExtensions::host).orElse(HostWishes.NONE);
        return ContainerPlan.of(containerId, TaskTemplate.taskName(order, node), image)
                .running(process(spec, template))
                .on(TaskHostOptions.applied(host, wishes))
                .mounting(mounts)
                .labelled(labels(order, spec))
                .described(details);
    }

    static ContainerSpec container(Assignment order) throws ContainersException {
        return order.spec()
                .containerSpec()
                .orElseThrow(() ->
                        new ContainersException(ContainersException.Reason.INVALID, "the task has no container spec"));
    }

    /// Returns the host name of the task's container: the one in its spec, the host's if it uses the host's
    /// network, otherwise the first digits of the container's id.
    String hostname(Assignment order, String containerId) throws ContainersException {
        String wanted = container(order).hostname();
        if (wanted.isEmpty()) {
            return order.onHost() ? description.hostname() : containerId.substring(0, ID_DIGITS);
        }
        return expand(new TaskTemplate(order, node, description), wanted);
    }

    private static ProcessPlan process(ContainerSpec spec, TaskTemplate template) throws ContainersException {
        List<String> environment = new ArrayList<>();
        for (String variable : spec.env()) {
            environment.add(expand(template, variable));
        }
        return new ProcessPlan(
                ProcessPlan.command(spec.command()),
                ProcessPlan.command(spec.args()),
                environment,
                nonEmpty(spec.dir()),
                nonEmpty(spec.user()),
                nonEmpty(spec.stopSignal()),
                spec.tty(),
                spec.openStdin(),
                Optional.empty());
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static String expand(TaskTemplate template, String text) throws ContainersException {
        return template.expand(text)
                .orElseThrow(() -> new ContainersException(
                        ContainersException.Reason.INVALID, "expanding template failed: \"%s\"".formatted(text)));
    }

    private SecurityPlan security(ContainerSpec spec) {
        return new SecurityPlan(
                false,
                spec.readOnly(),
                defaults.flags().noNewPrivileges()
                        || spec.privileges()
                                .map(ContainerSpec.Privileges::noNewPrivileges)
                                .orElse(false),
                spec.privileges()
                        .flatMap(ContainerSpec.Privileges::seccomp)
                        .map(profile -> !profile.mode().equals("unconfined"))
                        .orElse(true),
                spec.capabilityAdd(),
                spec.capabilityDrop(),
                spec.groups(),
                spec.sysctls());
    }

    /// The container's isolation, without its capabilities; the managers have checked it.
    static IsolationPlan isolation(ContainerSpec spec) {
        IsolationPlan usual = IsolationPlan.standard();
        return new IsolationPlan(
                spec.privileges()
                        .flatMap(ContainerSpec.Privileges::seccomp)
                        .map(ContainerSpec.Privileges.Profile::profile)
                        .filter(profile -> !profile.isEmpty())
                        .map(profile -> new String(Base64.getDecoder().decode(profile), StandardCharsets.UTF_8)),
                spec.privileges()
                        .flatMap(ContainerSpec.Privileges::appArmor)
                        .filter(profile -> profile.mode().equals("disabled"))
                        .map(_ -> IsolationPlan.UNCONFINED),
                usual.paths(),
                usual.namespaces(),
                usual.parentGroup(),
                usual.devices(),
                usual.rules(),
                (int) spec.oomScoreAdj(),
                usual.further());
    }

    private static MountPlan.Below below(ContainerSpec.Mount mount) throws ContainersException {
        var options = mount.bindOptions();
        if (options.filter(ContainerSpec.Mount.BindOptions::readOnlyForceRecursive)
                        .isPresent()
                && !KernelVersion.hasDeepReadOnly()) {
            throw new ContainersException(
                    ContainersException.Reason.INVALID,
                    "ReadOnlyForceRecursive needs Linux 5.12 or later: this kernel would leave submounts writable");
        }
        if (options.filter(ContainerSpec.Mount.BindOptions::nonRecursive).isPresent()) {
            return MountPlan.Below.ABSENT;
        }
        return options.filter(ContainerSpec.Mount.BindOptions::readOnlyNonRecursive)
                        .isPresent()
                ? MountPlan.Below.WRITABLE
                : MountPlan.Below.SAME;
    }

    private static void makeSource(ContainerSpec.Mount mount, Path source) throws ContainersException {
        if (Files.exists(source)
                || !mount.bindOptions()
                        .map(ContainerSpec.Mount.BindOptions::createMountpoint)
                        .orElse(false)) {
            return;
        }
        try {
            Files.createDirectories(source);
        } catch (IOException failed) {
            throw new ContainersException(
                    ContainersException.Reason.FAILED, "cannot make directory %s: %s".formatted(source, failed));
        }
    }

    static ContainerLimits limits(TaskSpec task, ContainerSpec spec) {
        TaskSpec.Limit limit =
                task.resources().flatMap(TaskSpec.ResourceRequirements::limits).orElse(new TaskSpec.Limit(0, 0, 0));
        ContainerLimits plain = ContainerLimits.of(limit.nanoCpus(), limit.memoryBytes(), limit.pids());
        return new ContainerLimits(
                plain.nanoCpus(),
                plain.memoryBytes(),
                plain.pids(),
                plain.sharedMemoryBytes(),
                spec.ulimits().stream()
                        .map(each -> new ContainerLimits.Ulimit(each.name(), each.soft(), each.hard()))
                        .toList(),
                extraLimits(task, limit.memoryBytes()));
    }

    /// A service's spec sets swap in addition to memory; a container's sets the sum of both.
    private static Optional<ExtraLimits> extraLimits(TaskSpec task, long memoryBytes) {
        long swap = task.resources()
                .flatMap(TaskSpec.ResourceRequirements::swapBytes)
                .map(bytes -> bytes < 0 ? bytes : memoryBytes + bytes)
                .orElse(0L);
        Optional<Long> swappiness = task.resources()
                .flatMap(TaskSpec.ResourceRequirements::memorySwappiness)
                .filter(share -> share >= 0);
        return swap == 0 && swappiness.isEmpty()
                ? Optional.empty()
                : Optional.of(ExtraLimits.none().swapping(swap, swappiness));
    }

    private static HealthPlan health(ContainerSpec.HealthConfig wanted) {
        return new HealthPlan(
                wanted.test(),
                wanted.interval().orElse(Duration.ZERO),
                wanted.timeout().orElse(Duration.ZERO),
                wanted.startPeriod().orElse(Duration.ZERO),
                wanted.startInterval().orElse(Duration.ZERO),
                wanted.retries());
    }

    private LogPlan log(TaskSpec task, LogDriverOptions.Subject subject) throws ContainersException {
        LogDriverOptions asked = task.logDriver()
                .map(driver -> new LogDriverOptions(driver.name(), driver.options()))
                .orElse(new LogDriverOptions("", Map.of()));
        return defaults.log(asked).plan(subject);
    }

    private MountPlan mount(ContainerSpec.Mount mount, TaskTemplate template) throws ContainersException {
        String source = expand(template, mount.source());
        return switch (mount.type()) {
            case "bind" -> {
                Path found = source(source);
                makeSource(mount, found);
                if (!Files.exists(found)) {
                    throw new ContainersException(
                            ContainersException.Reason.INVALID,
                            "invalid mount config for type \"bind\": bind source path does not exist: " + source);
                }
                yield new MountPlan.Bind(
                        found.toString(),
                        mount.target(),
                        mount.readOnly(),
                        mount.bindOptions()
                                .map(ContainerSpec.Mount.BindOptions::propagation)
                                .orElse(""),
                        Optional.of(below(mount)));
            }
            case "volume", "" -> volume(mount, source);
            case "tmpfs" ->
                new MountPlan.Memory(
                        mount.target(),
                        mount.tmpfsOptions()
                                .map(ContainerSpec.Mount.TmpfsOptions::sizeBytes)
                                .orElse(0L),
                        mount.tmpfsOptions()
                                .map(ContainerSpec.Mount.TmpfsOptions::mode)
                                .orElse(0),
                        mount.tmpfsOptions().map(ContainerSpec.Mount.TmpfsOptions::options).orElse(List.of()).stream()
                                .map(pair -> String.join("=", pair))
                                .toList());
            default ->
                throw new ContainersException(
                        ContainersException.Reason.INVALID, "mount type unknown: \"%s\"".formatted(mount.type()));
        };
    }

    private Path source(String source) throws ContainersException {
        try {
            return volumes.found(source);
        } catch (IOException failed) {
            throw new ContainersException(
                    ContainersException.Reason.FAILED, "cannot look at %s: %s".formatted(source, failed));
        }
    }

    private MountPlan volume(ContainerSpec.Mount mount, String source) throws ContainersException {
        var wish = Volumes.Wish.of(source, mount.volumeOptions());
        Optional<String> why = wish.refusal();
        if (why.isPresent()) {
            throw new ContainersException(ContainersException.Reason.INVALID, why.get());
        }
        try {
            Map<String, String> labels = mount.volumeOptions()
                    .map(ContainerSpec.Mount.VolumeOptions::labels)
                    .orElse(Map.of());
            return wish.mounted(volumes.ensure(wish, labels), mount);
        } catch (IOException failed) {
            throw new ContainersException(
                    ContainersException.Reason.FAILED,
                    "cannot make volume %s: %s".formatted(wish.name(), failed.getMessage()));
        }
    }

    private Map<String, String> labels(Assignment order, ContainerSpec spec) {
        Map<String, String> labels = new TreeMap<>(spec.labels());
        labels.put("com.docker.swarm.node.id", node.value());
        labels.put(SERVICE_LABEL, order.service().id().value());
        labels.put("com.docker.swarm.service.name", order.service().name());
        labels.put("com.docker.swarm.task", "");
        labels.put(OwnContainers.TASK_LABEL, order.task().value());
        labels.put("com.docker.swarm.task.name", TaskTemplate.taskName(order, node));
        return labels;
    }
}
