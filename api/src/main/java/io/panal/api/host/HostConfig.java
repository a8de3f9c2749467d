package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Unsigned;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The host-specific settings of a container (Engine API, HostConfig).
///
/// @param portBindings the host ports, keyed by container port as `number/protocol`
/// @param consoleSize the terminal's initial rows and columns
@JsonInclude(Include.NON_DEFAULT)
@Ignored(fields = "ContainerIDFile", because = "the client writes this file itself")
@Ignored(fields = "Cgroup", because = "Docker has never used it", option = "HostConfig.Cgroup")
public record HostConfig(
        @JsonUnwrapped Resources resources,
        @JsonUnwrapped Rights rights,
        @JsonUnwrapped Namespaces namespaces,
        @JsonUnwrapped Files files,
        @JsonUnwrapped Names names,
        @JsonUnwrapped DiskRates diskRates,
        Optional<LogConfig> logConfig,
        Map<String, List<PortBinding>> portBindings,
        boolean publishAllPorts,
        Optional<RestartPolicy> restartPolicy,
        boolean autoRemove,
        Optional<Boolean> init,
        int oomScoreAdj,
        Optional<Boolean> oomKillDisable,
        Optional<Long> memorySwappiness,
        Map<String, String> annotations,
        List<Integer> consoleSize) {
    /// A container's privileges and security settings: capabilities, devices, sysctls and ulimits.
    ///
    /// @param maskedPaths the hidden paths; absent for the defaults, an empty list for none
    /// @param readonlyPaths the read-only paths; absent for the defaults, an empty list for none
    @JsonInclude(Include.NON_DEFAULT)
    public record Rights(
            boolean privileged,

            @JsonFormat(with = Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<String> capAdd,

            @JsonFormat(with = Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<String> capDrop,

            List<String> groupAdd,
            List<String> securityOpt,
            List<Device> devices,
            List<String> deviceCgroupRules,
            List<DeviceRequest> deviceRequests,
            Optional<List<String>> maskedPaths,
            Optional<List<String>> readonlyPaths,
            Map<String, String> sysctls,
            List<ContainerSpec.Ulimit> ulimits) {}

    /// A host device that is mapped into a container (`--device`).
    ///
    /// @param cgroupPermissions a combination of r (read), w (write) and m (mknod)
    @GoName("container.DeviceMapping")
    @JsonInclude(Include.NON_DEFAULT)
    public record Device(String pathOnHost, String pathInContainer, String cgroupPermissions) {}

    /// A request for devices by vendor specification instead of device node (`--gpus`,
    /// `--device acme.com/tool=1`).
    ///
    /// @param driver the driver: `cdi` for names such as `acme.com/tool=1`; any other value means GPUs
    /// @param count the number of devices; -1 for all
    /// @param capabilities the alternatives, each a set of required capabilities
    @GoName("container.DeviceRequest")
    @JsonInclude(Include.NON_DEFAULT)
    public record DeviceRequest(
            String driver,
            int count,
            @JsonProperty("DeviceIDs") List<String> deviceIds,
            List<List<String>> capabilities,
            Map<String, String> options) {}

    /// The namespace modes, parent cgroup and runtime of a container.
    ///
    /// @param networkMode a network's name, `none`, `host` or `container:NAME`
    /// @param cgroupParent the parent cgroup, relative to the cgroup root
    /// @param runtime the name of the OCI runtime; empty for the default
    @JsonInclude(Include.NON_DEFAULT)
    @Refused(
            field = "UsernsMode",
            option = "--userns",
            instead = "user namespaces are not supported",
            acceptedValues = {"host", "private"})
    @Refused(field = "Isolation", option = "--isolation", instead = Resources.WINDOWS_ONLY, acceptedValues = "default")
    public record Namespaces(
            String networkMode,
            @JsonProperty("PidMode") String pidMode,
            String ipcMode,
            @JsonProperty("UTSMode") String utsMode,
            String cgroupnsMode,
            String cgroupParent,
            String runtime,
            String usernsMode,
            String isolation) {}

    /// Returns a copy with different PID and IPC modes, and with the default runtime filled in.
    ///
    /// @param defaultRuntime the runtime to use if the container names none
    public HostConfig withNamespaceModes(String pidMode, String ipcMode, String defaultRuntime) {
        var other = new Namespaces(
                namespaces.networkMode(),
                pidMode,
                ipcMode,
                namespaces.utsMode(),
                namespaces.cgroupnsMode(),
                namespaces.cgroupParent(),
                namespaces.runtime().isEmpty() ? defaultRuntime : namespaces.runtime(),
                namespaces.usernsMode(),
                namespaces.isolation());
        return withNamespacesAndNames(other, names);
    }

    /// A container's mounts and file system settings.
    ///
    /// @param tmpfs the mount(8) options of each tmpfs, by path in the container
    /// @param shmSize the size of `/dev/shm`, in bytes
    /// @param volumeDriver the driver for the volumes in `binds`, and for anonymous volumes
    @JsonInclude(Include.NON_DEFAULT)
    @Refused(
            field = "StorageOpt",
            option = "--storage-opt",
            instead = "all containers share the host's disk; use a volume instead")
    public record Files(
            List<String> binds,
            List<ContainerSpec.Mount> mounts,
            Map<String, String> tmpfs,
            List<String> volumesFrom,
            boolean readonlyRootfs,
            long shmSize,
            String volumeDriver) {}

    /// A container's name resolution settings: DNS, extra hosts and links.
    ///
    /// @param extraHosts the entries for `/etc/hosts`, as `name:address`
    /// @param links the legacy links, as `container:name`
    @JsonInclude(Include.NON_DEFAULT)
    public record Names(
            List<String> dns,
            List<String> dnsOptions,
            List<String> dnsSearch,
            List<String> extraHosts,
            List<String> links) {}

    /// A container's block IO settings per device: read and write limits in bytes or operations per second, and
    /// relative weights.
    @JsonInclude(Include.NON_DEFAULT)
    public record DiskRates(
            List<DiskWeight> blkioWeightDevice,
            List<DiskRate> blkioDeviceReadBps,
            List<DiskRate> blkioDeviceWriteBps,
            @JsonProperty("BlkioDeviceReadIOps") List<DiskRate> blkioDeviceReadIops,
            @JsonProperty("BlkioDeviceWriteIOps") List<DiskRate> blkioDeviceWriteIops) {
        /// Returns a copy without the per-device block IO weights, keeping the rate limits.
        private DiskRates withoutWeights() {
            return new DiskRates(
                    List.of(), blkioDeviceReadBps, blkioDeviceWriteBps, blkioDeviceReadIops, blkioDeviceWriteIops);
        }
    }

    /// A container's relative block IO weight on a device.
    ///
    /// @param path the path of the device
    /// @param weight the weight, from 10 to 1000
    @GoName("blkiodev.WeightDevice")
    public record DiskWeight(String path, int weight) {}

    /// A block IO limit on a device.
    ///
    /// @param path the path of the device
    /// @param rate the limit, in bytes or operations per second
    @GoName("blkiodev.ThrottleDevice")
    public record DiskRate(String path, @Unsigned long rate) {}

    /// A container's log driver and its options.
    ///
    /// @param type the driver's name
    @JsonInclude(Include.NON_DEFAULT)
    public record LogConfig(String type, Map<String, String> config) {}

    /// The host address and port on which a container port is published.
    ///
    /// @param hostPort the port; empty or 0 for any free port, or `from-to` for a port in that range
    @GoName("nat.PortBinding")
    public record PortBinding(String hostIp, String hostPort) {}

    /// Returns a copy without the block IO weights that the host does not support.
    ///
    /// @param supportsWeight whether the host supports a weight for all devices together
    /// @param supportsDeviceWeights whether the host supports weights per device
    public HostConfig withSupportedIoWeights(boolean supportsWeight, boolean supportsDeviceWeights) {
        DiskRates rates = supportsDeviceWeights ? diskRates : diskRates.withoutWeights();
        return withLimits(supportsWeight ? resources : resources.withoutBlkioWeight(), rates, restartPolicy);
    }

    /// Returns a copy with different legacy container links (`--link`).
    public HostConfig withLinks(List<String> links) {
        var linked = new Names(names.dns(), names.dnsOptions(), names.dnsSearch(), names.extraHosts(), links);
        return withNamespacesAndNames(namespaces, linked);
    }

    /// Returns a copy with a new restart policy, and with the CPU limit expressed as a quota. An empty policy or a
    /// quota of 0 keeps the current value.
    public HostConfig withRestartPolicyAndQuota(Optional<RestartPolicy> policy, long cpuQuota) {
        Resources limits = cpuQuota == 0 ? resources : resources.withCpuQuota(cpuQuota);
        return withLimits(limits, diskRates, policy.or(() -> restartPolicy));
    }

    /// Returns a copy with different namespace modes and name resolution settings.
    private HostConfig withNamespacesAndNames(Namespaces namespaces, Names names) {
        return new HostConfig(
                resources,
                rights,
                namespaces,
                files,
                names,
                diskRates,
                logConfig,
                portBindings,
                publishAllPorts,
                restartPolicy,
                autoRemove,
                init,
                oomScoreAdj,
                oomKillDisable,
                memorySwappiness,
                annotations,
                consoleSize);
    }

    /// Returns a copy with different resource limits, block IO settings and restart policy.
    private HostConfig withLimits(Resources resources, DiskRates diskRates, Optional<RestartPolicy> restartPolicy) {
        return new HostConfig(
                resources,
                rights,
                namespaces,
                files,
                names,
                diskRates,
                logConfig,
                portBindings,
                publishAllPorts,
                restartPolicy,
                autoRemove,
                init,
                oomScoreAdj,
                oomKillDisable,
                memorySwappiness,
                annotations,
                consoleSize);
    }
}
