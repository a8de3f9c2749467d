package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.api.model.ContainerSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The records for the query parameters of the build routes.
public final class BuildParameters {
    private BuildParameters() {}

    /// The query parameters of `POST /build`.
    ///
    /// @param version the builder version: 2 for BuildKit's messages and session; otherwise the classic builder
    ///     responds
    public record Order(
            @Parameter(since = 38) String version,
            @JsonUnwrapped Source source,
            @JsonUnwrapped Result result,
            @JsonUnwrapped Commands commands) {}

    /// The query parameters that select a build's input.
    ///
    /// @param buildargs the build arguments; an argument without a value is not set at the client either
    /// @param target the requested stage; empty for the last stage
    public record Source(
            String dockerfile,
            String remote,
            String target,
            @Parameter(since = 32) String platform,

            @Parameter(errorPrefix = "error reading build args")
            Map<String, Optional<String>> buildargs,

            @Parameter(json = true, errorPrefix = "error reading cache-from")
            List<String> cachefrom,

            boolean nocache,
            boolean pull) {}

    /// The query parameters that describe a build's output.
    ///
    /// @param quiet whether to print only the image ID
    public record Result(
            @Parameter("t") List<String> tags,
            @Parameter(errorPrefix = "error reading labels") Map<String, String> labels,
            @Parameter("q") boolean quiet,
            boolean squash) {}

    /// The query parameters that configure the containers for a build's `RUN` steps.
    public record Commands(
            @JsonUnwrapped Room room,
            String networkmode,
            List<String> extrahosts,

            @Parameter(errorPrefix = "error reading ulimit settings")
            List<ContainerSpec.Ulimit> ulimits,

            String cgroupparent,
            String isolation,
            String securityopt) {}

    /// The memory and CPU limits for the containers of a build.
    ///
    /// @param memswap the limit for memory and swap together, in bytes
    public record Room(
            long memory,
            long memswap,
            long shmsize,
            long cpushares,
            long cpuperiod,
            long cpuquota,
            String cpusetcpus,
            String cpusetmems) {}

    /// The query parameters of `POST /build/prune`, all in bytes.
    ///
    /// @param keepStorage the deprecated name of `reservedSpace`
    public record Prune(
            @Parameter(value = "keep-storage", errorPrefix = Prune.INVALID_SIZE)
            long keepStorage,

            @Parameter(value = "reserved-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long reservedSpace,

            @Parameter(value = "max-used-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long maxUsedSpace,

            @Parameter(value = "min-free-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long minFreeSpace) {
        /// The error prefix for a malformed size parameter of `POST /build/prune`.
        static final String INVALID_SIZE = "a size must be a whole number of bytes";
    }
}
