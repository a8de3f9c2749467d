package io.panal.network.dataplane;

import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import java.net.Inet6Address;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A zone, policy or ipset file that Panal writes into firewalld's configuration. Source: firewalld.zone(5),
/// firewalld.policy(5), firewalld.ipset(5).
///
/// @param head the XML that precedes the items
/// @param items the XML of each item, keyed by the item in `firewall-cmd` syntax
record FirewalldFile(Kind kind, String name, String head, Map<String, String> items) {
    /// The name of Panal's firewalld policy, which appears in the firewall's rules once firewalld has loaded the
    /// files.
    static final String POLICY = "panal-nodes";

    /// The name of Panal's firewalld zone, and the name prefix of the interfaces in that zone.
    private static final String PREFIX = "panal";

    FirewalldFile {
        items = new TreeMap<>(items);
    }

    /// The types of firewalld objects, each with the configuration directory and the `firewall-cmd` keywords.
    enum Kind {
        /// A firewalld zone, whose items are interfaces.
        ZONE("zone", "zones", "interface", "--list-interfaces"),
        /// A firewalld ipset, whose items are IP addresses.
        IPSET("ipset", "ipsets", "entry", "--get-entries"),
        /// A firewalld policy, whose items are rich rules.
        POLICY("policy", "policies", "rich-rule", "--list-rich-rules");

        /// The object type's name in XML and in `firewall-cmd` options, such as `zone`.
        final String keyword;
        /// The subdirectory of `/etc/firewalld` for files of this type.
        final String directory;
        /// The word after `--add-` or `--remove-` in `firewall-cmd`, such as `interface`.
        final String itemKeyword;
        /// The `firewall-cmd` option that lists an object's items.
        final String listOption;

        Kind(String keyword, String directory, String itemKeyword, String listOption) {
            this.keyword = keyword;
            this.directory = directory;
            this.itemKeyword = itemKeyword;
            this.listOption = listOption;
        }
    }

    /// Returns the files that allow the given traffic, in dependency order. Published ports need no rule, because
    /// firewalld already accepts such connections.
    static List<FirewalldFile> of(FirewallOpenings desired) {
        return List.of(nodeIpset(desired, 4), nodeIpset(desired, 6), policy(desired), zone(desired));
    }

    String toXml() {
        StringBuilder text = new StringBuilder("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n");
        text.append("<!-- Panal's daemon writes this file, and overwrites changes. -->\n")
                .append(head)
                .append('\n');
        items.values().forEach(item -> text.append("  ").append(item).append('\n'));
        return text.append("</%s>\n".formatted(kind.keyword)).toString();
    }

    /// Builds the zone that accepts traffic from Panal's interfaces, like Docker's zone. The wildcard `panal+`
    /// covers a new network from the first packet on.
    private static FirewalldFile zone(FirewallOpenings desired) {
        Map<String, String> items = new TreeMap<>(Map.of(PREFIX + "+", "<interface name=\"%s+\"/>".formatted(PREFIX)));
        desired.devices().stream()
                // Users choose these names; firewalld takes `+` and `*` for patterns.
                .filter(device -> !device.startsWith(PREFIX) && device.matches("[A-Za-z0-9_.-]+"))
                .forEach(device -> items.put(device, "<interface name=\"%s\"/>".formatted(device)));
        return new FirewalldFile(Kind.ZONE, PREFIX, "<zone target=\"ACCEPT\">", items);
    }

    /// Builds the firewalld ipset with the swarm nodes' addresses of IP version 4 or 6.
    private static FirewalldFile nodeIpset(FirewallOpenings desired, int ipVersion) {
        Map<String, String> items = new TreeMap<>();
        desired.nodes().stream()
                .filter(node -> (node instanceof Inet6Address) == (ipVersion == 6))
                .map(Cidr::formatAddress)
                .forEach(node -> items.put(node, "<entry>%s</entry>".formatted(node)));
        String head = "<ipset type=\"hash:ip\"><option name=\"family\" value=\"%s\"/>"
                .formatted(ipVersion == 6 ? "inet6" : "inet");
        return new FirewalldFile(Kind.IPSET, POLICY + ipVersion, head, items);
    }

    /// Builds the policy that opens the host's ports, either to swarm nodes or to everybody.
    private static FirewalldFile policy(FirewallOpenings desired) {
        Map<String, String> items = new TreeMap<>();
        for (int version : List.of(4, 6)) {
            String source = "source ipset=\"%s%d\"".formatted(POLICY, version);
            desired.nodePorts()
                    .forEach(port -> addAcceptRule(items, familyClause(version), List.of(source, portClause(port))));
            if (desired.vxlanPort().isPresent()) {
                addAcceptRule(items, familyClause(version), List.of(source, "protocol value=\"50\""));
                addAcceptRule(items, familyClause(version), List.of(source, "protocol value=\"112\""));
            }
        }
        for (HostPortKey port : desired.publicPorts()) {
            if (port.hasAddress()) {
                String destination = "destination address=\"%s\"".formatted(port.address());
                addAcceptRule(
                        items,
                        familyClause(port.address().contains(":") ? 6 : 4),
                        List.of(destination, portClause(port)));
            } else {
                addAcceptRule(items, "rule", List.of(portClause(port)));
            }
        }
        String head = "<policy target=\"CONTINUE\"><ingress-zone name=\"ANY\"/><egress-zone name=\"HOST\"/>";
        return new FirewalldFile(Kind.POLICY, POLICY, head, items);
    }

    /// Returns the start of a firewalld rich rule for IP version 4 or 6.
    private static String familyClause(int version) {
        return "rule family=\"ipv%d\"".formatted(version);
    }

    /// Returns the part of a firewalld rich rule that matches a port and protocol.
    private static String portClause(HostPortKey port) {
        return "port port=\"%d\" protocol=\"%s\""
                .formatted(port.port(), port.protocol().word());
    }

    /// Adds an accepting rich rule to `items`, with the `firewall-cmd` syntax as key and the XML as value.
    private static void addAcceptRule(Map<String, String> items, String rule, List<String> conditions) {
        items.put(
                "%s %s accept".formatted(rule, String.join(" ", conditions)),
                "<%s><%s/><accept/></rule>".formatted(rule, String.join("/><", conditions)));
    }
}
