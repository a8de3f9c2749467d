package io.panal.machines.host;

import static io.panal.machines.host.HostCommand.shellQuote;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Hides the host's secrets from a new machine: password hashes, keys and the data of services. Any file that is
/// not world-readable counts as a secret.
///
/// Searching the whole disk would take minutes, so only configuration directories are searched to any depth.
final class HostSecrets {
    /// The directories that the search for secrets skips, because the directories are large and hold no secrets.
    private static final List<String> UNSEARCHED_DIRECTORIES =
            List.of("/usr", "/nix", "/snap", "/var/lib/apt", "/var/lib/dpkg");

    private HostSecrets() {}

    /// Returns the shell commands that hide the host's secrets with whiteouts in the overlay's directory `$upper`,
    /// before the overlay is mounted.
    ///
    /// @param hidden the directories that are already hidden, relative to the root
    /// @param needed the absolute paths, without symlinks, that must stay visible along with their parent
    ///     directories
    static String whiteoutScript(Collection<String> hidden, List<Path> needed) {
        var skipped = Stream.of(
                        UNSEARCHED_DIRECTORIES.stream(),
                        hidden.stream().map(path -> "/" + path),
                        needed.stream().map(Path::toString))
                .flatMap(paths -> paths)
                .toList();
        var above = new ArrayList<>(List.of("/"));
        for (var path : needed) {
            for (var parent = path.getParent(); parent != null; parent = parent.getParent()) {
                above.add(parent.toString());
            }
        }
        return """
                find / /usr/local/etc -xdev %s -prune -o ! -type l ! -perm -o=r ! %s -prune -print0 \\
                    -o -path '/var/*/*/*/*' -prune \\
                    -o -path '/*/*/*' ! -path '/var/*' ! -path '/etc/*' ! -path '/usr/*' -prune 2>/dev/null |
                    xargs -0 /bin/sh -ec 'for path; do
                        [ -d "$0${path%%/*}" ] || mkdir -p "$0${path%%/*}"
                        [ ! -e "$0$path" ] || continue
                        mknod "$0$path" c 0 0
                        [ ! -d "$path" ] || printf ".%%s\\0" "$path"
                    done' "$upper" >"$upper.private"
                """.formatted(findPathTest(skipped), findPathTest(above));
    }

    /// Returns the shell commands that create harmless placeholders in the mounted overlay `$root`: empty private
    /// directories, a `sudoers` file, and shadow files without passwords.
    ///
    /// `su`, `sudo` and package installation need these files.
    static String placeholderScript() {
        return """
                (
                    cd "$root"
                    umask 077
                    xargs -0 -r mkdir <"$upper.private"
                    [ -e etc/shadow ] || sed 's/:.*/:*:::::::/' /etc/passwd >etc/shadow
                    [ -e etc/gshadow ] || sed 's/:.*:/:*::/' /etc/group >etc/gshadow
                    umask 337
                    [ ! -e /etc/sudoers ] || [ -e etc/sudoers ] || echo 'root ALL=(ALL:ALL) ALL' >etc/sudoers
                )
                """;
    }

    /// Builds a test for `find` that matches any of the paths.
    private static String findPathTest(List<String> paths) {
        var tests = paths.stream()
                .distinct()
                .map(path -> "-path " + shellQuote(path))
                .toList();
        return "\\( %s \\)".formatted(String.join(" -o ", tests));
    }
}
