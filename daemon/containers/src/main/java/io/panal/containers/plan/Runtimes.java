package io.panal.containers.plan;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The container runtimes of this host, by the names for `--runtime`.
///
/// @param configured a program's path or a containerd shim's name, by runtime name (`runtimes`)
/// @param defaultName the runtime for containers that name none (`default-runtime`)
public record Runtimes(Map<String, String> configured, String defaultName) {
    /// The name of the runtime that every host has.
    public static final String RUNC = "runc";

    /// The name of containerd's standard shim, which drives runc and compatible runtimes.
    private static final String RUNC_SHIM = "io.containerd.runc.v2";
    /// The runtimes that accept runc's options and therefore use runc's shim.
    private static final List<String> RUNC_COMPATIBLE = List.of(Crun.NAME, "youki");
    /// The containerd shim's name for each runtime that has a dedicated shim.
    private static final Map<String, String> SHIMS =
            Map.of("runsc", "io.containerd.runsc.v1", "kata", "io.containerd.kata.v2");

    public Runtimes {
        configured = Map.copyOf(configured);
    }

    /// Returns the default runtime for a configuration that names none.
    public static String chooseDefault(Map<String, String> configured) {
        Optional<String> runc = Optional.ofNullable(configured.get(RUNC)).or(() -> findOnPath(RUNC));
        return new Runtimes(configured, RUNC)
                .find(Crun.NAME)
                .filter(crun -> InstalledRuntimes.prefersCrun(crun.path(), runc.orElse(RUNC)))
                .map(_ -> Crun.NAME)
                .orElse(RUNC);
    }

    /// Returns the runtimes of a daemon without any runtime configuration.
    public static Runtimes standard() {
        return new Runtimes(Map.of(), chooseDefault(Map.of()));
    }

    /// A container runtime, as a containerd shim and the executable that the shim calls.
    ///
    /// @param shim the shim's name in containerd
    /// @param path the executable that runc's shim calls; empty for `runc` on the `PATH`, and for other shims
    public record Program(String shim, String path) {
        /// The standard runtime: `runc` from the `PATH`, under containerd's runc shim.
        public static final Program OF_RUNC = new Program(RUNC_SHIM, "");

        /// Returns whether the runtime is driven by containerd's standard shim, `io.containerd.runc.v2`.
        public boolean usesRuncShim() {
            return shim.equals(RUNC_SHIM);
        }

        /// Returns the name of the directory for the runtime's state, which is the executable's file name.
        String stateDirectoryName() {
            return path.isEmpty() ? RUNC : Path.of(path).getFileName().toString();
        }
    }

    /// Resolves a runtime name; empty if the runtime is unknown or not installed. Any full shim name is accepted,
    /// because containerd checks the shim only at a container's start.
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

    /// Returns whether the name is a valid value for `--runtime` on this host.
    public boolean isKnown(String name) {
        return find(name).isPresent();
    }

    /// Returns whether a string has the form of a containerd shim's name, such as `io.containerd.kata.v2`.
    public static boolean isShim(String name) {
        return name.matches("io\\.containerd\\.[a-zA-Z0-9_-]+\\.v[0-9]+");
    }

    /// Returns the path of the first executable with this name in the directories of `PATH`.
    private static Optional<String> findOnPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    /// Returns the configured and the installed runtimes by name, each as a program's path or a shim's name.
    public Map<String, String> listAvailable() {
        Map<String, String> present = new TreeMap<>(configured);
        Stream.of(List.of(RUNC, RUNC_SHIM), RUNC_COMPATIBLE, SHIMS.keySet())
                .flatMap(names -> names.stream())
                .forEach(name -> find(name).ifPresent(runtime -> present.put(name, pathOrShimName(runtime))));
        return present;
    }

    /// Returns a runtime's executable for display, or the shim's name if the runtime has a dedicated shim.
    private static String pathOrShimName(Program runtime) {
        if (!runtime.usesRuncShim()) {
            return runtime.shim();
        }
        return runtime.path().isEmpty() ? RUNC : runtime.path();
    }
}
