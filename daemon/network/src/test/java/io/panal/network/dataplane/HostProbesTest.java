package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the warning about a nearly full conntrack table. Uses fake files, because the limit applies to the
/// whole kernel and no test may lower the limit.
class HostProbesTest {
    @Test
    void aNearlyFullConntrackTableIsReported(@TempDir Path settings) throws IOException {
        assertThat(HostProbes.checkConntrackUsage(settings)).isEmpty();
        Files.writeString(settings.resolve("nf_conntrack_max"), "1000\n");
        Files.writeString(settings.resolve("nf_conntrack_count"), "800\n");
        assertThat(HostProbes.checkConntrackUsage(settings)).isEmpty();

        Files.writeString(settings.resolve("nf_conntrack_count"), "950\n");

        assertThat(HostProbes.checkConntrackUsage(settings).orElseThrow().cure())
                .contains("nf_conntrack_max=2000");
    }
}
