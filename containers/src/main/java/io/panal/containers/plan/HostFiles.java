package io.panal.containers.plan;

import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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

    /// The address of the daemon's DNS server, for tasks and for containers on networks with name resolution.
    private static final String EMBEDDED_DNS_ADDRESS = "127.0.0.11";

    /// The value of `--dns-search` that disables all search domains, including the host's.
    private static final List<String> NO_SEARCH = List.of(".");

    private static final String RESOLV_CONF = "resolv.conf";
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
        Path file = directory.resolve(RESOLV_CONF);
        String text = renderResolvConf(plan.names(), host);
        boolean isChange = Files.exists(file) && !hasContent(file, text);
        writeIfChanged(file, text);
        if (isChange) {
            // Otherwise a power failure could bring the previous content back, which would pass for a user's edit.
            DurableFile.flush(file);
        }
    }

    /// Rewrites a container's host files before a start, because a power failure may have emptied the files. Keeps
    /// a `resolv.conf` that has content, which the user may have edited.
    public static void repair(Path directory, HostPlan plan, Path host) throws IOException {
        writeNames(directory, plan);
        Path file = directory.resolve(RESOLV_CONF);
        if (isLost(file)) {
            Files.writeString(file, renderResolvConf(plan.names(), host));
        }
    }

    /// Returns whether a file is missing or empty, or begins with the zeros of a block that was never written.
    private static boolean isLost(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return content.read() <= 0;
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /// Writes a container's `hostname` and `hosts` files, unless unchanged.
    private static void writeNames(Path directory, HostPlan plan) throws IOException {
        writeIfChanged(directory.resolve("hostname"), plan.names().hostname() + "\n");
        writeIfChanged(directory.resolve("hosts"), renderHosts(plan));
    }

    private static void writeIfChanged(Path file, String text) throws IOException {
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
                        ? Files.readAllLines(HOST_HOSTS)
                        : DEFAULT_HOSTS.lines().toList());
        lines.removeIf(line -> !isOnHost && plan.security().disablesIpv6() && line.contains("::"));
        plan.names().hosts().forEach(line -> lines.add(line.replaceFirst("\\s+", "\t")));
        return joinLines(lines);
    }

    /// Returns the content of a container's `resolv.conf`. The host's file supplies the defaults, unless the plan
    /// uses the daemon's DNS server.
    private static String renderResolvConf(NamesPlan plan, Path host) throws IOException {
        boolean isWhole = plan.nameservers().contains(EMBEDDED_DNS_ADDRESS) || !Files.exists(host);
        return renderResolvConf(plan, isWhole ? List.of() : Files.readAllLines(host));
    }

    /// Returns a `resolv.conf` in which the plan's name servers, search domains and options replace the host's.
    ///
    /// @param host the lines of the host's file
    static String renderResolvConf(NamesPlan plan, List<String> host) {
        List<String> lines = new ArrayList<>(host);
        if (!plan.nameservers().isEmpty()) {
            lines.removeIf(line -> hasKeyword(line, "nameserver"));
            plan.nameservers().forEach(server -> lines.add("nameserver " + server));
        }
        if (!plan.searches().isEmpty()) {
            lines.removeIf(line -> hasKeyword(line, "search") || hasKeyword(line, "domain"));
            if (!plan.searches().equals(NO_SEARCH)) {
                lines.add("search " + String.join(" ", plan.searches()));
            }
        }
        if (!plan.options().isEmpty()) {
            lines.removeIf(line -> hasKeyword(line, "options"));
            lines.add("options " + String.join(" ", plan.options()));
        }
        return joinLines(lines);
    }

    /// Returns whether a `resolv.conf` line begins with a directive such as `nameserver`.
    private static boolean hasKeyword(String line, String word) {
        return line.strip().matches(word + "\\s.*");
    }

    private static String joinLines(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
