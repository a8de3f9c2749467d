package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies which ingress network a [NetworkState] selects while the ingress network is being replaced.
class NetworkStateTest {
    /// Verifies that the ingress network with an address for this node is preferred. During a replacement, a
    /// node's state may list both networks, in any order.
    @Test
    void usesTheIngressNetworkInWhichThisNodeHasAnAddress() {
        OverlayNetwork next = Hosts.state(1, 2, List.of(), List.of()).overlays().getFirst();
        OverlayNetwork previous = new OverlayNetwork(
                "formernetwork",
                "ingress",
                4099,
                next.subnets(),
                0,
                true,
                false,
                Optional.empty(),
                false,
                List.of(),
                List.of(),
                List.of());
        List<OverlayNetwork> both = new ArrayList<>(List.of(previous, next));
        assertThat(new NetworkState(Hosts.address(1), 4789, both).ingress()).contains(next);
        assertThat(new NetworkState(Hosts.address(1), 4789, both.reversed()).ingress())
                .contains(next);
        assertThat(new NetworkState(Hosts.address(1), 4789, List.of(previous)).ingress())
                .contains(previous);
    }
}
