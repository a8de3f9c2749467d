package io.panal.network.plan;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The network that one task needs.
///
/// @param hostname the host name for its hosts file
/// @param attachments overlays and networks of this host, which must exist on this node before
/// @param hostPorts ports of this node that lead only to this task
/// @param gateway whether it has access to the outside; false if all its networks are internal
public record TaskNetwork(
        String taskId,
        String hostname,
        List<Attachment> attachments,
        List<HostPort> hostPorts,
        boolean gateway,
        Names names) {
    private static final String STANDALONE_ID_PREFIX = "run-";

    public TaskNetwork {
        attachments = List.copyOf(attachments);
        hostPorts = List.copyOf(hostPorts);
    }

    /// The id for the network of a standalone container, which belongs to no service.
    ///
    /// @param containerId 64 hexadecimal digits
    public static String standaloneId(String containerId) {
        return STANDALONE_ID_PREFIX + containerId.substring(0, 16);
    }

    /// Whether the id belongs to a standalone container.
    public static boolean isStandalone(String taskId) {
        return taskId.startsWith(STANDALONE_ID_PREFIX);
    }

    /// Whether this is the network of a standalone container.
    public boolean isStandalone() {
        return isStandalone(taskId);
    }

    /// Whether published ports lead to the task over this ingress network, which then is its way outside.
    public boolean isInMesh(Optional<String> ingressId) {
        return attachments.stream()
                .anyMatch(attachment -> ingressId.equals(Optional.of(attachment.networkId()))
                        && !attachment.device().equals(Attachment.ROUTES_DEVICE));
    }

    /// The same task with additional networks.
    public TaskNetwork attachedTo(List<Attachment> more) {
        List<Attachment> all =
                Stream.concat(attachments.stream(), more.stream()).toList();
        return new TaskNetwork(taskId, hostname, all, hostPorts, gateway, names);
    }

    /// The same task without some of its networks.
    public TaskNetwork withoutNetworks(Set<String> networkIds) {
        List<Attachment> kept = attachments.stream()
                .filter(attachment -> !networkIds.contains(attachment.networkId()))
                .toList();
        return new TaskNetwork(taskId, hostname, kept, hostPorts, gateway, names);
    }

    /// @param addressCidr the task's address with its subnet's prefix, such as `10.0.1.5/24`
    /// @param aliases names in the network; on a network of this host, a reverse query returns the first
    /// @param moreAddresses additional addresses, such as IPv6
    /// @param onLinkSubnets other subnets of the network, which the task reaches without a next hop
    /// @param mac the MAC address on a network of this host; empty to derive it from the address
    /// @param priority the network with the highest one gets the default route
    /// @param device name of the interface; empty for the first free one
    public record Attachment(
            String networkId,
            String addressCidr,
            List<String> aliases,
            List<String> moreAddresses,
            List<String> onLinkSubnets,
            String mac,
            long priority,
            String device) {
        /// The interface of a task that is in the ingress network only to answer the nodes' proxies.
        public static final String ROUTES_DEVICE = "routes";

        public Attachment {
            aliases = List.copyOf(aliases);
            moreAddresses = List.copyOf(moreAddresses);
            onLinkSubnets = List.copyOf(onLinkSubnets);
        }

        public Attachment(
                String networkId,
                String addressCidr,
                List<String> aliases,
                List<String> moreAddresses,
                List<String> onLinkSubnets) {
            this(networkId, addressCidr, aliases, moreAddresses, onLinkSubnets, "", 0, "");
        }

        public Attachment(String networkId, String addressCidr, List<String> aliases, List<String> moreAddresses) {
            this(networkId, addressCidr, aliases, moreAddresses, List.of());
        }

        public Attachment(String networkId, String addressCidr, List<String> aliases) {
            this(networkId, addressCidr, aliases, List.of());
        }

        public boolean hasIpv6() {
            return Stream.concat(Stream.of(addressCidr), moreAddresses.stream()).anyMatch(cidr -> cidr.contains(":"));
        }

        public Attachment withDevice(String name) {
            return new Attachment(networkId, addressCidr, aliases, moreAddresses, onLinkSubnets, mac, priority, name);
        }
    }

    /// @param protocol `tcp` or `udp`
    /// @param publishedPort [#ROUTED] if this node needs no port for it
    /// @param address an address of this node; empty for all addresses
    public record HostPort(String protocol, int publishedPort, int targetPort, String address) {
        /// For a port that is open only at the task's own addresses ([BridgeNetwork.Mode#ROUTED]).
        public static final int ROUTED = -1;

        /// A port on all addresses of this node.
        public HostPort(String protocol, int publishedPort, int targetPort) {
            this(protocol, publishedPort, targetPort, "");
        }

        /// Whether it is published for clients of a family.
        public boolean servesFamily(boolean ipv6) {
            return address.isEmpty() || address.contains(":") == ipv6;
        }
    }

    /// How the task resolves names.
    ///
    /// @param servers the name servers for names outside the cluster; empty for the host's
    /// @param search domains; empty for the host's
    /// @param options the options of `resolv.conf`, such as `timeout:2`
    /// @param extraHosts lines for the hosts file, such as `10.0.0.7 database`
    /// @param links names that only this task knows
    /// @param ownNames names of its service that may lead this task to itself
    /// @param stack the name of its stack, or "" without one; missing if release 0.2.0 has started it
    public record Names(
            List<String> servers,
            List<String> search,
            List<String> options,
            List<String> extraHosts,
            List<Link> links,
            @JsonProperty("Own") List<OwnName> ownNames,
            Optional<String> stack) {
        public static final Names NONE = new Names(List.of(), List.of(), List.of(), List.of());

        public Names(List<String> servers, List<String> search, List<String> options, List<String> extraHosts) {
            this(servers, search, options, extraHosts, List.of());
        }

        public Names(
                List<String> servers,
                List<String> search,
                List<String> options,
                List<String> extraHosts,
                List<Link> links) {
            this(servers, search, options, extraHosts, links, List.of(), Optional.of(""));
        }

        public Names {
            servers = List.copyOf(servers);
            search = List.copyOf(search);
            options = List.copyOf(options);
            extraHosts = List.copyOf(extraHosts);
            links = List.copyOf(links);
            ownNames = List.copyOf(ownNames);
        }

        public Names withOwnNames(List<OwnName> names) {
            return new Names(servers, search, options, extraHosts, links, names, stack);
        }

        public Names withStack(String name) {
            return new Names(servers, search, options, extraHosts, links, ownNames, Optional.of(name));
        }
    }

    /// An additional name, only for this task, of whatever has the name `target` in a network.
    public record Link(String networkId, String name, String target) {}

    /// A name of the task's service in an overlay. For this task alone it resolves to the task's own addresses
    /// while no ready task has the name, so that a health check can call it.
    ///
    /// @param isAlways whether it also does while other tasks are ready
    public record OwnName(String networkId, String name, boolean isAlways) {}
}
