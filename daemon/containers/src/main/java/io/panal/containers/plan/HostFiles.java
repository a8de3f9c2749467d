package io.panal.containers.plan;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// Writes a container's `/etc/hosts`, `/etc/hostname` and `/etc/resolv.conf`, which are in the container's
/// directory.
public final class HostFiles {
    /// The names of the generated files, both in the container's directory on the host and in `/etc`.
    public static final List<String> NAMES = List.of("resolv.conf", "hostname", "hosts");

    /// The host's own hosts file, whose entries a container on the host network gets.
    private static final Path HOST_HOSTS = Path.of("/etc/hosts");

    /// The standard entries at the top of a container's `/etc/hosts`.
    private static final String DEFAULT_HOSTS = """
            127.0.0.1\tlocalhost
            ::1\tlocalhost ip6-localhost ip6-loopback
            fe00::\tip6-localnet
            ff00::\tip6-mcastprefix
            ff02::1\tip6-allnodes
            ff02::2\tip6-allrouters
            """;

    private HostFiles() {}

    /// Writes a container's `hosts`, `hostname` and `resolv.conf` in place, because the bind mounts would not show
    /// replaced files.
    ///
    /// @param host a file in the format of `resolv.conf`, with the defaults for settings that the plan omits
    public static void write(Path directory, HostPlan plan, Path host) throws IOException {
        writeNames(directory, plan);
        new ResolverFile(directory, plan, host).write();
    }

    /// Rewrites a container's host files before a start, because a power failure may have emptied the files, and
    /// the host may have other name servers. Keeps a `resolv.conf` that the user has edited.
    public static void repair(Path directory, HostPlan plan, Path host) throws IOException {
        writeNames(directory, plan);
        new ResolverFile(directory, plan, host).refresh();
    }

    /// Writes a container's `hostname` and `hosts` files, unless unchanged.
    private static void writeNames(Path directory, HostPlan plan) throws IOException {
        writeIfChanged(directory.resolve("hostname"), plan.names().hostname() + "\n");
        writeIfChanged(directory.resolve("hosts"), renderHosts(plan));
    }

    static void writeIfChanged(Path file, String text) throws IOException {
        if (!hasContent(file, text)) {
            Files.writeString(file, text);
        }
    }

    /// Returns whether a file contains exactly this string. Compares the size first, because a container may have
    /// made the file huge.
    public static boolean hasContent(Path file, String text) throws IOException {
        byte[] expected = text.getBytes(StandardCharsets.UTF_8);
        return Files.exists(file)
                && Files.size(file) == expected.length
                && Arrays.equals(Files.readAllBytes(file), expected);
    }

    /// Returns the content of a container's `/etc/hosts`. A container on the host network also gets the host's
    /// entries.
    private static String renderHosts(HostPlan plan) throws IOException {
        boolean isOnHost = plan.network() instanceof NetworkPlan.Host && Files.exists(HOST_HOSTS);
        List<String> lines = new ArrayList<>(
                isOnHost
                        ? new String(Files.readAllBytes(HOST_HOSTS), StandardCharsets.UTF_8)
                                .lines()
                                .toList()
                        : DEFAULT_HOSTS.lines().toList());
        lines.removeIf(line -> !isOnHost && plan.security().disablesIpv6() && line.contains("::"));
        plan.names().hosts().forEach(line -> lines.add(line.replaceFirst("\\s+", "\t")));
        return joinLines(lines);
    }

    static String joinLines(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
