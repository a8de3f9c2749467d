package io.panal.containers.specification;

import io.panal.containers.devices.DeviceNode;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.kernel.system.KernelVersion;
import io.panal.kernel.system.Priority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The OCI runtime specification of a container, which runc reads. The defaults are Docker's.
///
/// Source: opencontainers/runtime-spec 1.0, `config.md` and `config-linux.md`; for the values, moby
/// `oci/defaults.go`.
///
/// @param directory the container's state directory, whose files are mounted as `/etc/hosts`, `/etc/hostname` and
///     `/etc/resolv.conf`
/// @param cgroup the absolute path of the container's cgroup below the cgroup root
public record RuntimeSpecification(
        ContainerPlan plan, RuntimeProcess process, HostFeatures host, Path directory, String cgroup) {
    /// Character devices that every container may use, `major:minor`: null, zero, full, random, urandom, tty,
    /// console.
    private static final List<String> DEFAULT_DEVICES = List.of("1:3", "1:5", "1:7", "1:8", "1:9", "5:0", "5:1");

    /// The default CFS period for a container's CPU quota.
    private static final long CPU_PERIOD_MICROS = 100_000;
    /// The value of Docker's `NanoCpus` that equals one full CPU.
    private static final long NANOS_PER_CORE = 1_000_000_000;

    /// Serializes the specification as the `config.json` that runc reads.
    public byte[] json() throws IOException {
        var root = JsonMapper.shared().createObjectNode();
        root.put("ociVersion", "1.0.2");
        root.set("process", mainProcessJson());
        root.putObject("root").put("path", "rootfs").put("readonly", security().readOnly());
        if (!isolation().usesHostNamespace("uts")) {
            root.put("hostname", plan.host().names().hostname());
        }
        addMounts(root.putArray("mounts"));
        writeLinuxSection(root.putObject("linux"));
        var annotations = root.putObject("annotations");
        extraOptions().annotations().forEach(annotations::put);
        if (!plan.origin().owner().shim().isEmpty()) {
            annotations.put("io.containerd.runc.v2.group", plan.origin().owner().shim());
        }
        return JsonMapper.shared().writeValueAsBytes(root);
    }

    /// Returns the container's privileges, such as capabilities and sysctls.
    private SecurityPlan security() {
        return plan.host().security();
    }

    /// Returns the container's settings for namespaces, devices and security profiles.
    private IsolationPlan isolation() {
        return plan.host().isolation();
    }

    /// Returns the container's optional settings, such as annotations and disk rate limits, or the defaults.
    private IsolationPlan.ExtraSettings extraOptions() {
        return isolation().further().orElse(IsolationPlan.ExtraSettings.NONE);
    }

    /// Adds the per-device IO weights and rate limits to the OCI `resources` section.
    private void addBlockIoLimits(ObjectNode resources) throws IOException {
        for (var requested : extraOptions().rates()) {
            var device = HostFeatures.disk(requested.path());
            resources
                    .withObjectProperty("blockIO")
                    .withArrayProperty(requested.limit())
                    .addObject()
                    .put("major", device.major())
                    .put("minor", device.minor())
                    .put(requested.limit().equals(IsolationPlan.DiskRate.WEIGHT) ? "weight" : "rate", requested.rate());
        }
    }

    /// Returns the OCI `process` section, including the OOM score adjustment and the AppArmor profile.
    private ObjectNode mainProcessJson() throws IOException {
        var json = process.json();
        // A container must not inherit the daemon's OOM protection. An unprotected daemon may lack the right to
        // lower a score.
        if (isolation().killScore() != 0 || Priority.oomScoreAdjustment() < 0) {
            json.put("oomScoreAdj", isolation().killScore());
        }
        appArmorProfile(plan.host(), host).ifPresent(profile -> json.put("apparmorProfile", profile));
        return json;
    }

    /// Returns the name of a container's AppArmor profile; empty if the container runs unconfined.
    public static Optional<String> appArmorProfile(HostPlan plan, HostFeatures host) {
        var defaultProfile = plan.security().privileged() || !host.confines()
                ? Optional.<String>empty()
                : Optional.of(AppArmor.PROFILE);
        return plan.isolation()
                .appArmor()
                .or(() -> defaultProfile)
                .filter(profile -> !profile.equals(IsolationPlan.UNCONFINED));
    }

    static void addStrings(ArrayNode array, List<String> texts) {
        texts.forEach(array::add);
    }

    /// Fills the OCI `mounts` array with Docker's standard mounts, the user's mounts and the init binary.
    private void addMounts(ArrayNode mounts) {
        var access = security().privileged() ? "rw" : "ro";
        addMount(mounts, "/proc", "proc", "proc", List.of("nosuid", "noexec", "nodev"));
        addMount(mounts, "/dev", "tmpfs", "tmpfs", List.of("nosuid", "strictatime", "mode=755", "size=65536k"));
        List<String> terminalOptions =
                List.of("nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5");
        addMount(mounts, "/dev/pts", "devpts", "devpts", terminalOptions);
        addMount(mounts, "/sys", "sysfs", "sysfs", List.of("nosuid", "noexec", "nodev", access));
        var groups = extraOptions().writableGroups().orElse(security().privileged()) ? "rw" : "ro";
        addMount(mounts, "/sys/fs/cgroup", "cgroup", "cgroup", List.of(groups, "nosuid", "noexec", "nodev"));
        addIpcMounts(mounts);
        for (var file : HostFiles.NAMES) {
            List<String> options = List.of("rbind", "rprivate", security().readOnly() ? "ro" : "rw");
            addMount(mounts, "/etc/" + file, "bind", directory.resolve(file).toString(), options);
        }
        MountPlan.outerFirst(plan.mounts()).forEach(mount -> addMount(mounts, mount));
        if (plan.host().init()) {
            addMount(mounts, InitProgram.CONTAINER_PATH, "bind", InitProgram.path(), List.of("bind", "ro", "rprivate"));
        }
        if (plan.origin().owner().isConfined()) {
            // Another task may put a symlink into a volume after the check by MountTargets. So the kernel's file
            // systems come last, and cover any mount that such a symlink has redirected there.
            var ordered = mounts.valueStream()
                    .sorted(Comparator.comparing(mount -> MountTargets.isKernelPath(
                            Path.of(mount.path("destination").asString()))))
                    .toList();
            mounts.removeAll().addAll(ordered);
        }
    }

    /// Adds the mounts for `/dev/shm` and `/dev/mqueue`. Containers that share an `ipc` namespace also need the
    /// same files there.
    private void addIpcMounts(ArrayNode mounts) {
        if (isolation().usesHostNamespace("ipc")) {
            for (var place : List.of("/dev/mqueue", "/dev/shm")) {
                if (Files.isDirectory(Path.of(place))) {
                    addMount(mounts, place, "bind", place, List.of("rbind", "rprivate"));
                } else if (place.equals("/dev/mqueue")) {
                    addMount(mounts, place, "mqueue", "mqueue", List.of("nosuid", "noexec", "nodev"));
                }
            }
            return;
        }
        addMount(mounts, "/dev/mqueue", "mqueue", "mqueue", List.of("nosuid", "noexec", "nodev"));
        if (!isolation().hasSharedMemory()) {
            return;
        }
        var shared = SharedNamespaces.shmMountPoint(isolation(), directory);
        if (shared.isPresent()) {
            addMount(mounts, "/dev/shm", "bind", shared.get().toString(), List.of("rbind", "rprivate"));
            return;
        }
        var size = "size=" + plan.host().limits().sharedMemoryBytes();
        addMount(mounts, "/dev/shm", "tmpfs", "shm", List.of("nosuid", "noexec", "nodev", "mode=1777", size));
    }

    /// Appends the OCI entry for a requested bind, volume, image or tmpfs mount.
    private void addMount(ArrayNode mounts, MountPlan plan) {
        switch (plan) {
            case MountPlan.Bind bind -> {
                var options = new ArrayList<String>();
                var below = bind.below().orElse(MountPlan.Submounts.SAME);
                options.add(below == MountPlan.Submounts.ABSENT ? "bind" : "rbind");
                options.add(bind.readOnly() ? "ro" : "rw");
                if (bind.readOnly()
                        && below == MountPlan.Submounts.SAME
                        && KernelVersion.ofHost().hasRecursiveReadOnly()
                        && !Files.isRegularFile(Path.of(bind.source()))) {
                    options.add("rro");
                }
                options.add(bind.effectivePropagation());
                addMount(mounts, bind.target(), "bind", bind.source(), options);
            }
            case MountPlan.Volume volume -> {
                var access = volume.readOnly() ? "ro" : "rw";
                var source = VolumeMounts.source(this.plan, volume, directory).toString();
                addMount(mounts, volume.target(), "bind", source, List.of("rbind", access, "rprivate"));
            }
            case MountPlan.Image image ->
                addMount(
                        mounts,
                        image.target(),
                        "bind",
                        ImageMounts.mountPoint(image, directory).toString(),
                        List.of("rbind", "ro", "rprivate"));
            case MountPlan.Memory(var target, var sizeBytes, var mode, var tmpfsOptions) -> {
                var defaultOptions = Stream.of("nosuid", "nodev", "noexec")
                        .filter(option -> !tmpfsOptions.contains(option.substring(2)));
                var options = addMount(mounts, target, "tmpfs", "tmpfs", defaultOptions.toList());
                if (tmpfsOptions.stream().noneMatch(option -> option.startsWith("mode="))) {
                    options.add("mode=" + Integer.toOctalString(mode == 0 ? 01777 : mode));
                }
                if (sizeBytes > 0) {
                    options.add("size=" + sizeBytes);
                }
                tmpfsOptions.forEach(options::add);
            }
        }
    }

    /// Appends a mount entry, and returns the entry's array of options.
    private static ArrayNode addMount(
            ArrayNode mounts, String target, String type, String source, List<String> options) {
        var mount = mounts.addObject();
        mount.put("destination", target).put("type", type).put("source", source);
        var array = mount.putArray("options");
        addStrings(array, options);
        return array;
    }

    /// Fills the OCI `linux` section: cgroup, namespaces, sysctls, resources, devices, masked paths and seccomp.
    private void writeLinuxSection(ObjectNode linux) throws IOException {
        linux.put("cgroupsPath", cgroup);
        if (Propagation.propagatesToHost(plan)) {
            // Otherwise runc makes all mounts slaves of the host's before it binds them.
            linux.put("rootfsPropagation", "shared");
        }
        var namespaces = linux.putArray("namespaces");
        for (var kind : List.of("pid", "ipc", "uts", "mount")) {
            if (!isolation().usesHostNamespace(kind)) {
                var namespace = namespaces.addObject().put("type", kind);
                if (isolation().joinedNamespaces().containsKey(kind)) {
                    namespace.put(
                            "path", SharedNamespaces.mountPoint(directory, kind).toString());
                }
            }
        }
        if (isolation().privateCgroupNamespace().orElse(host.unified())) {
            namespaces.addObject().put("type", "cgroup");
        }
        var sysctls = linux.putObject("sysctl");
        switch (plan.host().network()) {
            case NetworkPlan.Isolated _ -> namespaces.addObject().put("type", "network");
            case NetworkPlan.Joined(var path) ->
                namespaces.addObject().put("type", "network").put("path", path);
            case NetworkPlan.Host _ -> {}
        }
        if (!(plan.host().network() instanceof NetworkPlan.Host)) {
            // Any user may listen on ports below 1024 and use ping: Docker's default since 20.10.
            sysctls.put("net.ipv4.ip_unprivileged_port_start", "0");
            sysctls.put("net.ipv4.ping_group_range", "0 2147483647");
        }
        if (!plan.host().names().domain().isEmpty() && !isolation().usesHostNamespace("uts")) {
            sysctls.put("kernel.domainname", plan.host().names().domain());
        }
        security().sysctls().forEach(sysctls::put);
        writeResources(linux.putObject("resources"));
        addDevices(linux.putArray("devices"));
        if (!security().privileged()) {
            var paths =
                    isolation().paths().orElse(new IsolationPlan.Paths(SecurityPlan.MASKED, SecurityPlan.READ_ONLY));
            addStrings(linux.putArray("maskedPaths"), paths.masked());
            addStrings(linux.putArray("readonlyPaths"), paths.readOnly());
        }
        if (isolation().seccomp().isPresent()) {
            var userProfile = new UserSeccompProfile(process.capabilities());
            linux.set("seccomp", userProfile.convert(isolation().seccomp().get()));
        } else if (security().seccomp() && !security().privileged()) {
            linux.set("seccomp", SeccompProfile.forCapabilities(process.capabilities()));
        }
    }

    /// Returns the device nodes for the container's `--device` options, with directories expanded.
    private List<DeviceNode> requestedDevices() throws IOException {
        var devices = new ArrayList<DeviceNode>();
        for (var requested : isolation().devices()) {
            devices.addAll(HostFeatures.resolveDevices(requested));
        }
        return devices;
    }

    /// Appends the device nodes to create in the container: the requested devices, and all host devices if
    /// privileged.
    private void addDevices(ArrayNode devices) throws IOException {
        var all = requestedDevices();
        if (security().privileged()) {
            var named = all.stream().map(DeviceNode::path).toList();
            HostFeatures.listAllDevices().stream()
                    .filter(device -> !named.contains(device.path()))
                    .forEach(all::add);
        }
        for (var device : all) {
            devices.addObject()
                    .put("path", device.path())
                    .put("type", String.valueOf(device.type()))
                    .put("major", device.major())
                    .put("minor", device.minor())
                    .put("fileMode", device.mode())
                    .put("uid", device.owner().user())
                    .put("gid", device.owner().group());
        }
    }

    /// Fills the OCI `resources` section with device access rules and cgroup limits.
    private void writeResources(ObjectNode resources) throws IOException {
        var devices = resources.putArray("devices");
        devices.addObject().put("allow", security().privileged()).put("access", "rwm");
        if (!security().privileged()) {
            for (var device : DEFAULT_DEVICES) {
                int colon = device.indexOf(':');
                addDeviceRule(devices, 'c', "rwm")
                        .put("major", Long.parseLong(device.substring(0, colon)))
                        .put("minor", Long.parseLong(device.substring(colon + 1)));
            }
            for (var requested : isolation().devices()) {
                for (var device : HostFeatures.resolveDevices(requested)) {
                    addDeviceRule(devices, device.type(), requested.access())
                            .put("major", device.major())
                            .put("minor", device.minor());
                }
            }
        }
        for (var rule : isolation().rules()) {
            var allowed = addDeviceRule(devices, rule.type(), rule.access());
            rule.major().ifPresent(major -> allowed.put("major", major));
            rule.minor().ifPresent(minor -> allowed.put("minor", minor));
        }
        writeLimits(resources, plan.host().limits(), host);
        addBlockIoLimits(resources);
    }

    /// Appends a device cgroup rule that allows access, and returns the rule so that the caller can add device
    /// numbers.
    private static ObjectNode addDeviceRule(ArrayNode devices, char type, String access) {
        return devices.addObject()
                .put("allow", true)
                .put("type", String.valueOf(type))
                .put("access", access);
    }

    /// Returns a `resources` section with only the cgroup limits, for updating a running container.
    public static ObjectNode limits(ContainerLimits limits, HostFeatures host) {
        var resources = JsonMapper.shared().createObjectNode();
        writeLimits(resources, limits, host);
        return resources;
    }

    /// Writes the memory, CPU and PID limits and the IO weight to an OCI `resources` section.
    private static void writeLimits(ObjectNode resources, ContainerLimits limits, HostFeatures host) {
        var fine = limits.extraLimits();
        writeMemoryLimits(resources.putObject("memory"), limits, host);
        var cpu = resources.putObject("cpu");
        long period = fine.periodMicros() > 0 ? fine.periodMicros() : CPU_PERIOD_MICROS;
        if (limits.nanoCpus() > 0 || fine.periodMicros() > 0) {
            cpu.put("period", period);
        }
        if (limits.nanoCpus() > 0) {
            cpu.put("quota", Math.round((double) limits.nanoCpus() * period / NANOS_PER_CORE));
        } else if (limits.nanoCpus() == ContainerLimits.LIFTED) {
            cpu.put("quota", -1);
        }
        if (fine.cpuShares() > 0) {
            cpu.put("shares", fine.cpuShares());
        }
        if (!fine.cpus().isEmpty()) {
            cpu.put("cpus", fine.cpus());
        }
        if (!fine.memoryNodes().isEmpty()) {
            cpu.put("mems", fine.memoryNodes());
        }
        if (limits.pids() != 0) {
            resources.putObject("pids").put("limit", limits.pids());
        }
        fine.diskWeight()
                .ifPresent(weight -> resources.withObjectProperty("blockIO").put("weight", weight));
    }

    /// Fills the OCI `memory` section, omitting the settings that the host's cgroups do not support.
    private static void writeMemoryLimits(ObjectNode memory, ContainerLimits limits, HostFeatures host) {
        var fine = limits.extraLimits();
        if (limits.memoryBytes() > 0) {
            memory.put("limit", limits.memoryBytes());
            if (host.swapLimited()) {
                // By default, a container may use as much swap as memory, as in Docker.
                memory.put("swap", fine.swapBytes() == 0 ? 2 * limits.memoryBytes() : fine.swapBytes());
            }
        }
        if (fine.reservedBytes() > 0) {
            memory.put("reservation", fine.reservedBytes());
        }
        if (!host.unified()) {
            fine.swappiness().ifPresent(swappiness -> memory.put("swappiness", swappiness));
            if (fine.endures()) {
                memory.put("disableOOMKiller", true);
            }
        }
    }

    /// Returns an error message for the first mount with a relative target or a missing bind source, because
    /// runc's own message is less clear.
    public static Optional<String> findMountError(ContainerPlan plan) throws IOException {
        for (var mount : plan.mounts()) {
            if (!mount.target().startsWith("/")) {
                return Optional.of("invalid mount config: mount path must be absolute: " + mount.target());
            }
            if (mount instanceof MountPlan.Bind bind && !Files.exists(Path.of(bind.source()))) {
                return Optional.of(
                        "invalid mount config for type \"bind\": bind source path does not exist: " + bind.source());
            }
        }
        return Optional.empty();
    }
}
