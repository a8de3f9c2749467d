package io.panal.core.agent;

import java.util.List;
import java.util.Optional;

/// The leader's order that makes a node a VRRP candidate for a moving (floating) IP address.
///
/// @param source this node's source address for VRRP
/// @param group the VRRP source addresses of all candidate nodes, in failover order
public record AddressOrder(String address, int routerId, String source, List<String> group, Optional<Hook> hook) {
    public AddressOrder {
        group = List.copyOf(group);
    }

    /// The HTTP request that this node sends after taking over the address.
    ///
    /// @param headers the complete header lines
    public record Hook(String method, String url, List<String> headers, String body) {
        public Hook {
            headers = List.copyOf(headers);
        }

        /// Returns only the HTTP method, because the URL, headers and body are secret.
        @Override
        public String toString() {
            return method;
        }
    }
}
