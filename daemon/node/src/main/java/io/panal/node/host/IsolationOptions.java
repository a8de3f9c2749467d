package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.api.host.Resources;
import io.panal.containers.devices.CdiRequest;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ExtraLimits;
import io.panal.containers.plan.HostDevices;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.Runtimes;
import io.panal.containers.plan.SecurityPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Validates and converts the isolation options in `HostConfig`: devices, cgroups, namespaces, `/proc` and `/sys`,
/// and security profiles.
final class IsolationOptions {
    private static final int OOM_SCORE_ADJ_MAX = 1000;
    /// The prefix of a mode that shares another container's namespace, as in `--pid container:ID`.
    static final String CONTAINER_MODE_PREFIX = "container:";
    private static final int BLKIO_WEIGHT_MIN = 10;
    private static final int BLKIO_WEIGHT_MAX = 1000;
    /// The smallest allowed `--memory-reservation`.
    private static final long RESERVATION_BYTES_MIN = 6L << 20;

    private IsolationOptions() {}

    /// Validates and collects a container's security profiles, namespaces, cgroup parent, devices and OOM score.
    static IsolationPlan of(HostConfig host, SecurityOptions options) throws ContainersException {
        int score = host.oomScoreAdj();
        if (Math.abs(score) > OOM_SCORE_ADJ_MAX) {
            throw ContainersException.invalid(
                    "Invalid value %d, range for oom score adj is [-1000, 1000]".formatted(score));
        }
        try {
            return new IsolationPlan(
                    options.seccomp(),
                    options.appArmor(),
                    protectedPaths(host.rights()),
                    Optional.of(namespaces(host.namespaces())),
                    parseCgroupParent(host.namespaces().cgroupParent()),
                    HostDevices.parseDevices(host.rights().devices()),
                    HostDevices.parseCgroupRules(host.rights().deviceCgroupRules()),
                    score,
                    extraOptions(host, options));
        } catch (ContainersException wrong) {
            throw ContainersException.invalid(wrong.text());
        }
    }

    /// Collects annotations, block I/O limits, CDI devices, the runtime and cgroup writability; empty if all are
    /// at the default.
    private static Optional<IsolationPlan.ExtraSettings> extraOptions(HostConfig host, SecurityOptions options) {
        HostConfig.DiskRates rates = host.diskRates();
        List<IsolationPlan.DiskRate> limits = new ArrayList<>();
        rates.blkioWeightDevice()
                .forEach(device -> limits.add(
                        new IsolationPlan.DiskRate(IsolationPlan.DiskRate.WEIGHT, device.path(), device.weight())));
        addDiskRates(limits, "throttleReadBpsDevice", rates.blkioDeviceReadBps());
        addDiskRates(limits, "throttleWriteBpsDevice", rates.blkioDeviceWriteBps());
        addDiskRates(limits, "throttleReadIOPSDevice", rates.blkioDeviceReadIops());
        addDiskRates(limits, "throttleWriteIOPSDevice", rates.blkioDeviceWriteIops());
        Optional<List<CdiRequest>> devices =
                HostDevices.toCdiRequests(host.rights().deviceRequests());
        Optional<String> runtime = Optional.of(host.namespaces().runtime())
                .filter(name -> !List.of("", Runtimes.RUNC).contains(name));
        var further = new IsolationPlan.ExtraSettings(
                host.annotations(), limits, devices, runtime, options.writableCgroups());
        return Optional.of(further).filter(extras -> !extras.equals(IsolationPlan.ExtraSettings.NONE));
    }

    /// Appends per-device I/O throttles to `limits`.
    ///
    /// @param limit the OCI field name, such as `throttleReadBpsDevice`
    private static void addDiskRates(
            List<IsolationPlan.DiskRate> limits, String limit, List<HostConfig.DiskRate> requested) {
        requested.forEach(device -> limits.add(new IsolationPlan.DiskRate(limit, device.path(), device.rate())));
    }

    /// Returns the requested masked and read-only paths; empty if the request has null for both, which means the
    /// default. The client sends `--security-opt systempaths=unconfined` as two empty lists.
    private static Optional<IsolationPlan.Paths> protectedPaths(HostConfig.Rights rights) {
        return rights.maskedPaths().isPresent() || rights.readonlyPaths().isPresent()
                ? Optional.of(new IsolationPlan.Paths(
                        rights.maskedPaths().orElse(SecurityPlan.MASKED),
                        rights.readonlyPaths().orElse(SecurityPlan.READ_ONLY)))
                : Optional.empty();
    }

    /// Validates and converts the requested PID, IPC, UTS and cgroup namespace modes.
    private static IsolationPlan.Namespaces namespaces(HostConfig.Namespaces requested) throws ContainersException {
        Set<String> ofHost = new TreeSet<>();
        Map<String, String> ofOthers = new TreeMap<>();
        for (NamespaceMode mode : List.of(
                new NamespaceMode("pid", requested.pidMode(), List.of("", "private")),
                new NamespaceMode("ipc", requested.ipcMode(), List.of("", "private", "shareable", "none")),
                new NamespaceMode("uts", requested.utsMode(), List.of("", "private")))) {
            if (mode.value().equals("host")) {
                ofHost.add(mode.kind());
            } else if (mode.sharedContainer().isPresent() && !mode.kind().equals("uts")) {
                ofOthers.put(mode.kind(), mode.sharedContainer().get());
            } else if (!mode.privateModes().contains(mode.value())) {
                throw ContainersException.invalid(
                        "invalid %s mode: %s".formatted(mode.kind().toUpperCase(Locale.ROOT), mode.value()));
            }
        }
        return new IsolationPlan.Namespaces(
                parseCgroupnsMode(requested.cgroupnsMode()),
                ofHost,
                ofOthers.isEmpty() ? Optional.empty() : Optional.of(ofOthers),
                requested.ipcMode().equals("shareable") ? Optional.of(true) : Optional.empty(),
                requested.ipcMode().equals("none") ? Optional.of(true) : Optional.empty());
    }

