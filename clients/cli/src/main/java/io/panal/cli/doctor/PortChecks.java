package io.panal.cli.doctor;

import io.panal.kernel.system.PortOwners;
import java.util.ArrayList;
import java.util.List;

/// Finds other programs that occupy the ports that a node needs.
final class PortChecks {
    /// Identifies Panal's own daemon in a process's command line, so that the daemon is not reported as a port
    /// conflict.
    private static final String DAEMON_MAIN_CLASS = "io.panal.program.Main";

    /// A default port of a swarm node.
    ///
    /// @param purpose the port's use, for the message
    /// @param option the setting that selects another port
    private record Port(String protocol, int number, String purpose, String option) {}

    /// The default swarm ports, which no other program may occupy.
    private static final List<Port> PORTS = List.of(
            new Port("tcp", 2377, "managers", "--listen-addr 0.0.0.0:PORT of swarm init and join"),
            new Port("tcp", 7946, "images from other nodes", "swarm-transfer-port in /etc/panal/daemon.json"),
            new Port("udp", 4789, "overlays", "--data-path-port of swarm init"));

    private PortChecks() {}

    /// Reports each default swarm port that another program occupies. Ignores a socket without a visible process,
    /// which may belong to Panal's own overlay network.
    static List<Finding> findConflicts(InspectedHost host) {
        var owners = new PortOwners(host.resolve("/proc"), host.resolve("/proc/net"));
        List<Finding> findings = new ArrayList<>();
        for (Port port : PORTS) {
            if (owners.find(port.protocol(), port.number()).orElse(null) instanceof PortOwners.Owner.Program program
                    && !String.join(" ", host.lines("/proc/%d/cmdline".formatted(program.id())))
                            .contains(DAEMON_MAIN_CLASS)) {
                findings.add(new Finding(
                        "port %d/%s, for %s, is in use by %s"
                                .formatted(port.number(), port.protocol(), port.purpose(), program.description()),
                        program.name().equals("dockerd")
                                ? "give Panal another port, as \"Migrate from Docker Swarm\" in the manual describes: "
                                        + port.option()
                                : "stop that program, or give Panal another port: " + port.option()));
            }
        }
        return findings;
    }
}
