package io.panal.containers.plan;

import io.panal.containers.devices.CdiRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The changes to Docker's default isolation of a container. Empty values mean the default.
///
/// @param seccomp a profile in Docker's JSON format, which also applies to privileged containers
/// @param appArmor the name of a profile that the host has loaded; `unconfined` for none
/// @param paths the masked and read-only kernel paths
/// @param namespaces the shared namespaces
/// @param parentGroup the absolute path of the parent cgroup
/// @param devices the host devices to add
/// @param rules the access rules for further devices
/// @param killScore the OOM score adjustment, from -1000 (protected) to 1000 (killed first)
/// @param further the rarely used settings
public record IsolationPlan(
        Optional<String> seccomp,
        Optional<String> appArmor,
        Optional<Paths> paths,
        Optional<Namespaces> namespaces,
        Optional<String> parentGroup,
        List<Device> devices,
        List<DeviceRule> rules,
        int killScore,
        Optional<ExtraSettings> further) {
    /// The profile name that disables AppArmor for a container.
    public static final String UNCONFINED = "unconfined";

    /// The namespaces that a container shares. By default all are private.
    ///
    /// @param ownGroups whether the cgroup namespace is private; by default true with cgroup v2 and false with v1
    /// @param ofHost the namespaces among `pid`, `ipc` and `uts` that are shared with the host
    /// @param ofOthers the ID of the container whose namespace is joined, for `pid` and `ipc`
    /// @param lent whether other containers may join the `ipc` namespace
    /// @param withoutMemory whether there is no `/dev/shm` (`--ipc none`)
    public record Namespaces(
            Optional<Boolean> ownGroups,
            Set<String> ofHost,
            Optional<Map<String, String>> ofOthers,
            Optional<Boolean> lent,
            Optional<Boolean> withoutMemory) {
        public Namespaces {
            ofHost = Set.copyOf(ofHost);
        }
    }

    /// The kernel paths that are restricted inside a container.
    ///
    /// @param masked the paths that the container cannot see
    /// @param readOnly the paths that the container cannot write
    public record Paths(List<String> masked, List<String> readOnly) {
        public Paths {
            masked = List.copyOf(masked);
            readOnly = List.copyOf(readOnly);
        }
    }

    /// A host device that is mapped into a container.
    ///
    /// @param source the path on the host; a directory means all contained devices
    /// @param access the permitted letters of `r`, `w` and `m`, where `m` allows mknod(2)
    public record Device(String source, String target, String access) {}

    /// An access rule of the devices cgroup, such as `c 10:200 rwm`.
    ///
    /// @param type the letter `b` for block, `c` for character, or `a` for both
    /// @param major the major number; empty for all
    /// @param minor the minor number; empty for all
    public record DeviceRule(char type, Optional<Long> major, Optional<Long> minor, String access) {}

    /// The rarely used runtime, device and I/O settings of a container.
    ///
    /// @param annotations the annotations for programs that read the OCI specification
    /// @param rates the block I/O limits
    /// @param vendorDevices the CDI devices, which are injected at each start
    /// @param runtime a name in [Runtimes]; empty for runc
    /// @param writableGroups whether the container may change its cgroups; by default only if privileged
    public record ExtraSettings(
            Map<String, String> annotations,
            List<DiskRate> rates,
            Optional<List<CdiRequest>> vendorDevices,
            Optional<String> runtime,
            Optional<Boolean> writableGroups) {
        /// The default: no annotations, I/O limits, CDI devices or special runtime.
        public static final ExtraSettings NONE =
                new ExtraSettings(Map.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

        public ExtraSettings {
            annotations = new TreeMap<>(annotations);
            rates = List.copyOf(rates);
            vendorDevices = vendorDevices.map(List::copyOf);
        }
    }

    /// A block I/O limit for one device.
    ///
    /// @param limit the limit's name in the OCI specification, such as `throttleReadBpsDevice`
    /// @param path the path of the device
    /// @param rate the bytes or operations per second, or a weight relative to other containers
    public record DiskRate(String limit, String path, long rate) {
        /// The name of the block I/O limit whose `rate` is a relative weight.
        public static final String WEIGHT = "weightDevice";
    }

    public IsolationPlan {
        devices = List.copyOf(devices);
        rules = List.copyOf(rules);
    }

    /// Returns whether the container has a private cgroup namespace; empty for the host's default.
    public Optional<Boolean> privateCgroupNamespace() {
        return namespaces.flatMap(Namespaces::ownGroups);
    }

    /// Returns whether other containers may share this container's IPC namespace and `/dev/shm`.
    public boolean isIpcShareable() {
        return namespaces.flatMap(Namespaces::lent).orElse(false);
    }

    /// Returns whether the container has a `/dev/shm`, which only `--ipc none` removes.
    public boolean hasSharedMemory() {
        return !namespaces.flatMap(Namespaces::withoutMemory).orElse(false);
    }

    /// Returns the IDs of the containers whose namespaces this container joins, by namespace type.
    public Map<String, String> joinedNamespaces() {
        return namespaces.flatMap(Namespaces::ofOthers).orElse(Map.of());
    }

    /// Returns whether the container shares the given namespace (`pid`, `ipc` or `uts`) with the host.
    public boolean usesHostNamespace(String namespace) {
        return namespaces.filter(modes -> modes.ofHost().contains(namespace)).isPresent();
    }

    /// Returns Docker's default isolation, without any changes.
    public static IsolationPlan standard() {
        return new IsolationPlan(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                0,
                Optional.empty());
    }
}
