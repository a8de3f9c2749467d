package io.panal.containers.reserve;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.CgroupShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how [HostReserve] computes the memory and PID limits of all containers, on fake cgroup v2 files.
/// `ProblemsIT` tests with the real kernel.
class HostReserveTest {
    private static final long MIB = 1 << 20;

    @TempDir
    private Path root;

    @BeforeEach
    void makeHostOfOneGibibyte() throws IOException {
        write("cgroup.controllers", "memory pids");
        write("meminfo", "MemTotal: 1048576 kB\nMemAvailable: 200000 kB");
        write("vmstat", "oom_kill 0");
        write("loadavg", "0.1 0.1 0.1 1/300 4711");
        write("sys/kernel/pid_max", "32768");
        write("sys/kernel/threads-max", "8000");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private HostReserve reserve(String group, Optional<Long> bytes) {
        return new HostReserve(new CgroupShares(root.toString(), root.toString()), "/" + group, bytes, List::of);
    }

    @ParameterizedTest(name = "{0} with limit {1} uses {2} MiB, {3} reserved: {4}")
    @CsvSource(delimiter = '|', textBlock = """
            panal | max       | 100 |     | 771751936 | false
            panal | max       | 100 | 512 | 536870912 | false
            panal | 771751936 | 100 | 0   | max       | false
            panal | 771751936 | 700 |     | 771751936 | true
            panal | max       | 800 |     | max       | true
            own   | 209715200 | 100 |     | 209715200 | false
            """)
    void reservesMemoryWithoutCausingAnOomKill(
            String group, String before, long used, Long reserved, String after, boolean isOut) throws IOException {
        write(group + "/memory.max", before);
        write(group + "/memory.stat", "anon %d\nfile 999999999\nshmem 0".formatted(used * MIB));

        assertThat(reserve(group, Optional.ofNullable(reserved).map(mebibytes -> mebibytes * MIB))
                        .reconcileMemoryLimit())
                .hasSize(isOut ? 1 : 0);
        assertThat(root.resolve(group + "/memory.max")).hasContent(after);
    }

    @Test
    void reservesPidsInAdditionToThoseThatTheHostUses() throws IOException {
        write("panal/pids.max", "max");
        write("panal/pids.current", "100");

        assertThat(reserve("panal", Optional.empty()).reconcilePidLimit()).isEmpty();
        assertThat(root.resolve("panal/pids.max")).hasContent("6800");
    }
}
