package io.panal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests on which connections parallel requests run.
class ParallelRequestsTest {
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void slowCallsUseTheOpenConnectionAndOthersTogether() throws IOException {
        DaemonAddress address = DaemonAddress.parse("unix:///nowhere", Optional.empty());
        var allRunning = new Phaser(3);
        ParallelRequests.EngineCall<EngineClient> call = engine -> {
            allRunning.arriveAndAwaitAdvance();
            return engine;
        };
        try (var primary = new EngineClient(() -> new HttpConnection(address), EngineClient.NEWEST);
                var requests = new ParallelRequests(primary, 3)) {
            assertThat(requests.runAll(List.of(call, call, call)))
                    .contains(primary)
                    .doesNotHaveDuplicates();
        }
    }
}
