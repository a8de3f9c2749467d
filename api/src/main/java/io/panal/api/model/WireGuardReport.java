package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A node's report on its end of the WireGuard tunnels.
///
/// @param publicKey the node's public key in Base64; empty if the node has sent anything else
/// @param stage the stage that the node has applied to all of its overlays
/// @param unreached the addresses of some peers without a handshake; only in [WireGuardStage#RECEIVING]
/// @param addressSince the time since which the node has had its address; set by the leader
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record WireGuardReport(
        String publicKey, WireGuardStage stage, List<String> unreached, Optional<Instant> addressSince) {
    private static final int UNREACHED_MAX = 3;
    private static final int ADDRESS_CHARACTERS_MAX = 45;
    /// Matches 32 bytes in canonical Base64. Other nodes write the key into a configuration.
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");

    public WireGuardReport {
        publicKey = KEY.matcher(publicKey).matches() ? publicKey : "";
        unreached = unreached.stream()
                .limit(UNREACHED_MAX)
                .map(address -> Printable.line(address, ADDRESS_CHARACTERS_MAX))
                .toList();
    }

    /// Creates a report as a node sends it.
    public WireGuardReport(String publicKey, WireGuardStage stage, List<String> unreached) {
        this(publicKey, stage, unreached, Optional.empty());
    }

    /// Returns a copy with the leader's record of when the node got its address.
    public WireGuardReport withAddressSince(Instant since) {
        return new WireGuardReport(publicKey, stage, unreached, Optional.of(since));
    }

    /// Returns a copy without a key, which no node gets as a peer.
    public WireGuardReport withoutKey() {
        return new WireGuardReport("", stage, unreached, addressSince);
    }
}
