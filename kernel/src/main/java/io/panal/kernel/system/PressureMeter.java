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

/// Reads how long processes have waited for a processor, for memory and for disks. For one thread.
///
/// A group is an absolute path below the root; the empty one is this host, which may be a container itself.
/// Sources: the kernel's `accounting/psi.rst`, `scheduler/sched-stats.rst` and `scheduler/sched-bwc.rst`.
public final class PressureMeter {
    private static final int THREADS_MAX = 256;

    private final String cgroupRoot;
    private final String procRoot;
    private final boolean isCgroupV2;
    private final boolean hasRootCgroupPressure;
    private final CgroupMeter fileReader;

    public enum Resource {
        CPU,
        MEMORY,
        IO;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The state of all processors of the kernel.
    ///
    /// @param runnable the threads that run or wait to run at this moment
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

    /// The nanoseconds in which some process of this host has waited; empty if the kernel does not count them.
    public Map<Resource, Long> ofHost() {
        Map<Resource, Long> waited = new EnumMap<>(Resource.class);
        for (Resource resource : Resource.values()) {
            waitedNanos("", resource).ifPresent(nanos -> waited.put(resource, nanos));
        }
        return waited;
    }

    /// The time in which some process of a group has waited, also at its own limit.
    ///
    /// @return empty if the kernel does not count it
    public OptionalLong waitedNanos(String cgroup, Resource resource) {
        try {
            String file =
                    cgroup.isEmpty() && !hasRootCgroupPressure ? procRoot + "/pressure/" + resource.word() : pressureFile(cgroup, resource);
            return OptionalLong.of(1000 * fileReader.lastOfFirstLine(file));
        } catch (IOException uncounted) {
            return OptionalLong.empty();
        }
    }

    /// Stands in for [#waitedNanos] where the kernel has no such figures for groups: the time that the present
    /// threads of one group have spent in the processors' queues, added up. It reads a file for each thread.
    public OptionalLong queuedNanos(String cgroup) {
        try (Stream<String> threads = Files.lines(
                Path.of(isCgroupV2 ? cgroupRoot + cgroup + "/cgroup.threads" : cgroupRoot + "/cpu" + cgroup + "/tasks"))) {
            return OptionalLong.of(threads.limit(THREADS_MAX)
                    .mapToLong(this::queuedNanosOfThread)
                    .sum());
        } catch (IOException | UncheckedIOException justEnded) {
            return OptionalLong.empty();
        }
    }

    private long queuedNanosOfThread(String id) {
        try {
            long _ = fileReader.readNumber(procRoot + "/" + id + "/schedstat", "");
            return fileReader.numberAfter("", 1);
        } catch (IOException justEnded) {
            return 0;
        }
    }

    /// The length of all periods in which a group has used up its limit of processor time; zero without a limit.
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

    private String pressureFile(String cgroup, Resource resource) {
        return cgroupRoot + (isCgroupV2 ? "" : "/unified") + cgroup + "/" + resource.word() + ".pressure";
    }
}
