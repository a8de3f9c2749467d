package io.panal.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks whose request ends when too many anonymous requests are open.
class AnonymousRequestsTest {
    private final AnonymousRequests requests = new AnonymousRequests(32);
    private final List<String> evicted = new ArrayList<>();

    private void open(String pattern, int count) {
        for (int number = 0; number < count; number++) {
            String address = pattern.formatted(number);
            var _ = requests.admit(address, () -> evicted.add(address));
        }
    }

    @Test
    void aBrowserDisplacesSlowClientsOfManyAddresses() {
        open("192.0.2.%d", 32);
        open("198.51.100.1", 3);

        assertThat(evicted).containsExactly("192.0.2.0", "192.0.2.1", "192.0.2.2");
    }

    @Test
    void aFloodFromOneIpv6NetworkDisplacesOnlyItself() {
        open("198.51.100.1", 8);
        open("2001:db8::%d", 100);

        assertThat(evicted).hasSize(76).doesNotContain("198.51.100.1");
    }
}
