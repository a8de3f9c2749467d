package io.panal.containers.specification;

/// Features that depend on this host's version of Linux.
public final class KernelVersion {
    private static final String DEEP_READ_ONLY = "5.12";

    private KernelVersion() {}

    /// Whether mount_setattr(2) can also make the file systems below a read-only mount read-only.
    public static boolean hasDeepReadOnly() {
        return isSince(System.getProperty("os.version"), DEEP_READ_ONLY);
    }

    /// @param kernel the kernel's version in the form of `uname -r`
    /// @param version such as `4.8`
    static boolean isSince(String kernel, String version) {
        return number(kernel) >= number(version);
    }

    private static long number(String version) {
        var parts = version.split("[^0-9]+", 3);
        return Long.parseLong(parts[0]) * 100_000 + Long.parseLong(parts[1]);
    }
}
