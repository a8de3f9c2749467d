package io.panal.kernel.system;

import java.util.Optional;

/// A Linux kernel version, with checks for the features that Panal needs. `docs/reference/installation.md` lists
/// the features by version.
///
/// @param release the version in the form of `uname -r`, such as `6.1.0-47-amd64`; only the first two numbers
///     count
public record KernelVersion(String release) {
    /// The oldest kernel on which the daemon runs. Older kernels ignore the mount flag `nosymfollow`, which
    /// prevents symlinks from leading out of a volume during a backup or move.
    private static final String OLDEST_SUPPORTED = "5.10";
    /// The oldest kernel that the test suite `./test kernels` covers.
    private static final String OLDEST_TESTED = "6.1";

    /// Returns the version of the running kernel.
    public static KernelVersion ofHost() {
        return new KernelVersion(System.getProperty("os.version"));
    }

    /// Returns an error message if this kernel is too old for the daemon; otherwise empty.
    public Optional<String> findRefusal() {
        return isAtLeast(OLDEST_SUPPORTED)
                ? Optional.empty()
                : Optional.of("Linux %s is too old: Panal needs %s or later".formatted(release, OLDEST_SUPPORTED));
    }

    /// Returns a warning if this kernel is older than every kernel that Panal is tested on.
    public Optional<String> findWarning() {
        return isAtLeast(OLDEST_TESTED)
                ? Optional.empty()
                : Optional.of(
                        "Linux %s is older than %s, the oldest kernel that Panal is tested on: run `panal selftest`"
                                .formatted(release, OLDEST_TESTED));
    }

    /// Returns whether mount_setattr(2) can also make the file systems below a read-only mount read-only.
    public boolean hasRecursiveReadOnly() {
        return isAtLeast("5.12");
    }

    /// Returns whether this kernel is the same as or newer than a version such as `4.8`.
    public boolean isAtLeast(String version) {
        return toNumber(release) >= toNumber(version);
    }

    /// Combines a version's major and minor numbers into one number, for comparisons.
    private static long toNumber(String version) {
        String[] parts = version.split("[^0-9]+", 3);
        return Long.parseLong(parts[0]) * 100_000 + Long.parseLong(parts[1]);
    }
}
