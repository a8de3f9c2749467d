package io.panal.network.encryption;

import java.net.Inet4Address;
import java.util.Map;

/// The keys and remote endpoints that a node needs to take part in an encrypted overlay.
///
/// @param vni the VXLAN ID, 1 to 16,777,215
/// @param hostOfMac the advertised node address for each remote endpoint, keyed by the endpoint's MAC in the lower
///     48 bits
public record EncryptedNetwork(String id, int vni, OverlayKeys keys, Map<Long, Inet4Address> hostOfMac) {
    public EncryptedNetwork {
        hostOfMac = Map.copyOf(hostOfMac);
    }
}
