package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.panal.core.model.ContainerSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Parameters of requests for builds.
public final class BuildParameters {
    private BuildParameters() {}

    /// `POST /build`.
    ///
    /// @param version 2 for BuildKit's messages and session; otherwise the classic builder answers
    public record Order(
            @Parameter(since = 38) String version,
            @JsonUnwrapped Source source,
            @JsonUnwrapped Result result,
            @JsonUnwrapped Commands commands) {}

    /// The input of a build.
    ///
    /// @param buildargs an argument without a value is not set at the client either
    /// @param target    the requested stage; empty for the last one
    public record Source(
            String dockerfile,
            String remote,
            String target,
            @Parameter(since = 32) String platform,
            @Parameter(errorPrefix = "error reading build args") Map<String, Optional<String>> buildargs,

            @Parameter(json = true, errorPrefix = "error reading cache-from")
            List<String> cachefrom,

            boolean nocache,
            boolean pull) {}

    /// The output of a build.
    ///
    /// @param quiet whether to print only the image's id
    public record Result(
            @Parameter("t") List<String> tags,
            @Parameter(errorPrefix = "error reading labels") Map<String, String> labels,
            @Parameter("q") boolean quiet,
            boolean squash) {}

    /// The containers in which its commands run.
    public record Commands(
            @JsonUnwrapped Room room,
            String networkmode,
            List<String> extrahosts,

            @Parameter(errorPrefix = "error reading ulimit settings")
            List<ContainerSpec.Ulimit> ulimits,

            String cgroupparent,
            String isolation,
            String securityopt) {}

    /// The limits of these containers.
    ///
    /// @param memswap memory and swap together
    public record Room(
            long memory,
            long memswap,
            long shmsize,
            long cpushares,
            long cpuperiod,
            long cpuquota,
            String cpusetcpus,
            String cpusetmems) {}

    /// `POST /build/prune`.
    ///
    /// @param keepStorage the former name of `reservedSpace`
    public record Prune(
            @Parameter(value = "keep-storage", errorPrefix = Prune.INVALID_SIZE)
            long keepStorage,

            @Parameter(value = "reserved-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long reservedSpace,

            @Parameter(value = "max-used-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long maxUsedSpace,

            @Parameter(value = "min-free-space", since = 48, errorPrefix = Prune.INVALID_SIZE)
            long minFreeSpace) {
        static final String INVALID_SIZE = "a size must be a whole number of bytes";
    }
}
