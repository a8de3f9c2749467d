package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks whether later mounts can pass between the host and a container, as `bind-propagation` asks. The kernel
/// accepts the option even where this is impossible.
///
/// Source: the kernel's `Documentation/filesystems/sharedsubtree.rst`, and proc(5) on `mountinfo`.
public final class Propagation {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");

    private Propagation() {}

    /// @param shared whether new mounts there also appear elsewhere
    /// @param fed whether new mounts elsewhere also appear there
    private record Mount(Path place, boolean shared, boolean fed) {
        /// Reads a line such as `36 35 98:0 /root /place options [shared:1] [master:2] - type source options`.
        static Mount parse(String line) {
            String[] fields = line.split(" ");
            List<String> marks = Stream.of(fields)
                    .skip(6)
                    .takeWhile(field -> !field.equals("-"))
                    .toList();
            return new Mount(
                    Path.of(fields[4].replace("\\040", " ").replace("\\134", "\\")),
                    marks.stream().anyMatch(mark -> mark.startsWith("shared:")),
                    marks.stream().anyMatch(mark -> mark.startsWith("master:")));
        }
    }

    /// Whether mounts of the container shall appear on the host.
    static boolean reachesHost(ContainerPlan plan) {
        return plan.mounts().stream()
                .anyMatch(mount ->
                        mount instanceof MountPlan.Bind bind && bind.mode().endsWith("shared"));
    }

    /// Runs before each start, because the host's mounts change.
    ///
    /// @throws ContainersException if the host cannot do what a user has chosen
    public static void check(ContainerPlan plan) throws IOException {
        for (MountPlan mount : plan.mounts()) {
            Optional<String> mistake = mount instanceof MountPlan.Bind bind ? mistake(bind) : Optional.empty();
            if (mistake.isPresent()) {
                throw ContainersException.failed(mistake.get());
            }
        }
    }

    /// The error in dockerd's words; empty if there is none.
    private static Optional<String> mistake(MountPlan.Bind bind) throws IOException {
        boolean isGiven = bind.propagation().endsWith("shared");
        if ((!isGiven && !bind.propagation().endsWith("slave")) || !Files.exists(Path.of(bind.source()))) {
            return Optional.empty();
        }
        Path source = Path.of(bind.source()).toRealPath();
        try (Stream<String> lines = Files.lines(TABLE)) {
            return lines.map(Mount::parse)
                    .filter(mount -> source.startsWith(mount.place()))
                    // The last mount at a path hides the earlier ones.
                    .reduce((one, other) ->
                            one.place().getNameCount() > other.place().getNameCount() ? one : other)
                    .filter(mount -> !mount.shared() && (isGiven || !mount.fed()))
                    .map(mount -> "path %s is mounted on %s but it is not a %s mount"
                            .formatted(bind.source(), mount.place(), isGiven ? "shared" : "shared or slave"));
        }
    }
}
