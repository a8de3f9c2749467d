package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import org.junit.jupiter.api.Test;

/// Verifies that a named reservation is exclusive within a network namespace.
@RequiresRoot
class ClaimTest {
    @Test
    void onlyOneProcessReservesANetworkNamespace() throws Exception {
        String purpose = "panal-test-" + ProcessHandle.current().pid();
        try (OpenDescriptor _ = NetworkNamespace.reserve(purpose).orElseThrow()) {
            assertThat(NetworkNamespace.reserve(purpose)).isEmpty();
            boolean isFreeElsewhere = NetworkNamespace.inTemporary(() -> {
                try (OpenDescriptor other = NetworkNamespace.reserve(purpose).orElseThrow()) {
                    return other.number() >= 0;
                }
            });
            assertThat(isFreeElsewhere).isTrue();
        }
        NetworkNamespace.reserve(purpose).orElseThrow().close();
    }
}
