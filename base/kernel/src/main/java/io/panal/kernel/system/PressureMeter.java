package io.panal.kernel.system;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Reads how long processes have waited for CPU, memory and disk I/O (pressure stall information, PSI). Not
/// thread-safe.
///
/// A cgroup is named by the absolute path below the cgroup root; the empty path means this host, which may itself
/// be a container. Sources: the kernel's `accounting/psi.rst`, `scheduler/sched-stats.rst` and
/// `scheduler/sched-bwc.rst`.
public final class PressureMeter {
    /// Limits the threads of one cgroup whose scheduler statistics are read.
    private static final int THREADS_MAX = 256;

    private final String cgroupRoot;
    private final String procRoot;
    private final boolean isCgroupV2;
    /// Indicates that the root cgroup has PSI files; otherwise the host's values are read from `/proc/pressure`.
    private final boolean hasRootCgroupPressure;
    /// Parses the numbers in cgroup and `/proc` files.
    private final CgroupMeter fileReader;

    /// The resources for which the kernel reports pressure stall information.
    public enum Resource {
        CPU,
        MEMORY,
        IO;

        /// Returns the kernel's name of the resource: `cpu`, `memory` or `io`.
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A snapshot of the load on all CPUs of the kernel.
    ///
    /// @param idleNanos the total idle and I/O wait time since boot
    /// @param runnable the number of threads that are running or waiting to run at this moment
    public record CpuState(long idleNanos, long runnable) {}

    public PressureMeter() {
        this("/sys/fs/cgroup", "/proc");
    }

    PressureMeter(String cgroupRoot, String procRoot) {
        this.cgroupRoot = cgroupRoot;
        this.procRoot = procRoot;
        isCgroupV2 = new File(cgroupRoot, "cgroup.controllers").exists();
        fileReader = new CgroupMeter(cgroupRoot, procRoot);
        hasRootCgroupPressure = new File(pressureFile("", Resource.CPU)).exists();
    }

    /// Returns, for each resource, the total nanoseconds in which at least one process of this host was stalled;
    /// empty if the kernel lacks PSI.
    public Map<Resource, Long> ofHost() {
        Map<Resource, Long> waited = new EnumMap<>(Resource.class);
        for (Resource resource : Resource.values()) {
            waitedNanos("", resource).ifPresent(nanos -> waited.put(resource, nanos));
        }
        return waited;
    }

    /// Returns the total time in which at least one process of a cgroup was stalled on a resource, including
    /// stalls at the cgroup's own limit.
    ///
    /// @return empty if the kernel does not count the time
    public OptionalLong waitedNanos(String cgroup, Resource resource) {
        try {
            String file = cgroup.isEmpty() && !hasRootCgroupPressure
                    ? procRoot + "/pressure/" + resource.word()
                    : pressureFile(cgroup, resource);
            return OptionalLong.of(1000 * fileReader.lastOfFirstLine(file));
        } catch (IOException uncounted) {
            return OptionalLong.empty();
        }
    }

    /// Returns the total time that a cgroup's current threads have waited in the CPUs' run queues; empty if the
    /// cgroup is gone.
    ///
    /// Serves as the fallback for [#waitedNanos] on kernels without PSI for cgroups. Reads one file for each
    /// thread, for at most 256 threads.
    public OptionalLong queuedNanos(String cgroup) {
        try (Stream<String> threads = Files.lines(Path.of(
                isCgroupV2 ? cgroupRoot + cgroup + "/cgroup.threads" : cgroupRoot + "/cpu" + cgroup + "/tasks"))) {
            return OptionalLong.of(threads.limit(THREADS_MAX)
                    .mapToLong(this::queuedNanosOfThread)
                    .sum());
        } catch (IOException | UncheckedIOException justEnded) {
            return OptionalLong.empty();
        }
    }

    /// Returns the total time that a thread has waited for a CPU; zero if the thread has exited.
    private long queuedNanosOfThread(String id) {
        try {
            long _ = fileReader.readNumber(procRoot + "/" + id + "/schedstat", "");
            return fileReader.numberAfter("", 1);
        } catch (IOException justEnded) {
            return 0;
        }
    }

    /// Returns the total length of the scheduler periods in which a cgroup exhausted the CPU quota; zero without a
    /// quota.
    public long throttledNanos(String cgroup) {
        String directory = cgroupRoot + (isCgroupV2 ? "" : "/cpu") + cgroup;
        try {
            long periods = fileReader.readNumber(directory + "/cpu.stat", "nr_throttled ");
            return periods == 0
                    ? 0
                    : 1000
                            * periods
                            * fileReader.lastOfFirstLine(directory + (isCgroupV2 ? "/cpu.max" : "/cpu.cfs_period_us"));
        } catch (IOException uncounted) {
            return 0;
        }
    }

    /// Reads the CPUs' total idle time and the number of runnable threads from `/proc`.
    public CpuState readCpuState() throws IOException {
        long _ = fileReader.readNumber(procRoot + "/stat", "cpu ");
        // proc_stat(5): the columns idle and iowait.
        long ticks = fileReader.numberAfter("cpu ", 3) + fileReader.numberAfter("cpu ", 4);
        String load = Files.readString(Path.of(procRoot, "loadavg"));
        int slash = load.indexOf('/');
        return new CpuState(
                ticks * CgroupMeter.NANOS_PER_TICK,
                Long.parseLong(load.substring(load.lastIndexOf(' ', slash) + 1, slash)));
    }

    /// Returns the path of a cgroup's PSI file, such as `cpu.pressure`.
    private String pressureFile(String cgroup, Resource resource) {
        return cgroupRoot + (isCgroupV2 ? "" : "/unified") + cgroup + "/" + resource.word() + ".pressure";
    }
}
