package io.panal.containers.specification;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The optional first process of a container, which reaps orphans and forwards signals.
public final class InitProgram {
    /// Its path in the container.
    public static final String CONTAINER_PATH = "/sbin/docker-init";

    private static final List<String> CANDIDATE_PATHS = List.of(
            "/usr/bin/docker-init",
            "/usr/libexec/docker/docker-init",
            "/usr/bin/tini-static",
            "/usr/bin/catatonit",
            "/usr/libexec/catatonit/catatonit");

    private InitProgram() {}

    public static Optional<String> find() {
        return CANDIDATE_PATHS.stream()
                .filter(place -> Files.isExecutable(Path.of(place)))
                .findFirst();
    }

    /// Its path on the host. Call this only after [#find] has found it.
    static String path() {
        return find().orElseThrow(() -> new IllegalStateException("the init program does not exist any more"));
    }
}
