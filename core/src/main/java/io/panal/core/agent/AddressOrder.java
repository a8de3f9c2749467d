package io.panal.core.agent;

import java.util.List;
import java.util.Optional;

/// Makes a node a candidate for a moving address.
///
/// @param source the node's address from which it speaks VRRP
/// @param group the same of all nodes that may speak it, in the order in which they take over
public record AddressOrder(String address, int routerId, String source, List<String> group, Optional<Hook> hook) {
    public AddressOrder {
        group = List.copyOf(group);
    }

    /// The request that this node sends when it has taken the address.
    ///
    /// @param headers whole lines
    public record Hook(String method, String url, List<String> headers, String body) {
        public Hook {
            headers = List.copyOf(headers);
        }

        /// The rest is secret.
        @Override
        public String toString() {
            return method;
        }
    }
}
