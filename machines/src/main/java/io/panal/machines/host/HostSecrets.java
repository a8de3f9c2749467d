package io.panal.machines.host;

import static io.panal.machines.host.HostCommand.shellQuote;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Keeps from a new machine what not every user of the host may read: password hashes, keys, services' data.
///
/// A search of the whole disk would take minutes, so only settings are searched to any depth.
final class HostSecrets {
    /// Large, and without secrets.
    private static final List<String> UNSEARCHED_DIRECTORIES = List.of("/usr", "/nix", "/snap", "/var/lib/apt", "/var/lib/dpkg");

    private HostSecrets() {}

    /// Shell commands that cover the secrets in the overlay's directory `$upper`, before it is mounted.
    ///
    /// @param hidden directories that are covered already, relative to the root
    /// @param needed absolute paths without links; they and the directories above them stay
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

    /// Shell commands for the mounted overlay `$root`: private directories are empty, and no account has a
    /// password.
    ///
    /// `su`, `sudo` and the installation of packages need these files.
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

    private static String findPathTest(List<String> paths) {
        var tests = paths.stream().distinct().map(path -> "-path " + shellQuote(path)).toList();
        return "\\( %s \\)".formatted(String.join(" -o ", tests));
    }
}
