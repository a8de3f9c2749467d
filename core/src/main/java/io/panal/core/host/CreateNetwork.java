package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `POST /networks/create`, for a network of this host.
///
/// @param scope local or empty
/// @param configOnly whether it only stores settings for other networks, which refer to it in `configFrom`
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
    /// @param network its name
    @GoName("network.ConfigReference")
    public record Like(String network) {}

    /// @param enableIpv4 true if empty
    public record Kind(
            boolean internal,
            boolean attachable,
            boolean ingress,
            @JsonProperty("EnableIPv4") Optional<Boolean> enableIpv4,
            @JsonProperty("EnableIPv6") Optional<Boolean> enableIpv6) {}

    /// The source of its addresses.
    ///
    /// @param options are stored and returned, but have no effect
    @GoName("network.IPAM")
    public record Ipam(String driver, Optional<Map<String, String>> options, List<Subnet> config) {}

    /// @param auxiliaryAddresses reserved addresses by name
    @GoName("network.IPAMConfig")
    public record Subnet(
            String subnet,
            @JsonProperty("IPRange") String ipRange,
            String gateway,
            @JsonProperty("AuxiliaryAddresses") Map<String, String> auxiliaryAddresses) {
        /// Whether it says nothing. Clients that create a network again send such an object.
        public boolean isEmpty() {
            return (subnet + ipRange + gateway).isEmpty() && auxiliaryAddresses.isEmpty();
        }
    }
}
