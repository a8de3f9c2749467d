package io.panal.volumes.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Confines a program that processes untrusted input from another node. The program sees a single directory as
/// `/data`, and the host's programs read-only. There is no network, no `/proc`, no device and no other process.
///
/// @param root a dedicated directory, which becomes the program's root
/// @param mountOptions the mount options for `/data`
/// @param capabilities the only capabilities that the program keeps, as setpriv(1) names them
record Sandbox(Path root, Path data, String mountOptions, String capabilities) {
    /// The host directories with programs and libraries that the sandbox exposes read-only.
    private static final List<String> SYSTEM_DIRECTORIES = List.of("usr", "bin", "sbin", "lib", "lib64");
    /// The shell script that sets up the bind mounts, enters the chroot, drops capabilities and runs the command.
    private static final String SCRIPT = """
            root=$1 data=$2 options=$3 capabilities=$4
            shift 4
            mount -n --bind -o ro,nodev,nosuid "$root" "$root"
            for each in %s; do
                [ -L "/$each" ] || [ ! -d "/$each" ] || mount -n --bind -o ro,nodev,nosuid "/$each" "$root/$each"
            done
            mount -n --bind -o "$options,nodev,nosuid,noexec" "$data" "$root/data"
            exec chroot "$root" setpriv --no-new-privs --inh-caps=-all "--bounding-set=-all,$capabilities" "$@"
            """.formatted(String.join(" ", SYSTEM_DIRECTORIES));

    /// Returns a sandbox that reads a volume without following symlinks, which a running container may swap in.
    static Sandbox forReading(Path root, Path data) {
        return new Sandbox(root, data, "ro,nosymfollow", "+dac_override");
    }

    /// Returns a sandbox with the capabilities to write files of any owner, mode and type.
    static Sandbox forWriting(Path root, Path data) {
        return new Sandbox(root, data, "rw", "+chown,+dac_override,+fowner,+fsetid,+mknod,+setfcap");
    }

    /// Prepares the sandbox's root directory, and returns the command line that runs `command` inside.
    List<String> wrapCommand(List<String> command) throws IOException {
        Files.createDirectories(root.resolve("data"));
        Path devNull = Files.createDirectories(root.resolve("dev")).resolve("null");
        if (!Files.exists(devNull)) {
            // A shell opens /dev/null as the stdin of a background command.
            Files.createFile(devNull);
        }
        for (String name : SYSTEM_DIRECTORIES) {
            Path host = Path.of("/", name);
            if (!Files.isSymbolicLink(host)) {
                Files.createDirectories(root.resolve(name));
            } else if (!Files.exists(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(root.resolve(name), Files.readSymbolicLink(host));
            }
        }
        List<String> line = new ArrayList<>(List.of("unshare", "--mount", "--net", "--ipc", "--uts"));
        line.addAll(List.of("sh", "-ec", SCRIPT, "sandbox"));
        line.addAll(
                List.of(root.toAbsolutePath().toString(), data.toAbsolutePath().toString()));
        line.addAll(List.of(mountOptions, capabilities));
        line.addAll(command);
        return line;
    }
}
