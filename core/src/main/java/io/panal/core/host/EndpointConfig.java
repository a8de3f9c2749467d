package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A container's settings for one network (Engine API, EndpointSettings).
///
/// @param ipAddress the address from an earlier `inspect`; shows whether the MAC address was chosen or derived
///     from this address
/// @param driverOpts its interface's name, and kernel settings for it
/// @param gwPriority of all networks with a gateway, the one with the highest priority gets the default route;
/// equal ones are ordered by name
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
    /// No settings.
    public static final EndpointConfig DEFAULT =
            new EndpointConfig(Optional.empty(), List.of(), List.of(), "", "", Map.of(), 0);

    /// The chosen addresses.
    @GoName("network.EndpointIPAMConfig")
    @JsonInclude(Include.NON_DEFAULT)
    public record Addresses(
            @JsonProperty("IPv4Address") String ipv4Address,
            @JsonProperty("IPv6Address") String ipv6Address,
            @JsonProperty("LinkLocalIPs") List<String> linkLocalIps) {}

    /// Whether nothing is chosen. The docker client sends an empty `IPAMConfig` then.
    public boolean hasNoSettings() {
        boolean hasNoAddresses = ipamConfig.stream().allMatch(new Addresses("", "", List.of())::equals);
        return hasNoAddresses && withoutAddresses().equals(DEFAULT);
    }

    /// Returns the same settings without chosen IP addresses.
    public EndpointConfig withoutAddresses() {
        return new EndpointConfig(Optional.empty(), links, aliases, macAddress, ipAddress, driverOpts, gwPriority);
    }

    /// The same settings with this MAC address.
    public EndpointConfig withMacAddress(String mac) {
        return new EndpointConfig(ipamConfig, links, aliases, mac, ipAddress, driverOpts, gwPriority);
    }
}
