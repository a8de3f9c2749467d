package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.PressureMeter.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies how [PressureMeter] reads CPU pressure and throttling. Uses fake cgroup v2 files, because not every
/// test host has cgroup v2.
class PressureMeterTest {
    @Test
    void readsCpuPressureAndThrottling(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "cpu\n");
        Files.writeString(
                root.resolve("cpu.pressure"),
                "some avg10=1.50 avg60=0.20 avg300=0.00 total=70\nfull avg10=0.00 total=9\n");
        Files.writeString(root.resolve("cpu.stat"), "usage_usec 5\nnr_periods 9\nnr_throttled 3\n");
        Files.writeString(root.resolve("cpu.max"), "5000 100000\n");
        var meter = new PressureMeter(root.toString(), root.toString());

        assertThat(meter.ofHost()).isEqualTo(Map.of(Resource.CPU, 70_000L));
        assertThat(meter.throttledNanos("")).isEqualTo(300_000_000);
        assertThat(meter.waitedNanos("/gone", Resource.CPU)).isEmpty();
    }
}
