package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Unsigned;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A container's settings for its host (Engine API, HostConfig).
///
/// @param portBindings the host's ports by the container's port, `number/protocol`
/// @param consoleSize rows and columns of its terminal at the start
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
    /// A container's rights.
    ///
    /// @param maskedPaths   hidden paths; empty for the defaults, an empty list for none
    /// @param readonlyPaths read-only paths, with the same rule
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

    /// @param cgroupPermissions a combination of r, w and m
    @GoName("container.DeviceMapping")
    @JsonInclude(Include.NON_DEFAULT)
    public record Device(String pathOnHost, String pathInContainer, String cgroupPermissions) {}

    /// Devices from vendors' descriptions instead of device nodes (`--gpus`, `--device acme.com/tool=1`).
    ///
    /// @param driver       `cdi` for names such as `acme.com/tool=1`; anything else means GPUs
    /// @param count        -1 for all
    /// @param capabilities alternatives, each a set of required capabilities
    @GoName("container.DeviceRequest")
    @JsonInclude(Include.NON_DEFAULT)
    public record DeviceRequest(
            String driver,
            int count,
            @JsonProperty("DeviceIDs") List<String> deviceIds,
            List<List<String>> capabilities,
            Map<String, String> options) {}

    /// The namespaces that it does not share.
    ///
    /// @param networkMode  a network, `none`, `host` or `container:NAME`
    /// @param cgroupParent relative to the control groups' root
    /// @param runtime      the name of the program that creates the container; empty for the default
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

    /// The same container with these shared namespaces.
    ///
    /// @param defaultRuntime the runtime for a container that names no runtime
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

    /// Its file systems besides its image.
    ///
    /// @param tmpfs   options of mount(8) by path in the container
    /// @param shmSize the size of `/dev/shm`, in bytes
    /// @param volumeDriver the driver for the volumes in `binds`, and for anonymous ones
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

    /// How it resolves names.
    ///
    /// @param extraHosts `name:address`
    /// @param links      `container:name`
    @JsonInclude(Include.NON_DEFAULT)
    public record Names(
            List<String> dns,
            List<String> dnsOptions,
            List<String> dnsSearch,
            List<String> extraHosts,
            List<String> links) {}

    /// Limits for reading and writing disks, in bytes or operations per second, and its share when others use them
    /// too.
    @JsonInclude(Include.NON_DEFAULT)
    public record DiskRates(
            List<DiskWeight> blkioWeightDevice,
            List<DiskRate> blkioDeviceReadBps,
            List<DiskRate> blkioDeviceWriteBps,
            @JsonProperty("BlkioDeviceReadIOps") List<DiskRate> blkioDeviceReadIops,
            @JsonProperty("BlkioDeviceWriteIOps") List<DiskRate> blkioDeviceWriteIops) {
        private DiskRates withoutWeights() {
            return new DiskRates(
                    List.of(), blkioDeviceReadBps, blkioDeviceWriteBps, blkioDeviceReadIops, blkioDeviceWriteIops);
        }
    }

    /// @param path   of the device
    /// @param weight 10 to 1000
    @GoName("blkiodev.WeightDevice")
    public record DiskWeight(String path, int weight) {}

    /// @param path the path of the device
    @GoName("blkiodev.ThrottleDevice")
    public record DiskRate(String path, @Unsigned long rate) {}

    /// @param type the driver's name
    @JsonInclude(Include.NON_DEFAULT)
    public record LogConfig(String type, Map<String, String> config) {}

    /// @param hostPort empty or 0 for a free one; `from-to` for one of these
    @GoName("nat.PortBinding")
    public record PortBinding(String hostIp, String hostPort) {}

    /// The same container with only those disk shares that its host supports.
    ///
    /// @param supportsWeight    for all disks together
    /// @param supportsDeviceWeights for single disks
    public HostConfig withSupportedIoWeights(boolean supportsWeight, boolean supportsDeviceWeights) {
        DiskRates rates = supportsDeviceWeights ? diskRates : diskRates.withoutWeights();
        return withLimits(supportsWeight ? resources : resources.withoutBlkioWeight(), rates, restartPolicy);
    }

    /// The same container with these links.
    public HostConfig withLinks(List<String> links) {
        var linked = new Names(names.dns(), names.dnsOptions(), names.dnsSearch(), names.extraHosts(), links);
        return withNamespacesAndNames(namespaces, linked);
    }

    /// The same container with another restart policy, and with its processor limit as a quota. Empty fields
    /// change nothing.
    public HostConfig withRestartPolicyAndQuota(Optional<RestartPolicy> policy, long cpuQuota) {
        Resources limits = cpuQuota == 0 ? resources : resources.withCpuQuota(cpuQuota);
        return withLimits(limits, diskRates, policy.or(() -> restartPolicy));
    }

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
