package io.panal.kernel.system;

import java.util.Optional;

/// A version of Linux, and what Panal knows about it. `docs/reference/kernels.md` lists the features by version.
///
/// @param release in the form of `uname -r`, such as `6.1.0-47-amd64`; only its first two numbers count
public record KernelVersion(String release) {
    /// Older kernels ignore the mount flag `nosymfollow`, which keeps backups and moves inside their volume.
    private static final String OLDEST_SUPPORTED = "5.10";
    /// The oldest kernel of `./test kernels`.
    private static final String OLDEST_TESTED = "6.1";

    public static KernelVersion ofHost() {
        return new KernelVersion(System.getProperty("os.version"));
    }

    /// Returns why the daemon cannot run on this kernel; empty if it can.
    public Optional<String> findRefusal() {
        return isAtLeast(OLDEST_SUPPORTED)
                ? Optional.empty()
                : Optional.of("Linux %s is too old: Panal needs %s or later".formatted(release, OLDEST_SUPPORTED));
    }

    /// Returns a warning if this kernel is older than all that Panal is tested on.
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

    /// Returns whether this kernel has a version, such as `4.8`, or a later one.
    public boolean isAtLeast(String version) {
        return toNumber(release) >= toNumber(version);
    }

    private static long toNumber(String version) {
        String[] parts = version.split("[^0-9]+", 3);
        return Long.parseLong(parts[0]) * 100_000 + Long.parseLong(parts[1]);
    }
}
