package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.core.model.ContainerSpec;
import io.panal.core.text.ExposedPorts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What runs in a container, independent of its host (Engine API, ContainerConfig).
///
/// @param exposedPorts the ports, as the client wrote them, each with an empty object; see [#ports]
/// @param volumes      paths in the container, each with an empty object
/// @param macAddress   on the network in its network mode
/// @param networkDisabled means the network mode `none`, whatever the request says of networks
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

    /// Each port that the container or its image exposes, as `number/protocol`.
    public List<String> ports(List<String> imagePorts) {
        return ExposedPorts.expandAll(imagePorts, exposedPorts.keySet());
    }

    /// Empty fields use the image's values.
    ///
    /// @param entrypoint an empty list removes the image's; one empty word removes the image's command too
    /// @param stopTimeout in seconds; negative means no limit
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

    /// The connections of its standard streams.
    ///
    /// @param stdinOnce whether its input ends when the first attached client disconnects
    @JsonInclude(Include.NON_DEFAULT)
    public record Streams(
            boolean attachStdin,
            boolean attachStdout,
            boolean attachStderr,
            @JsonProperty("Tty") boolean tty,
            boolean openStdin,
            boolean stdinOnce) {}
}
