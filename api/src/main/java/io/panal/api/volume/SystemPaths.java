package io.panal.api.volume;

import java.util.List;

/// Lists the host paths, such as `/proc` or `/var/log`, that describe a node. A task that binds such a path is
/// meant to get the local node's files.
public final class SystemPaths {
    /// The host paths, such as `/proc` and `/var/log`, that hold a node's system files rather than application
    /// data.
    public static final List<String> ALL = List.of(
            "/proc /sys /dev /run /lib /boot /var/run /var/log /var/lib/docker /etc/localtime /etc/timezone /etc/machine-id"
                    .split(" ", -1));

    private SystemPaths() {}

    /// Returns whether a host path is `/`, a listed system path, or below a listed path.
    public static boolean isSystemPath(String path) {
        return path.equals("/") || ALL.stream().anyMatch(top -> (path + "/").startsWith(top + "/"));
    }
}
