package io.panal.containers.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;

/// Adapts the OCI runtime crun as a replacement for runc. crun starts containers and health checks in about half
/// the time.
public final class Crun {
    /// The name of crun's executable, and the value for `--runtime`.
    static final String NAME = "crun";

    /// Matches crun's error for a command that does not exist, and captures the command.
    private static final Pattern MISSING_EXECUTABLE_PATTERN =
            Pattern.compile("executable file `(.*)` not found( in \\$PATH)?: No such file or directory");
    /// The mount point of cgroup v2 on a host that also uses cgroup v1.
    private static final Path HYBRID_CGROUP_V2_MOUNT = Path.of("/sys/fs/cgroup/unified");

    /// The wrapper script that hides the cgroup v2 mount from crun, on a host with both cgroup versions.
    ///
    /// The script runs in `/`. A shared shim's working directory may be deleted, and the shell would then print a
    /// warning into a container's output.
    private static final String HIDE_CGROUP_V2_SCRIPT = """
            #!/usr/bin/env -S unshare --mount --propagation unchanged --wd / /bin/sh
            mount -n --make-rslave /sys/fs/cgroup && umount -n -l /sys/fs/cgroup/unified && exec 'CRUN' "$@"
            """;

    private Crun() {}

    /// Returns the executable that the shim calls for a runtime. crun rejects a host with both cgroup v1 and v2,
    /// so there a generated script hides v2.
    ///
    /// @param data the daemon's data root, which holds the script because `/run` may be mounted noexec
    public static synchronized String command(Runtimes.Program runtime, Path data) throws ContainersException {
        if (!runtime.stateDirectoryName().equals(NAME)
                || !Files.exists(HYBRID_CGROUP_V2_MOUNT.resolve("cgroup.controllers"))) {
            return runtime.path();
        }
        String text = HIDE_CGROUP_V2_SCRIPT.replace("CRUN", runtime.path().replace("'", "'\\''"));
        Path script = data.toAbsolutePath().resolve("crun-" + Integer.toHexString(text.hashCode()));
        try {
            if (!Files.isExecutable(script) || !Files.readString(script).equals(text)) {
                Files.setPosixFilePermissions(
                        Files.writeString(script, text), PosixFilePermissions.fromString("rwx------"));
            }
            return script.toString();
        } catch (IOException failed) {
            throw ContainersException.failure("cannot write %s: %s".formatted(script, failed.getMessage()));
        }
    }

    /// Returns whether a start has failed because crun was built without the system call for the mount option
    /// `rro`. Such a build still lists the option in `crun features`, as conda-forge's 1.27 does.
    public static boolean lacksRecursiveReadOnly(ContainersException failed) {
        return failed.text()
                .matches("(?s)[^`]*OCI runtime create failed: mount_setattr `.*`: Function not implemented.*");
    }

    /// Rewrites crun's error messages in runc's wording, from which clients derive the exit codes 126 and 127.
    static String toRuncMessage(String failure) {
        if (!failure.contains("OCI runtime")) {
            return failure;
        }
        return MISSING_EXECUTABLE_PATTERN
                .matcher(failure)
                .replaceFirst(found -> found.group(1).contains("/")
                        ? "exec: \"$1\": stat $1: no such file or directory"
                        : "exec: \"$1\": executable file not found in \\$PATH")
                .replaceFirst(
                        "(open executable|is not a regular file|is not executable): (Operation not permitted|Permission denied)",
                        "$1: permission denied")
                .replace("No such file or directory", "no such file or directory")
                .replace("Permission denied", "permission denied");
    }
}
