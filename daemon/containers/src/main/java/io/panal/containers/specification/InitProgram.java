package io.panal.containers.specification;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Locates the init binary for `--init`, which runs as a container's PID 1, reaps orphans and forwards signals.
public final class InitProgram {
    /// The path of the init binary inside the container.
    public static final String CONTAINER_PATH = "/sbin/docker-init";

    /// The host paths at which an init binary for `--init` is searched, in order of preference.
    private static final List<String> CANDIDATE_PATHS = List.of(
            "/usr/bin/docker-init",
            "/usr/libexec/docker/docker-init",
            "/usr/bin/tini-static",
            "/usr/bin/catatonit",
            "/usr/libexec/catatonit/catatonit");

    private InitProgram() {}

    /// Returns the host path of docker-init, tini or catatonit; empty if no init binary is installed.
    public static Optional<String> find() {
        return CANDIDATE_PATHS.stream()
                .filter(place -> Files.isExecutable(Path.of(place)))
                .findFirst();
    }

    /// Returns the host path of the init binary. Call only after [#find] has succeeded.
    static String path() {
        return find().orElseThrow(() -> new IllegalStateException("the init program does not exist any more"));
    }
}
