package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A container's settings for a single network (Engine API, EndpointSettings).
///
/// @param ipAddress the address from an earlier `inspect`, which shows whether the MAC address was chosen or
///     derived from the address
/// @param driverOpts the interface's name and sysctls
/// @param gwPriority the gateway priority: the network with the highest priority gets the default route, and ties
///     are broken by name
@GoName("network.EndpointSettings")
@JsonInclude(Include.NON_DEFAULT)
@Ignored(
        fields = {
            "NetworkID",
            "EndpointID",
            "DNSNames",
            "Gateway",
            "IPPrefixLen",
            "IPv6Gateway",
            "GlobalIPv6Address",
            "GlobalIPv6PrefixLen"
        },
        because = "clients copy it from the output of inspect")
public record EndpointConfig(
        @JsonProperty("IPAMConfig") Optional<Addresses> ipamConfig,
        List<String> links,
        List<String> aliases,
        String macAddress,
        @JsonProperty("IPAddress") String ipAddress,
        Map<String, String> driverOpts,
        long gwPriority) {
    /// The endpoint configuration with no option set.
    public static final EndpointConfig DEFAULT =
            new EndpointConfig(Optional.empty(), List.of(), List.of(), "", "", Map.of(), 0);

    /// The static IP addresses that the user requests for a container on a network.
    @GoName("network.EndpointIPAMConfig")
    @JsonInclude(Include.NON_DEFAULT)
    public record Addresses(
            @JsonProperty("IPv4Address") String ipv4Address,
            @JsonProperty("IPv6Address") String ipv6Address,
            @JsonProperty("LinkLocalIPs") List<String> linkLocalIps) {}

    /// Returns whether all endpoint settings are at the defaults. An empty `IPAMConfig` counts as a default,
    /// because the docker client sends the empty object when the user sets nothing.
    public boolean hasNoSettings() {
        boolean hasNoAddresses = ipamConfig.stream().allMatch(new Addresses("", "", List.of())::equals);
        return hasNoAddresses && withoutAddresses().equals(DEFAULT);
    }

    /// Returns a copy without `IPAMConfig`, which holds the requested static IP addresses.
    public EndpointConfig withoutAddresses() {
        return new EndpointConfig(Optional.empty(), links, aliases, macAddress, ipAddress, driverOpts, gwPriority);
    }

    /// Returns a copy of these endpoint settings with a different MAC address.
    public EndpointConfig withMacAddress(String mac) {
        return new EndpointConfig(ipamConfig, links, aliases, mac, ipAddress, driverOpts, gwPriority);
    }
}
