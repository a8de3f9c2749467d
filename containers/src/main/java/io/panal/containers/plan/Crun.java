package io.panal.containers.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// crun starts containers and health checks in about half of runc's time.
public final class Crun {
    static final String NAME = "crun";

    /// docs/decisions/starting-many-tasks.md lists the advisories.
    private static final int OLDEST_SAFE_MINOR = 27;

    private static final Pattern VERSION = Pattern.compile("crun version ([0-9]{1,4})\\.([0-9]{1,4})");
    private static final Pattern MISSING_EXECUTABLE_PATTERN =
            Pattern.compile("executable file `(.*)` not found( in \\$PATH)?: No such file or directory");
    private static final Path HYBRID_CGROUP_V2_MOUNT = Path.of("/sys/fs/cgroup/unified");

    /// A shared shim's working directory may be gone, and the shell would complain into a container's output.
    private static final String HIDE_CGROUP_V2_SCRIPT = """
            #!/usr/bin/env -S unshare --mount --propagation unchanged --wd / /bin/sh
            mount -n --make-rslave /sys/fs/cgroup && umount -n -l /sys/fs/cgroup/unified && exec 'CRUN' "$@"
            """;

    private Crun() {}

    static boolean hasSafeVersion(String path) {
        try (InputStream out = new ProcessBuilder(path, "--version")
                .redirectErrorStream(true)
                .start()
                .getInputStream()) {
            Matcher version = VERSION.matcher(new String(out.readAllBytes(), UTF_8));
            // A next major version may have dropped control groups of version 1.
            return version.lookingAt()
                    && version.group(1).equals("1")
                    && Integer.parseInt(version.group(2)) >= OLDEST_SAFE_MINOR;
        } catch (IOException _) {
            return false;
        }
    }

    /// The program that a shim calls for a runtime. crun refuses a host with both versions of control groups, so
    /// there a script hides the second from it.
    ///
    /// @param data the daemon's data root, because `/run` may forbid programs
    public static synchronized String command(Runtimes.Program runtime, Path data) throws ContainersException {
        if (!runtime.stateDirectoryName().equals(NAME) || !Files.exists(HYBRID_CGROUP_V2_MOUNT.resolve("cgroup.controllers"))) {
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

    /// Whether a start has failed because this crun was built without the system call for the option `rro`. It
    /// lists the option all the same (`findings/crun-lists-rro-that-its-build-lacks.sh`).
    public static boolean lacksRecursiveReadOnly(ContainersException failed) {
        return failed.text()
                .matches("(?s)[^`]*OCI runtime create failed: mount_setattr `.*`: Function not implemented.*");
    }

    /// Clients choose the exit codes 126 and 127 by runc's words.
    static String toRuncMessage(String failure) {
        if (!failure.contains("OCI runtime")) {
            return failure;
        }
        return MISSING_EXECUTABLE_PATTERN.matcher(failure)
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
