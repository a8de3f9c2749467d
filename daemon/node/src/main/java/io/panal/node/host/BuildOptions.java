package io.panal.node.host;

import io.panal.api.codec.Codec;
import io.panal.api.host.BuildParameters;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.HostConfig;
import io.panal.api.model.User;
import io.panal.builder.dockerfile.Build;
import io.panal.containers.plan.ContainersException;
import io.panal.core.engine.HostRequests;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts the options of `docker build` to the `HostConfig` of the containers that run the build's commands.
public final class BuildOptions {
    /// Limits the processes and threads of a deployer's build command.
    private static final int DEPLOYER_PIDS_MAX = 4096;
    /// The CPU weight of a deployer's build command: a quarter of a task's weight.
    private static final int DEPLOYER_CPU_SHARES = 256;
    /// Makes the kernel kill a deployer's build command before any task, when the host runs out of memory.
    private static final int DEPLOYER_OOM_SCORE = 1000;
    /// The lowest memory limit that a container can have.
    private static final long MEMORY_BYTES_MIN = 6 << 20;
    /// The lowest CPU limit that a container can have.
    private static final long NANO_CPUS_MIN = 10_000_000;

    private BuildOptions() {}

    /// Validates the resource and isolation options of a build, and returns the equivalent `HostConfig`.
    ///
    /// @throws ContainersException for an option that is invalid, or that builds do not support
    public static HostConfig of(BuildParameters.Commands parameters) throws ContainersException {
        if (!parameters.securityopt().isEmpty()) {
            throw ContainersException.invalid("security options are not supported on linux");
        }
        if (!List.of("", "default").contains(parameters.isolation())) {
            throw ContainersException.invalid("unsupported isolation: \"%s\"".formatted(parameters.isolation()));
        }
        BuildParameters.Room resources = parameters.room();
        ObjectNode host = JsonNodeFactory.instance
                .objectNode()
                .put("Memory", resources.memory())
                .put("MemorySwap", resources.memswap())
                .put("ShmSize", resources.shmsize())
                .put("CpuShares", resources.cpushares())
                .put("CpuPeriod", resources.cpuperiod())
                .put("CpuQuota", resources.cpuquota())
                .put("CpusetCpus", resources.cpusetcpus())
                .put("CpusetMems", resources.cpusetmems())
                .put("CgroupParent", parameters.cgroupparent());
        ArrayNode hosts = host.putArray("ExtraHosts");
        parameters.extrahosts().forEach(list -> List.of(list.split(",", -1)).forEach(hosts::add));
        host.set("Ulimits", Codec.JSON.tree(parameters.ulimits()));
        HostConfig options =
                HostRequests.read(host.toString(), HostConfig.class).body();
        // Fails before the build begins, not at its first command.
        var _ = ContainerCreation.limits(options);
        var _ = IsolationOptions.of(options, SecurityOptions.of(List.of()));
        return options;
    }

    /// Returns the options with the capabilities of a deployer's task, and with the user's quotas as limits.
    public static HostConfig confine(HostConfig options, User.Rights rights) {
        ObjectNode host = ((ObjectNode) Codec.JSON.tree(options))
                .put("PidsLimit", DEPLOYER_PIDS_MAX)
                .put("CpuShares", DEPLOYER_CPU_SHARES)
                .put("OomScoreAdj", DEPLOYER_OOM_SCORE);
        host.putArray("CapDrop").add("CAP_NET_RAW");
        if (rights.memoryBytes() > 0) {
            long memoryBytes = Math.max(rights.memoryBytes(), MEMORY_BYTES_MIN);
            host.put("Memory", memoryBytes).put("MemorySwap", memoryBytes);
        }
        if (rights.nanoCpus() > 0) {
            long hostNanoCpus = Runtime.getRuntime().availableProcessors() * 1_000_000_000L;
            host.put("NanoCpus", Math.clamp(rights.nanoCpus(), NANO_CPUS_MIN, hostNanoCpus));
        }
        return Codec.JSON.bind(host, HostConfig.class);
    }

    /// Returns the create request for the container that runs one build command.
    ///
    /// @param networkMode the network, as in `docker run --network`
    static CreateContainer request(HostConfig options, Build.Command command, String networkMode) {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("Image", ImageNames.shortName(command.image()))
                .put("WorkingDir", command.directory().isEmpty() ? "/" : command.directory())
                .put("User", command.user().isEmpty() ? "0" : command.user());
        request.putArray("Entrypoint").add("");
        request.set("Cmd", Codec.JSON.tree(command.arguments()));
        request.set("Env", Codec.JSON.tree(command.environment()));
        request.putObject("Healthcheck").putArray("Test").add("NONE");
        command.volumes().forEach(request.putObject("Volumes")::putObject);
        request.putObject("NetworkingConfig");
        request.putObject("HostConfig")
                .setAll((ObjectNode) Codec.JSON.tree(options))
                .put("NetworkMode", networkMode)
                .put("Init", false)
                .putObject("LogConfig")
                .put("Type", "none");
        return Codec.JSON.bind(request, CreateContainer.class);
    }
}
