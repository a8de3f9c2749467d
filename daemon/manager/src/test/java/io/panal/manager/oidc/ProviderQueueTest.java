package io.panal.manager.oidc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.HttpRefusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks that clients share the requests to the provider.
class ProviderQueueTest {
    @Test
    void oneAddressLeavesRoomForOthers() throws Exception {
        var queue = new ProviderQueue(Duration.ZERO);
        try (var _ = queue.acquire("192.0.2.1");
                var _ = queue.acquire("192.0.2.1")) {
            assertThatThrownBy(() -> queue.acquire("192.0.2.1")).isInstanceOf(HttpRefusal.class);
            queue.acquire("192.0.2.2").close();
        }
        queue.acquire("192.0.2.1").close();
    }
}
