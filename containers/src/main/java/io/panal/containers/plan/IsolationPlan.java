package io.panal.containers.plan;

import io.panal.containers.devices.CdiRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Changes to Docker's default isolation of a container. Empty values mean the default.
///
/// @param seccomp a profile in Docker's JSON form; it also applies to privileged containers
/// @param appArmor name of a profile that the host has loaded; `unconfined` for none
/// @param paths hidden and read-only files of the kernel
/// @param namespaces the namespaces that it shares
/// @param parentGroup absolute path of the parent of its control group
/// @param devices devices of the host that it gets
/// @param rules access to further devices
/// @param further settings that are rarely used
/// @param killScore a score from -1000, which protects it when memory runs out, to 1000, which makes the kernel
///     kill it first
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
    /// Name that disables AppArmor for a container.
    public static final String UNCONFINED = "unconfined";

    /// Which namespaces a container shares. By default it has its own.
    ///
    /// @param ownGroups whether it sees only its own control groups; the default is yes with version 2, and no
    ///     with version 1
    /// @param ofHost the namespaces among `pid`, `ipc` and `uts` that it shares with the host
    /// @param ofOthers ids of the containers whose `pid` or `ipc` namespace it shares, by namespace
    /// @param lent whether other containers may share its `ipc` namespace
    /// @param withoutMemory whether it has no `/dev/shm` (`--ipc none`)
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

    /// @param masked paths that the container cannot see
    /// @param readOnly paths that it cannot write to
    public record Paths(List<String> masked, List<String> readOnly) {
        public Paths {
            masked = List.copyOf(masked);
            readOnly = List.copyOf(readOnly);
        }
    }

    /// @param source path on the host; a directory means all devices in it
    /// @param access letters of `r`, `w` and `m`, which allows mknod(2)
    public record Device(String source, String target, String access) {}

    /// A rule of the control group for devices, such as `c 10:200 rwm`.
    ///
    /// @param type `b`, `c`, or `a` for both
    /// @param major empty for all, as is `minor`
    public record DeviceRule(char type, Optional<Long> major, Optional<Long> minor, String access) {}

    /// @param annotations annotations for programs that read its runtime specification
    /// @param rates limits for disk access
    /// @param vendorDevices devices that vendors describe; the container gets them at each start
    /// @param runtime a name in [Runtimes]; empty for runc
    /// @param writableGroups whether it may change its control groups; by default only if it is privileged
    public record ExtraSettings(
            Map<String, String> annotations,
            List<DiskRate> rates,
            Optional<List<CdiRequest>> vendorDevices,
            Optional<String> runtime,
            Optional<Boolean> writableGroups) {
        public static final ExtraSettings NONE =
                new ExtraSettings(Map.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

        public ExtraSettings {
            annotations = new TreeMap<>(annotations);
            rates = List.copyOf(rates);
            vendorDevices = vendorDevices.map(List::copyOf);
        }
    }

    /// A limit for one disk.
    ///
    /// @param limit its name in the runtime specification, such as `throttleReadBpsDevice`
    /// @param path the path of the device
    /// @param rate bytes or operations per second, or a weight against other containers
    public record DiskRate(String limit, String path, long rate) {
        /// The limit whose `rate` is a weight.
        public static final String WEIGHT = "weightDevice";
    }

    public IsolationPlan {
        devices = List.copyOf(devices);
        rules = List.copyOf(rules);
    }

    public Optional<Boolean> privateCgroupNamespace() {
        return namespaces.flatMap(Namespaces::ownGroups);
    }

    /// Whether other containers may share its `/dev/shm`.
    public boolean isIpcShareable() {
        return namespaces.flatMap(Namespaces::lent).orElse(false);
    }

    public boolean hasSharedMemory() {
        return !namespaces.flatMap(Namespaces::withoutMemory).orElse(false);
    }

    /// Ids of the containers whose namespaces it shares, by namespace.
    public Map<String, String> joinedNamespaces() {
        return namespaces.flatMap(Namespaces::ofOthers).orElse(Map.of());
    }

    public boolean usesHostNamespace(String namespace) {
        return namespaces.filter(modes -> modes.ofHost().contains(namespace)).isPresent();
    }

    /// Docker's default isolation.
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
