package io.panal.node.host;

import io.panal.builder.dockerfile.Build;
import io.panal.containers.plan.ContainersException;
import io.panal.core.api.HostRequests;
import io.panal.core.codec.Codec;
import io.panal.core.host.BuildParameters;
import io.panal.core.host.CreateContainer;
import io.panal.core.host.HostConfig;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts options of `docker build` to the `HostConfig` of the containers that run its commands.
public final class BuildOptions {
    private BuildOptions() {}

    /// @throws ContainersException for an option that builds do not support
    public static HostConfig of(BuildParameters.Commands asked) throws ContainersException {
        if (!asked.securityopt().isEmpty()) {
            throw ContainersException.invalid("security options are not supported on linux");
        }
        if (!List.of("", "default").contains(asked.isolation())) {
            throw ContainersException.invalid("unsupported isolation: \"%s\"".formatted(asked.isolation()));
        }
        BuildParameters.Room room = asked.room();
        ObjectNode host = JsonNodeFactory.instance
                .objectNode()
                .put("Memory", room.memory())
                .put("MemorySwap", room.memswap())
                .put("ShmSize", room.shmsize())
                .put("CpuShares", room.cpushares())
                .put("CpuPeriod", room.cpuperiod())
                .put("CpuQuota", room.cpuquota())
                .put("CpusetCpus", room.cpusetcpus())
                .put("CpusetMems", room.cpusetmems())
                .put("CgroupParent", asked.cgroupparent());
        ArrayNode hosts = host.putArray("ExtraHosts");
        asked.extrahosts().forEach(list -> List.of(list.split(",", -1)).forEach(hosts::add));
        host.set("Ulimits", Codec.JSON.tree(asked.ulimits()));
        HostConfig options =
                HostRequests.read(host.toString(), HostConfig.class).body();
        // Fails before the build begins, not at its first command.
        var _ = ContainerCreation.limits(options);
        var _ = IsolationOptions.of(options, SecurityOptions.of(List.of()));
        return options;
    }

    /// The request for the container of one command.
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
