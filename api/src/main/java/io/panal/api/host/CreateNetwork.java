package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The body of `POST /networks/create`, for a network that is local to this host.
///
/// @param scope the scope: `local` or empty
/// @param configOnly whether the network only stores settings, which other networks use through `configFrom`
@GoName("network.CreateRequest")
@Ignored(fields = "CheckDuplicate", because = "network names are always unique since API 1.44")
public record CreateNetwork(
        String name,
        String driver,
        String scope,
        @JsonUnwrapped Kind kind,
        @JsonProperty("IPAM") Optional<Ipam> ipam,
        Map<String, String> options,
        Map<String, String> labels,
        boolean configOnly,
        Optional<Like> configFrom) {
    /// A reference to the config-only network from which a new network takes its settings (`--config-from`).
    ///
    /// @param network the name of the config-only network
    @GoName("network.ConfigReference")
    public record Like(String network) {}

    /// The flags of a new network: isolation, attachability, ingress and IP versions.
    ///
    /// @param enableIpv4 whether the network has IPv4; true by default
    public record Kind(
            boolean internal,
            boolean attachable,
            boolean ingress,
            @JsonProperty("EnableIPv4") Optional<Boolean> enableIpv4,
            @JsonProperty("EnableIPv6") Optional<Boolean> enableIpv6) {}

    /// The IP address management settings of a new network.
    ///
    /// @param options the driver options, which are stored and returned but have no effect
    @GoName("network.IPAM")
    public record Ipam(String driver, Optional<Map<String, String>> options, List<Subnet> config) {}

    /// An address pool in a network's IPAM configuration.
    ///
    /// @param auxiliaryAddresses the reserved addresses, by name
    @GoName("network.IPAMConfig")
    public record Subnet(
            String subnet,
            @JsonProperty("IPRange") String ipRange,
            String gateway,
            @JsonProperty("AuxiliaryAddresses") Map<String, String> auxiliaryAddresses) {
        /// Returns whether all fields are empty. Clients that recreate a network send such an entry.
        public boolean isEmpty() {
            return (subnet + ipRange + gateway).isEmpty() && auxiliaryAddresses.isEmpty();
        }
    }
}