    /// The requested mode of a PID, IPC or UTS namespace, such as `host` or `container:ID`.
    ///
    /// @param privateModes the values that mean a new namespace
    private record NamespaceMode(String kind, String value, List<String> privateModes) {
        /// Returns the container whose namespace is to be shared; empty unless the mode is `container:X`.
        Optional<String> sharedContainer() {
            return Optional.of(value)
                    .filter(text -> text.startsWith(CONTAINER_MODE_PREFIX))
                    .map(text -> text.substring(CONTAINER_MODE_PREFIX.length()))
                    .filter(name -> !name.isEmpty());
        }
    }

    /// Returns true for a private cgroup namespace, false for the host's namespace, and empty for the default.
    private static Optional<Boolean> parseCgroupnsMode(String mode) throws ContainersException {
        return switch (mode) {
            case "" -> Optional.empty();
            case "private" -> Optional.of(true);
            case "host" -> Optional.of(false);
            default -> throw ContainersException.invalid("invalid cgroup namespace mode: " + mode);
        };
    }

    /// Converts `--cgroup-parent` to a path below the cgroup root, as dockerd does without systemd; empty if
    /// unset.
    private static Optional<String> parseCgroupParent(String group) throws ContainersException {
        if (List.of(group.split("/")).contains("..")) {
            throw ContainersException.invalid(
                    "invalid cgroup parent: %s: it must be a path without ..".formatted(group));
        }
        String path = group.replaceAll("^/+|/+$", "");
        return path.isEmpty() ? Optional.empty() : Optional.of("/" + path);
    }

    /// Adds the memory settings that `docker update` cannot change: swappiness and `--oom-kill-disable`.
    static ExtraLimits withFixedLimits(HostConfig host, ExtraLimits limits) throws ContainersException {
        long swappiness = host.memorySwappiness().orElse(-1L);
        rejectIf(
                swappiness < -1 || swappiness > 100,
                "Invalid value: %d, valid memory swappiness range is 0-100".formatted(swappiness));
        return limits.withCreationSettings(
                swappiness < 0 ? Optional.empty() : Optional.of(swappiness),
                host.oomKillDisable().orElse(false));
    }

    /// Validates and returns a request's swap, memory reservation, CPU shares and period, cpusets and block I/O
    /// weight.
    ///
    /// @param memoryBytes the memory limit, with which swap and reservation are compared
    /// @throws ContainersException with dockerd's message
    static ExtraLimits limits(Resources resources, long memoryBytes) throws ContainersException {
        long swap = resources.memorySwap();
        long reserved = resources.memoryReservation();
        long shares = resources.cpuShares();
        long period = resources.cpuPeriod();
        long quota = resources.cpuQuota();
        rejectIf(
                swap > 0 && memoryBytes == 0,
                "You should always set the Memory limit when using Memoryswap limit, see usage");
        rejectIf(
                swap > 0 && swap < memoryBytes,
                "Minimum memoryswap limit should be larger than memory limit, see usage");
        rejectIf(reserved != 0 && reserved < RESERVATION_BYTES_MIN, "Minimum memory reservation allowed is 6MB");
        rejectIf(
                memoryBytes > 0 && reserved > memoryBytes,
                "Minimum memory limit can not be less than memory reservation limit, see usage");
        rejectIf(shares < 0, "invalid CPU shares (%d): value must be a positive integer".formatted(shares));
        rejectIf(
                period != 0 && (period < 1000 || period > 1_000_000),
                "CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)");
        rejectIf(quota > 0 && quota < 1000, "CPU cfs quota can not be less than 1ms (i.e. 1000)");
        int weight = resources.blkioWeight();
        rejectIf(
                weight != 0 && (weight < BLKIO_WEIGHT_MIN || weight > BLKIO_WEIGHT_MAX),
                "Range of blkio weight is from 10 to 1000");
        boolean hasNanoCpus = resources.nanoCpus() > 0;
        rejectIf(hasNanoCpus && period > 0, "Conflicting options: Nano CPUs and CPU Period cannot both be set");
        rejectIf(hasNanoCpus && quota > 0, "Conflicting options: Nano CPUs and CPU Quota cannot both be set");
        return new ExtraLimits(
                shares,
                period,
                CpuLists.validate(resources.cpusetCpus(), "cpuset cpus"),
                CpuLists.validate(resources.cpusetMems(), "cpuset mems"),
                swap,
                reserved,
                Optional.empty(),
                false,
                weight == 0 ? Optional.empty() : Optional.of(weight));
    }

    private static void rejectIf(boolean wrong, String reason) throws ContainersException {
        if (wrong) {
            throw ContainersException.invalid(reason);
        }
    }
}
