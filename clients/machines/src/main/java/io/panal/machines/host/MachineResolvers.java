package io.panal.machines.host;

import io.panal.kernel.system.ResolvConf;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Gives machines the host's name servers: directly, or through a relay on the machines' bridge if these are on
/// the host's loopback or on IPv6.
public final class MachineResolvers {
    /// The servers to which systemd-resolved forwards.
    private static final Path RESOLVED_UPSTREAM_FILE = Path.of("/run/systemd/resolve/resolv.conf");

    private static final List<String> RESOLVED_STUB = List.of("127.0.0.53");
    /// The last resort, on a host that lacks Perl for the relay; Docker falls back on the same.
    private static final List<String> PUBLIC_SERVERS = List.of("8.8.8.8", "8.8.4.4");

    private MachineResolvers() {}

    /// Returns the addresses of the name servers for the machines of a subnet.
    public static List<String> servers(MachineSubnet subnet) {
        List<String> direct = directServers();
        if (!direct.isEmpty()) {
            return direct;
        }
        return needsRelay() ? List.of(subnet.gateway().toString()) : PUBLIC_SERVERS;
    }

    /// Returns the content of a machine's `resolv.conf`, with the host's search domains and options.
    static String render(MachineSubnet subnet) {
        ResolvConf host = ResolvConf.read(ResolvConf.HOST_FILE);
        var text = new StringBuilder();
        servers(subnet)
                .forEach(server -> text.append("nameserver ").append(server).append('\n'));
        return text + line("search", host.searchDomains()) + line("options", host.options());
    }

    private static String line(String keyword, List<String> values) {
        return values.isEmpty() ? "" : keyword + " " + String.join(" ", values) + "\n";
    }

    private static List<String> directServers() {
        return directServers(ResolvConf.read(ResolvConf.HOST_FILE), ResolvConf.read(RESOLVED_UPSTREAM_FILE));
    }

    /// Returns the host's servers that a machine can query itself; empty if the host has a resolver of its own,
    /// other than systemd-resolved.
    ///
    /// @param resolvedUpstream the file with the servers to which systemd-resolved forwards
    static List<String> directServers(ResolvConf host, ResolvConf resolvedUpstream) {
        ResolvConf effective = host.servers().equals(RESOLVED_STUB) ? resolvedUpstream : host;
        return effective.loopbackServers().isEmpty() ? effective.routableServers() : List.of();
    }

    /// Returns whether the machines' name server is the relay.
    static boolean needsRelay() {
        return directServers().isEmpty() && Programs.find("perl").isPresent();
    }

    /// Returns the shell lines that start the relay on a bridge, unless it runs. The relay ends with the
    /// bridge.
    ///
    /// NAT to the loopback interface would need no process, but would open all local ports to the machines whenever
    /// a firewall's reload has flushed the rules.
    static String relayScript(String bridge, MachineSubnet subnet) throws IOException {
        try (var relay = Objects.requireNonNull(MachineResolvers.class.getResourceAsStream("dns-relay.pl"))) {
            return """
                    case "$(iptables -w 5 -S INPUT 2>/dev/null)" in
                    "-P INPUT DROP"*)
                        for protocol in udp tcp; do
                            iptables -w 5 -C INPUT -i %1$s -p $protocol --dport 53 -j ACCEPT 2>/dev/null ||
                                iptables -w 5 -I INPUT -i %1$s -p $protocol --dport 53 -j ACCEPT
                        done ;;
                    esac
                    perl -e %2$s %1$s %3$s 8<&- </dev/null
                    """.formatted(
                            bridge,
                            HostCommand.shellQuote(new String(relay.readAllBytes(), StandardCharsets.UTF_8)),
                            subnet.gateway());
        }
    }
}
