package io.panal.kernel.system;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Reads the CPU time and memory usage of cgroups, in cgroup v1 and v2. Not thread-safe.
///
/// Reads all files into one reused buffer, so that measuring hundreds of cgroups creates little garbage.
public final class CgroupMeter {
    /// The length of the clock tick (`USER_HZ`) in which `/proc` reports CPU time.
    static final long NANOS_PER_TICK = 10_000_000;

    /// The mount point of the cgroup file system, normally `/sys/fs/cgroup`.
    private final String cgroupRoot;
    /// The mount point of procfs, normally `/proc`.
    private final String procRoot;
    /// Indicates that the host uses the unified cgroup hierarchy.
    private final boolean isCgroupV2;
    /// The content of the cgroup or `/proc` file read last; reused to avoid garbage.
    private final byte[] buffer = new byte[8192];
    /// The number of valid bytes in `buffer`, from the file read last.
    private int bufferedBytes;

    /// One measurement of a cgroup's resource usage.
    ///
    /// @param cpuNanos the CPU time on all cores since the cgroup was created
    /// @param memoryBytes the memory without the inactive page cache, as `docker stats` counts
    public record Reading(long cpuNanos, long memoryBytes) {}

    public CgroupMeter() {
        this("/sys/fs/cgroup", "/proc");
    }

    CgroupMeter(String cgroupRoot, String procRoot) {
        this.cgroupRoot = cgroupRoot;
        this.procRoot = procRoot;
        this.isCgroupV2 = new File(cgroupRoot, "cgroup.controllers").exists();
    }

    /// Measures the CPU time and memory of a cgroup, including all descendant cgroups.
    ///
    /// @param cgroup the absolute path below the cgroup root
    /// @throws IOException if the cgroup does not exist
    public Reading measure(String cgroup) throws IOException {
        if (isCgroupV2) {
            return new Reading(
                    cpuNanos(cgroup),
                    Math.max(
                            0,
                            readNumber(cgroupRoot + cgroup + "/memory.current", "")
                                    - readNumber(cgroupRoot + cgroup + "/memory.stat", "inactive_file ")));
        }
        return new Reading(
                cpuNanos(cgroup),
                Math.max(
                        0,
                        readNumber(cgroupRoot + "/memory" + cgroup + "/memory.usage_in_bytes", "")
                                - readNumber(
                                        cgroupRoot + "/memory" + cgroup + "/memory.stat", "total_inactive_file ")));
    }

    /// Returns the total CPU time of a cgroup, including all descendant cgroups.
    public long cpuNanos(String cgroup) throws IOException {
        return isCgroupV2
                ? 1000 * readNumber(cgroupRoot + cgroup + "/cpu.stat", "usage_usec ")
                : readNumber(cgroupRoot + "/cpuacct" + cgroup + "/cpuacct.usage", "");
    }

    /// Measures the CPU time and memory of this host. If the host is itself a container, measures the root cgroup,
    /// because `/proc` then describes the outer host.
    public Reading measureHost() throws IOException {
        // Only the kernel's real root cgroup lacks `memory.current` (v2), and only that root has `release_agent`
        // (v1).
        boolean isContainer = isCgroupV2
                ? new File(cgroupRoot, "memory.current").exists()
                : new File(cgroupRoot, "memory/memory.stat").exists()
                        && !new File(cgroupRoot, "memory/release_agent").exists();
        if (isContainer) {
            return measure("");
        }
        long kibibytes =
                readNumber(procRoot + "/meminfo", "MemTotal:") - readNumber(procRoot + "/meminfo", "MemAvailable:");
        readIntoBuffer(procRoot + "/stat");
        long ticks = 0;
        // proc_stat(5): user, nice, system, idle, iowait, irq, softirq.
        for (int column : new int[] {0, 1, 2, 5, 6}) {
            ticks += numberAfter("cpu ", column);
        }
        return new Reading(ticks * NANOS_PER_TICK, kibibytes << 10);
    }

    /// Reads a file into the buffer, and returns the first number on the line that begins with `name`; zero if
    /// there is no such line.
    long readNumber(String file, String name) throws IOException {
        readIntoBuffer(file);
        return numberAfter(name, 0);
    }

    /// Reads a file, and returns the number at the end of the first line.
    long lastOfFirstLine(String file) throws IOException {
        readIntoBuffer(file);
        long number = 0;
        for (int at = 0; at < bufferedBytes && buffer[at] != '\n'; at++) {
            number = buffer[at] >= '0' && buffer[at] <= '9' ? number * 10 + buffer[at] - '0' : 0;
        }
        return number;
    }

    /// Loads a file into the reused buffer for parsing, and ignores content beyond the buffer's size.
    private void readIntoBuffer(String file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            bufferedBytes = in.readNBytes(buffer, 0, buffer.length);
        }
    }

    /// Returns a number from the most recently read file, on the line that begins with `name`; zero if there is no
    /// such line.
    ///
    /// @param column the zero-based index of the number after the name
    long numberAfter(String name, int column) {
        int at = 0;
        while (at < bufferedBytes && !beginsLine(name, at)) {
            at++;
        }
        at += name.length();
        long number = 0;
        for (int passed = 0; passed <= column; passed++) {
            while (at < bufferedBytes && buffer[at] == ' ') {
                at++;
            }
            for (number = 0; at < bufferedBytes && buffer[at] >= '0' && buffer[at] <= '9'; at++) {
                number = number * 10 + buffer[at] - '0';
            }
        }
        return number;
    }

    /// Returns whether a line of the buffered file starts at the offset `at` with `name`.
    private boolean beginsLine(String name, int at) {
        boolean isEqual = (at == 0 || buffer[at - 1] == '\n') && at + name.length() <= bufferedBytes;
        for (int i = 0; isEqual && i < name.length(); i++) {
            isEqual = buffer[at + i] == name.charAt(i);
        }
        return isEqual;
    }
}
