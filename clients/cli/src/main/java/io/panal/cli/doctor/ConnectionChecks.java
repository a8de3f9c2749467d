package io.panal.cli.doctor;

import io.panal.client.view.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Tests this host's connectivity to the other nodes: each TCP port, and the path MTU. No daemon monitors this
/// continuously.
final class ConnectionChecks {
    /// The TCP port for data transfers between nodes, assumed if a node reports none.
    private static final int DEFAULT_TRANSFER_PORT = 7946;
    /// The size of the IP and ICMP headers.
    private static final int HEADERS_BYTES = 28;

    private ConnectionChecks() {}

    /// Checks that each ready node accepts connections and full-size packets from this host.
    static List<Finding> checkNodes(InspectedHost host, List<NodeView> nodes) {
        List<Finding> findings = new ArrayList<>();
        Set<String> checkedAddresses = new TreeSet<>();
        for (NodeView node : nodes) {
            String address = node.address();
            if (node.state().equals("ready") && checkedAddresses.add(address)) {
                checkNode(host, node, address, findings);
            }
        }
        return findings;
    }

    /// Probes a node's TCP ports and the path MTU, and adds each problem to `findings`.
    private static void checkNode(InspectedHost host, NodeView node, String address, List<Finding> findings) {
        for (int port : ports(node)) {
            if (!host.reach().isReachable(address, port)) {
                findings.add(new Finding(
                        "port %d/tcp of node %s (%s) accepts no connections from here"
                                .formatted(port, node.hostname(), address),
                        "open it in the firewalls between them: by default 2377/tcp of managers, 7946/tcp and"
                                + " 7946/udp of all nodes"));
            }
        }
        int payloadBytes = mtu(host, address) - HEADERS_BYTES;
        boolean responds = host.run("ping", "-c", "1", "-W", "1", address).isSuccess();
        if (responds
                && payloadBytes > 0
                && !host.run("ping", "-c", "1", "-W", "1", "-M", "do", "-s", "" + payloadBytes, address)
                        .isSuccess()) {
            findings.add(new Finding(
                    "packets of %d bytes do not reach node %s (%s): large requests between tasks hang"
                            .formatted(payloadBytes + HEADERS_BYTES, node.hostname(), address),
                    "create networks with the path's MTU: docker network create -d overlay --opt"
                            + " com.docker.network.driver.mtu=BYTES"));
        }
    }

    /// Returns the TCP ports on which a node listens: the transfer port, and the manager port for a manager.
    private static List<Integer> ports(NodeView node) {
        int transfer = node.hasTransferPort() ? (int) node.transferPort() : DEFAULT_TRANSFER_PORT;
        String manager = node.managerAddress();
        return manager.matches(".*:[0-9]{1,5}")
                ? List.of(Integer.parseInt(manager.substring(manager.lastIndexOf(':') + 1)), transfer)
                : List.of(transfer);
    }

    /// Returns the MTU of the interface that routes to the address; 0 if unknown.
    private static int mtu(InspectedHost host, String address) {
        String route = host.run("ip", "route", "get", address).out();
        String device = route.replaceFirst("(?s).* dev (\\S+).*", "$1");
        return host.lines("/sys/class/net/" + device + "/mtu").stream()
                .filter(line -> line.matches("[0-9]{1,6}"))
                .findFirst()
                .map(Integer::parseInt)
                .orElse(0);
    }
}
