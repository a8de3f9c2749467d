package io.panal.core.volume;

import java.util.List;

/// Paths that describe a node, so that each task is meant to get those of its own.
public final class SystemPaths {
    public static final List<String> ALL = List.of(
            "/proc /sys /dev /run /lib /boot /var/run /var/log /var/lib/docker /etc/localtime /etc/timezone /etc/machine-id"
                    .split(" ", -1));

    private SystemPaths() {}

    /// Whether the path is the root, one of these, or below one.
    public static boolean isSystemPath(String path) {
        return path.equals("/") || ALL.stream().anyMatch(top -> (path + "/").startsWith(top + "/"));
    }
}
