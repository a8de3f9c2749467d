package io.panal.node.host;

import io.panal.api.host.EndpointConfig;
import io.panal.network.local.EndpointOptions;
import io.panal.network.local.InvalidNetworkException;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.RequestedAddresses;
import io.panal.network.plan.TaskNetwork;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A user's settings for a container in one network. The API's format is also the stored format.
///
/// @param network the name of the network
/// @param asked the settings that the user requested
public record EndpointSettings(String network, EndpointConfig asked) {
    private static final int SHORT_ID_LENGTH = 12;

    /// Returns the static IPv4, IPv6 and link-local addresses that the user requested; a value that was not
    /// requested is empty.
    public RequestedAddresses addresses() {
        return asked.ipamConfig()
                .map(ipam -> new RequestedAddresses(ipam.ipv4Address(), ipam.ipv6Address(), ipam.linkLocalIps()))
                .orElse(new RequestedAddresses("", "", List.of()));
    }

    /// Parses the endpoint's driver options.
    ///
    /// @throws InvalidNetworkException if an option is invalid; never for stored settings, which were validated
    ///     before
    EndpointOptions options() throws InvalidNetworkException {
        return EndpointOptions.of(asked.driverOpts());
    }

    /// Returns the MAC address that the user chose; an empty string if there is none.
    ///
    /// A MAC address derived from the IP address does not count as chosen, because clients that recreate a
    /// container copy such an address from `inspect`.
    public String mac() {
        String mac = asked.macAddress();
        String derivedMac = Stream.of(asked.ipAddress().split("\\."))
                .filter(part -> part.matches("[0-9]{1,3}"))
                .map(part -> "%02x".formatted(Integer.parseInt(part)))
                .collect(Collectors.joining(":", "02:42:", ""));
        return mac.equalsIgnoreCase(derivedMac) ? "" : mac.toLowerCase(Locale.ROOT);
    }

    /// Parses the endpoint's `--link` values, `TARGET:NAME` or `TARGET`, into DNS aliases on the network.
    List<TaskNetwork.Link> links(String networkId) {
        return asked.links().stream()
                .map(link -> link.replaceFirst("^/", "").split(":", 2))
                .map(parts ->
                        new TaskNetwork.Link(networkId, parts[parts.length - 1].replaceFirst("^.*/", ""), parts[0]))
                .toList();
    }

    /// Returns whether the endpoint is on the default bridge network.
    private boolean isDefault() {
        return network.equals(LocalNetwork.DEFAULT);
    }

    /// Returns the user's aliases and the container's short ID; empty on the default network.
    private List<String> aliases(String containerId) {
        if (isDefault()) {
            return List.of();
        }
        Set<String> aliases = new LinkedHashSet<>(asked.aliases());
        aliases.add(containerId.substring(0, SHORT_ID_LENGTH));
        return List.copyOf(aliases);
    }

    /// Returns the container's DNS names on the network: the container's name first, then the aliases and the
    /// hostname. Empty on the default network.
    public List<String> dnsNames(String containerId, String name, String hostname) {
        if (isDefault()) {
            return List.of();
        }
        Set<String> names = new LinkedHashSet<>(List.of(name));
        names.addAll(aliases(containerId));
        names.add(hostname);
        names.remove("");
        return List.copyOf(names);
    }
}
