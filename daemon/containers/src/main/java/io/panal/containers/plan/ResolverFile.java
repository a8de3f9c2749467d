package io.panal.containers.plan;

import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.ResolvConf;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A container's `/etc/resolv.conf`, which follows the host's file until a user edits the container's.
///
/// The file is written in place, because the bind mount would not show a replaced file.
///
/// @param directory the container's directory on the host
/// @param host a file in the format of `resolv.conf`, with the defaults for settings that the plan omits
public record ResolverFile(Path directory, HostPlan plan, Path host) {
    /// The address of the daemon's DNS server, which listens in each network namespace that the daemon makes.
    private static final String EMBEDDED_SERVER = "127.0.0.11";

    /// Makes a lookup outlast a restart of the daemon. musl reads the first timeout, which covers all its
    /// attempts. glibc and Go read the last, which is that of each attempt.
    private static final String PATIENT_OPTIONS = "options attempts:5 timeout:20 timeout:5\n";

    /// The value of `--dns-search` that disables all search domains, including the host's.
    private static final List<String> NO_SEARCH = List.of(".");

    private Path file() {
        return directory.resolve("resolv.conf");
    }

    /// Returns the copy of what the daemon wrote last, by which a user's edit is recognized.
    private Path generatedCopy() {
        return directory.resolve("resolv.conf.generated");
    }

    /// Writes the file, and discards a user's edit.
    void write() throws IOException {
        write(render(ResolvConf.read(host)));
    }

    /// Brings the file up to date with the host's, unless a user has edited the file. Also rewrites a file that a
    /// power failure has emptied.
    public void refresh() throws IOException {
        ResolvConf defaults = ResolvConf.read(host);
        String text = render(defaults);
        // Without a generated copy, an unfiltered copy of the host's file is no edit either.
        if (isLost()
                || HostFiles.hasContent(file(), text)
                || HostFiles.hasContent(
                        file(),
                        Files.exists(generatedCopy())
                                ? new String(Files.readAllBytes(generatedCopy()), StandardCharsets.UTF_8)
                                : merge(plan.names(), defaults))) {
            write(text);
        }
    }

    private void write(String text) throws IOException {
        boolean isChange = Files.exists(file()) && !HostFiles.hasContent(file(), text);
        HostFiles.writeIfChanged(file(), text);
        if (isChange) {
            // Otherwise a power failure could bring the previous content back, which would pass for a user's edit.
            DurableFile.flush(file());
        }
        if (followsHost()) {
            HostFiles.writeIfChanged(generatedCopy(), text);
        }
    }

    /// Returns whether the file is missing or empty, or begins with the zeros of a block that was never written.
    private boolean isLost() throws IOException {
        try (InputStream content = Files.newInputStream(file())) {
            return content.read() <= 0;
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /// Returns whether the host's file supplies defaults. A plan that names the daemon's DNS server is complete.
    private boolean followsHost() {
        return !plan.names().nameservers().contains(EMBEDDED_SERVER);
    }

    private String render(ResolvConf defaults) {
        String text = mergeWithHost(defaults);
        boolean needsPatience = text.contains("nameserver " + EMBEDDED_SERVER + "\n")
                && text.lines().noneMatch(line -> line.matches("\\s*options\\s.*\\b(timeout|attempts):.*"));
        return needsPatience ? text + PATIENT_OPTIONS : text;
    }

    private String mergeWithHost(ResolvConf defaults) {
        NamesPlan names = plan.names();
        if (!followsHost()) {
            return merge(names, new ResolvConf(List.of()));
        }
        if (names.nameservers().isEmpty() && plan.network() instanceof NetworkPlan.Joined) {
            List<String> servers = chooseServers(defaults);
            if (!servers.equals(defaults.listedServers())) {
                return merge(names.withDns(servers, names.searches(), names.options()), defaults);
            }
        }
        return merge(names, defaults);
    }

    /// Chooses the name servers of a container that has its own network namespace.
    ///
    /// The container queries the host's IPv4 servers itself if that gives the responses that the host gets, so
    /// that it needs no daemon. Otherwise it queries the daemon, which forwards from the host's namespace. That
    /// reaches a server on loopback, on IPv6 or behind the host's firewall, and keeps the rules of a local
    /// resolver, such as those for a VPN's domains.
    static List<String> chooseServers(ResolvConf host) {
        List<String> routable = host.routableServers();
        boolean isDirect = host.loopbackServers().isEmpty()
                && routable.contains(host.servers().getFirst())
                && routable.stream().noneMatch(ResolverFile::isOnHostOrLink);
        return isDirect ? routable : List.of(EMBEDDED_SERVER);
    }

    /// Returns whether an address is one of the host's, or is valid only on one of the host's links.
    private static boolean isOnHostOrLink(String server) {
        InetAddress address = InetAddress.ofLiteral(server);
        try {
            return address.isLinkLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            // The daemon reaches the server in either case.
            return true;
        }
    }

    /// Returns a `resolv.conf` in which the plan's name servers, search domains and options replace the host's.
    public static String merge(NamesPlan plan, ResolvConf host) {
        List<String> lines = new ArrayList<>(host.lines());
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
        return HostFiles.joinLines(lines);
    }

    /// Returns whether a `resolv.conf` line begins with a directive such as `nameserver`.
    private static boolean hasKeyword(String line, String word) {
        return line.strip().matches(word + "\\s.*");
    }
}
