package io.panal.kernel.system;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The content of a file in the format of resolv.conf(5). Tells which of the file's name servers a container or a
/// machine, with a network namespace of its own, can query.
public record ResolvConf(List<String> lines) {
    /// The file from which the host's programs take their name servers.
    public static final Path HOST_FILE = Path.of("/etc/resolv.conf");

    /// The server that the C library queries if the file names none.
    private static final String DEFAULT_SERVER = "127.0.0.1";

    public ResolvConf {
        lines = List.copyOf(lines);
    }

    /// Reads a file. Like the C library, takes a missing or unreadable file for an empty one.
    public static ResolvConf read(Path file) {
        try {
            // Comments may have any encoding, and this constructor accepts any bytes.
            return new ResolvConf(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        } catch (IOException _) {
            return new ResolvConf(List.of());
        }
    }

    /// Returns the words of each line that has one of these keywords, without the keyword and a trailing comment.
    private List<List<String>> entries(String... keywords) {
        return lines.stream()
                .map(line -> List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+")))
                .filter(words -> words.size() > 1 && List.of(keywords).contains(words.getFirst()))
                .map(words -> words.subList(1, words.size()))
                .toList();
    }

    /// Returns the addresses of the `nameserver` lines, in order.
    public List<String> listedServers() {
        return entries("nameserver").stream().map(List::getFirst).toList();
    }

    /// Returns the servers that the host's programs query: the listed ones, or else 127.0.0.1.
    public List<String> servers() {
        List<String> listed = listedServers();
        return listed.isEmpty() ? List.of(DEFAULT_SERVER) : listed;
    }

    /// Returns the search domains. The last `search` or `domain` line counts.
    public List<String> searchDomains() {
        List<List<String>> entries = entries("search", "domain");
        return entries.isEmpty() ? List.of() : entries.getLast();
    }

    /// Returns the values of all `options` lines.
    public List<String> options() {
        return entries("options").stream().flatMap(List::stream).toList();
    }

    /// Returns the servers on the host's loopback interface, such as systemd-resolved, dnsmasq or unbound.
    public List<String> loopbackServers() {
        return servers().stream()
                .filter(server -> parse(server).filter(ResolvConf::isLoopback).isPresent())
                .toList();
    }

    /// Returns the servers that an IPv4 network behind the host's NAT can query: neither loopback nor IPv6.
    public List<String> routableServers() {
        return servers().stream()
                .filter(server -> parse(server)
                        .filter(address -> address instanceof Inet4Address && !isLoopback(address))
                        .isPresent())
                .toList();
    }

    /// Linux delivers packets for the unspecified address to the loopback interface too.
    private static boolean isLoopback(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    private static Optional<InetAddress> parse(String server) {
        try {
            return Optional.of(InetAddress.ofLiteral(server));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
