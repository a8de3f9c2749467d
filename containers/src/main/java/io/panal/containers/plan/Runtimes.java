package io.panal.containers.plan;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The programs that can create containers on this host, by the names for `--runtime`.
///
/// @param configured a program's path, or the name of a containerd shim, by runtime name (`runtimes`)
/// @param defaultName name of the runtime for containers that name none (`default-runtime`)
public record Runtimes(Map<String, String> configured, String defaultName) {
    /// The runtime that every host has.
    public static final String RUNC = "runc";

    private static final String RUNC_SHIM = "io.containerd.runc.v2";
    /// Runtimes that accept runc's options and therefore use its shim.
    private static final List<String> RUNC_COMPATIBLE = List.of(Crun.NAME, "youki");
    /// Runtimes with shims of their own.
    private static final Map<String, String> SHIMS =
            Map.of("runsc", "io.containerd.runsc.v1", "kata", "io.containerd.kata.v2");

    public Runtimes {
        configured = Map.copyOf(configured);
    }

    /// The default if the configuration names none: crun, if this host has one without known escapes.
    public static String chooseDefault(Map<String, String> configured) {
        return new Runtimes(configured, RUNC)
                .find(Crun.NAME)
                .filter(crun -> Crun.hasSafeVersion(crun.path()))
                .map(_ -> Crun.NAME)
                .orElse(RUNC);
    }

    /// The runtimes without any configured runtime.
    public static Runtimes standard() {
        return new Runtimes(Map.of(), chooseDefault(Map.of()));
    }

    /// @param shim its name in containerd
    /// @param path the path of the program that runc's shim calls; empty for `runc` on the search path, and for
    ///     other shims
    public record Program(String shim, String path) {
        public static final Program OF_RUNC = new Program(RUNC_SHIM, "");

        public boolean usesRuncShim() {
            return shim.equals(RUNC_SHIM);
        }

        /// Name of the directory for the program's state.
        String stateDirectoryName() {
            return path.isEmpty() ? RUNC : Path.of(path).getFileName().toString();
        }
    }

    /// The runtime with a name. containerd checks only at a container's start whether a shim with a full name
    /// exists.
    public Optional<Program> find(String name) {
        String configuredAs = configured.getOrDefault(name, "");
        if (isShim(configuredAs)) {
            return Optional.of(new Program(configuredAs, ""));
        }
        if (!configuredAs.isEmpty()) {
            return Optional.of(new Program(RUNC_SHIM, configuredAs));
        }
        if (name.equals(RUNC) || name.equals(RUNC_SHIM)) {
            return Optional.of(Program.OF_RUNC);
        }
        if (RUNC_COMPATIBLE.contains(name)) {
            return findOnPath(name).map(path -> new Program(RUNC_SHIM, path));
        }
        if (SHIMS.containsKey(name)) {
            String shim = SHIMS.getOrDefault(name, "");
            return findOnPath(shim.replaceFirst("io\\.containerd\\.(.*)\\.(v[0-9]+)", "containerd-shim-$1-$2"))
                    .map(_ -> new Program(shim, ""));
        }
        return isShim(name) ? Optional.of(new Program(name, "")) : Optional.empty();
    }

    public boolean isKnown(String name) {
        return find(name).isPresent();
    }

    /// Whether the text has the form of a shim's name in containerd.
    public static boolean isShim(String name) {
        return name.matches("io\\.containerd\\.[a-zA-Z0-9_-]+\\.v[0-9]+");
    }

    private static Optional<String> findOnPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    /// The runtimes that exist on this host: the path of a program or the name of a shim, by name.
    public Map<String, String> listAvailable() {
        Map<String, String> present = new TreeMap<>(configured);
        Stream.of(List.of(RUNC, RUNC_SHIM), RUNC_COMPATIBLE, SHIMS.keySet())
                .flatMap(names -> names.stream())
                .forEach(name -> find(name).ifPresent(runtime -> present.put(name, pathOrShimName(runtime))));
        return present;
    }

    private static String pathOrShimName(Program runtime) {
        if (!runtime.usesRuncShim()) {
            return runtime.shim();
        }
        return runtime.path().isEmpty() ? RUNC : runtime.path();
    }
}
