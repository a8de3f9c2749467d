package io.panal.containers.store;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Generates the `config.toml` of Panal's containerd.
final class ContainerdSettings {
    /// The unused plugins that would cost startup time and memory: Kubernetes support, other snapshotters and
    /// tracing. The list has the names of both 1.6 and 2.x; containerd ignores unknown names.
    private static final List<String> DISABLED_PLUGINS = List.of(
            "io.containerd.grpc.v1.cri",
            "io.containerd.cri.v1.images",
            "io.containerd.cri.v1.runtime",
            "io.containerd.podsandbox.controller.v1.podsandbox",
            "io.containerd.nri.v1.nri",
            "io.containerd.internal.v1.opt",
            "io.containerd.internal.v1.restart",
            "io.containerd.internal.v1.tracing",
            "io.containerd.tracing.processor.v1.otlp",
            "io.containerd.snapshotter.v1.aufs",
            "io.containerd.snapshotter.v1.blockfile",
            "io.containerd.snapshotter.v1.btrfs",
            "io.containerd.snapshotter.v1.devmapper",
            "io.containerd.snapshotter.v1.erofs",
            "io.containerd.snapshotter.v1.native",
            "io.containerd.snapshotter.v1.zfs");

    private ContainerdSettings() {}

    /// Returns the content of containerd's `config.toml` for these directories and this socket.
    static String toml(Path root, Path state, Path socket) {
        var disabled = DISABLED_PLUGINS.stream().map("\"%s\""::formatted).collect(Collectors.joining(", "));
        return """
                version = 2
                root = "%s"
                state = "%s"
                disabled_plugins = [%s]

                [grpc]
                  address = "%s"

                [debug]
                  level = "warn"
                """.formatted(root, state, disabled, socket);
    }
}
