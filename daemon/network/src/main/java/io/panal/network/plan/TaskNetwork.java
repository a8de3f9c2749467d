package io.panal.network.plan;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The desired networks, host ports and DNS settings of a task or standalone container.
///
/// @param hostname the host name for `/etc/hosts`
/// @param attachments the overlays and host-local networks to join, which must already exist on this node
/// @param hostPorts the ports of this node that are forwarded only to this task
/// @param gateway whether the task has external access; false if all networks are internal
public record TaskNetwork(
        String taskId,
        String hostname,
        List<Attachment> attachments,
        List<HostPort> hostPorts,
        boolean gateway,
        Names names) {
    /// The start of the substitute task ID of a container that belongs to no service.
    private static final String STANDALONE_ID_PREFIX = "run-";

    public TaskNetwork {
        attachments = List.copyOf(attachments);
        hostPorts = List.copyOf(hostPorts);
    }

    /// Returns the substitute task ID for the network sandbox of a container that belongs to no service.
    ///
    /// @param containerId the container ID of 64 hexadecimal digits
    public static String standaloneId(String containerId) {
        return STANDALONE_ID_PREFIX + containerId.substring(0, 16);
    }

    /// Returns whether a sandbox ID denotes a standalone container rather than a service's task.
    public static boolean isStandalone(String taskId) {
        return taskId.startsWith(STANDALONE_ID_PREFIX);
    }

    /// Returns whether these settings belong to a standalone container rather than to a service's task.
    public boolean isStandalone() {
        return isStandalone(taskId);
    }

    /// Returns whether the task receives published ports through the given ingress network, which then also
    /// carries the task's outbound traffic.
    public boolean isInMesh(Optional<String> ingressId) {
        return attachments.stream()
                .anyMatch(attachment -> ingressId.equals(Optional.of(attachment.networkId()))
                        && !attachment.device().equals(Attachment.ROUTES_DEVICE));
    }

    /// Returns a copy with the given network attachments appended.
    public TaskNetwork attachedTo(List<Attachment> more) {
        List<Attachment> all =
                Stream.concat(attachments.stream(), more.stream()).toList();
        return new TaskNetwork(taskId, hostname, all, hostPorts, gateway, names);
    }

    /// Returns a copy without the attachments to the given networks.
    public TaskNetwork withoutNetworks(Set<String> networkIds) {
        List<Attachment> kept = attachments.stream()
                .filter(attachment -> !networkIds.contains(attachment.networkId()))
                .toList();
        return new TaskNetwork(taskId, hostname, kept, hostPorts, gateway, names);
    }

    /// The desired addresses and names of a task in a single network.
    ///
    /// @param addressCidr the task's address with the prefix length, such as `10.0.1.5/24`
    /// @param aliases the DNS names; on a host-local network, a reverse query returns the first name
    /// @param moreAddresses the additional addresses, such as IPv6
    /// @param onLinkSubnets the network's other subnets, reached without a next hop
    /// @param mac the MAC on a host-local network; empty to derive the MAC from the address
    /// @param priority the gateway priority; the highest value gets the default route
    /// @param device the interface name; empty for the first free name
    public record Attachment(
            String networkId,
            String addressCidr,
            List<String> aliases,
            List<String> moreAddresses,
            List<String> onLinkSubnets,
            String mac,
            long priority,
            String device) {
        /// The name of the ingress interface in a task that joins the ingress network only to serve the nodes'
        /// HTTP proxies.
        public static final String ROUTES_DEVICE = "routes";

        public Attachment {
            aliases = List.copyOf(aliases);
            moreAddresses = List.copyOf(moreAddresses);
            onLinkSubnets = List.copyOf(onLinkSubnets);
        }

        /// Creates an attachment with a derived MAC, priority 0 and an automatic interface name.
        public Attachment(
                String networkId,
                String addressCidr,
                List<String> aliases,
                List<String> moreAddresses,
                List<String> onLinkSubnets) {
            this(networkId, addressCidr, aliases, moreAddresses, onLinkSubnets, "", 0, "");
        }

        /// Creates an attachment with default interface settings and no additional on-link subnets.
        public Attachment(String networkId, String addressCidr, List<String> aliases, List<String> moreAddresses) {
            this(networkId, addressCidr, aliases, moreAddresses, List.of());
        }

        /// Creates an attachment with a single address and default interface settings.
        public Attachment(String networkId, String addressCidr, List<String> aliases) {
            this(networkId, addressCidr, aliases, List.of());
        }

        /// Returns whether any address of this attachment is an IPv6 address.
        public boolean hasIpv6() {
            return Stream.concat(Stream.of(addressCidr), moreAddresses.stream()).anyMatch(cidr -> cidr.contains(":"));
        }

        /// Returns a copy with the given interface name.
        public Attachment withDevice(String name) {
            return new Attachment(networkId, addressCidr, aliases, moreAddresses, onLinkSubnets, mac, priority, name);
        }
    }

    /// A port of this node that is forwarded to a single task or container.
    ///
    /// @param protocol the name `tcp` or `udp`
    /// @param publishedPort the host port, or [#ROUTED] if no host port is needed
    /// @param address an address of this node; empty for all addresses
    public record HostPort(String protocol, int publishedPort, int targetPort, String address) {
        /// The `publishedPort` value of a port that is open only at the task's own addresses
        /// ([BridgeNetwork.Mode#ROUTED]).
        public static final int ROUTED = -1;

        /// Describes a port that is published on all addresses of this node.
        public HostPort(String protocol, int publishedPort, int targetPort) {
            this(protocol, publishedPort, targetPort, "");
        }

        /// Returns whether the port is published for IPv6 clients if the argument is true, and otherwise for
        /// IPv4 clients.
        public boolean servesFamily(boolean ipv6) {
            return address.isEmpty() || address.contains(":") == ipv6;
        }
    }

    /// The DNS and `/etc/hosts` settings of a task.
    ///
    /// @param servers the name servers for external names; empty for the host's servers
    /// @param search the search domains; empty for the host's domains
    /// @param options the options of `resolv.conf`, such as `timeout:2`
    /// @param extraHosts the additional lines for `/etc/hosts`, such as `10.0.0.7 database`
    /// @param links the aliases that only this task can resolve
    /// @param ownNames the service names that may resolve to this task
    /// @param stack the stack name, or an empty string outside a stack; absent if release 0.2.0 started the task
    public record Names(
            List<String> servers,
            List<String> search,
            List<String> options,
            List<String> extraHosts,
            List<Link> links,
            @JsonProperty("Own") List<OwnName> ownNames,
            Optional<String> stack) {
        /// The DNS settings without custom servers, search domains or `/etc/hosts` lines.
        public static final Names NONE = new Names(List.of(), List.of(), List.of(), List.of());

        /// Creates DNS settings without links, for a container outside any stack.
        public Names(List<String> servers, List<String> search, List<String> options, List<String> extraHosts) {
            this(servers, search, options, extraHosts, List.of());
        }

        /// Creates DNS settings with links, for a container outside any stack.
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

        /// Returns a copy with the given service names that may resolve to this task.
        public Names withOwnNames(List<OwnName> names) {
            return new Names(servers, search, options, extraHosts, links, names, stack);
        }

        /// Returns a copy with the given stack name, which determines the stack-scoped aliases that the task
        /// can resolve.
        public Names withStack(String name) {
            return new Names(servers, search, options, extraHosts, links, ownNames, Optional.of(name));
        }
    }

    /// A DNS alias for `target` in a network, visible only to this task, as with `docker run --link`.
    public record Link(String networkId, String name, String target) {}

    /// A service's DNS name that a task may resolve to the task's own overlay addresses, so that a health check
    /// can use the name. Applies only to this task, and while the service has no ready task.
    ///
    /// @param isAlways whether the name resolves to this task even while other tasks are ready
    public record OwnName(String networkId, String name, boolean isAlways) {}
}
