package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.model.ContainerSpec;
import io.panal.api.text.ExposedPorts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The host-independent configuration of a container (Engine API, ContainerConfig).
///
/// @param exposedPorts the ports as sent by the client, each mapped to an empty object; see [#ports]
/// @param volumes the volume paths in the container, each mapped to an empty object
/// @param macAddress the MAC address on the network that the network mode names
/// @param networkDisabled whether to force the network mode `none`, overriding all other network settings
@JsonInclude(Include.NON_DEFAULT)
@Ignored(
        fields = {"OnBuild", "Shell"},
        because = "only images use it")
@Ignored(fields = "ArgsEscaped", because = "only Windows containers use it")
public record ContainerConfig(
        String image,
        String hostname,
        String domainname,
        @JsonUnwrapped Command command,
        @JsonUnwrapped Streams streams,
        Map<String, Map<String, String>> exposedPorts,
        Map<String, Map<String, String>> volumes,
        Map<String, String> labels,
        String macAddress,
        boolean networkDisabled,
        Optional<ContainerSpec.HealthConfig> healthcheck) {

    /// Returns each port that the container or the image exposes, as `number/protocol`.
    public List<String> ports(List<String> imagePorts) {
        return ExposedPorts.expandAll(imagePorts, exposedPorts.keySet());
    }

    /// The settings of a container's main process. Empty fields default to the image's values.
    ///
    /// @param entrypoint the entrypoint; an empty list removes the image's entrypoint, and a single empty string
    ///     also removes the image's command
    /// @param stopTimeout the stop timeout in seconds; negative for no limit
    @JsonInclude(Include.NON_DEFAULT)
    public record Command(
            @JsonFormat(with = Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            Optional<List<String>> entrypoint,

            @JsonFormat(with = Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<String> cmd,

            List<String> env,
            String workingDir,
            String user,
            String stopSignal,
            Optional<Integer> stopTimeout) {}

    /// The settings for a container's stdin, stdout, stderr and TTY.
    ///
    /// @param stdinOnce whether stdin is closed when the first attached client disconnects
    @JsonInclude(Include.NON_DEFAULT)
    public record Streams(
            boolean attachStdin,
            boolean attachStdout,
            boolean attachStderr,
            @JsonProperty("Tty") boolean tty,
            boolean openStdin,
            boolean stdinOnce) {}
}
