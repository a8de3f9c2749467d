package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.CgroupMeter.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies how [CgroupMeter] reads CPU time and memory usage, from fake cgroup and `/proc` files.
class CgroupMeterTest {
    @TempDir
    Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private CgroupMeter meter() {
        return new CgroupMeter(root.toString(), root + "/proc");
    }

    @Test
    void cgroupV1IncludesChildCgroupsAndExcludesThePageCache() throws IOException {
        write("cpuacct/a/cpuacct.usage", "12345678901\n");
        write("memory/a/memory.usage_in_bytes", "9000\n");
        write("memory/a/memory.stat", "inactive_file 1\ntotal_inactive_file 2000\n");

        assertThat(meter().measure("/a")).isEqualTo(new Reading(12_345_678_901L, 7000));
    }

    @Test
    void aHostIsReadFromProcUnlessItIsAContainer() throws IOException {
        write("cgroup.controllers", "cpu memory\n");
        write("proc/stat", "cpu  1 2 4 1000 2000 8 16 4000 0 0\ncpu0 9 9 9 9 9 9 9 9 0 0\n");
        write("proc/meminfo", "MemTotal:       1000 kB\nMemFree:  1 kB\nMemAvailable:    400 kB\n");
        assertThat(meter().measureHost()).isEqualTo(new Reading(310_000_000, 600 << 10));

        write("cpu.stat", "usage_usec 7\nuser_usec 3\n");
        write("memory.current", "500\n");
        write("memory.stat", "anon 9\nactive_file 50\ninactive_file 100\n");
        assertThat(meter().measureHost()).isEqualTo(new Reading(7000, 400));
    }
}
