package io.panal.kernel.system;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and limits the memory and the process count of cgroups, in cgroup v1 and v2. Not thread-safe.
///
/// A cgroup is named by the absolute path below the cgroup root; the empty path means this host, which may itself
/// be a container. Sources: the kernel's `cgroup-v2.rst`, `cgroup-v1/memory.rst` and `cgroup-v1/pids.rst`.
public final class CgroupShares {
    /// The value that stands for a missing limit. Cgroup v1 reports a missing limit as a number near
    /// `Long.MAX_VALUE`.
    public static final long UNLIMITED = 1L << 62;

    /// The mount point of the cgroup file system, normally `/sys/fs/cgroup`.
    private final String cgroupRoot;
    /// The mount point of procfs, normally `/proc`.
    private final String procRoot;
    /// Indicates that the host uses the unified cgroup hierarchy.
    private final boolean isCgroupV2;
    /// Parses numbers from cgroup and `/proc` files, with a reused buffer.
    private final CgroupMeter fileReader;

    /// The usage and the limit of one resource: either bytes of memory, or processes including threads.
    public record Use(long used, long limit) {
        /// Returns the amount that is still available below the limit.
        public long remaining() {
            return limit - used;
        }
    }

    public CgroupShares() {
        this("/sys/fs/cgroup", "/proc");
    }

    /// Creates an instance for specific mount points in place of `/sys/fs/cgroup` and `/proc`, and detects the
    /// cgroup version.
    public CgroupShares(String cgroupRoot, String procRoot) {
        this.cgroupRoot = cgroupRoot;
        this.procRoot = procRoot;
        isCgroupV2 = new File(cgroupRoot, "cgroup.controllers").exists();
        fileReader = new CgroupMeter(cgroupRoot, procRoot);
    }

    /// Creates a cgroup, if missing, and enables the controller `memory` or `pids` for the cgroup.
    ///
    /// @return false if the kernel lacks that controller
    public boolean prepare(String cgroup, String controller) throws IOException {
        String limit = controller.equals("pids") ? "pids.max" : memoryLimitFileName();
        if (new File(controlFilePath(cgroup, limit)).exists()) {
            return true;
        }
        Path at = Path.of(isCgroupV2 ? cgroupRoot : cgroupRoot + "/" + controller);
        if (isCgroupV2
                ? !Files.readString(at.resolve("cgroup.controllers")).contains(controller)
                : !Files.isDirectory(at)) {
            return false;
        }
        for (Path name : Path.of(cgroup)) {
            if (isCgroupV2) {
                Files.writeString(at.resolve("cgroup.subtree_control"), "+" + controller);
            }
            at = Files.createDirectories(at.resolve(name));
        }
        return true;
    }

    /// Returns a cgroup's memory usage and limit in bytes. Counts only anonymous and shared memory, because the
    /// kernel can reclaim the page cache.
    public Use memory(String cgroup) throws IOException {
        long anonymous =
                fileReader.readNumber(controlFilePath(cgroup, "memory.stat"), isCgroupV2 ? "anon " : "total_rss ");
        return new Use(
                anonymous + fileReader.numberAfter(isCgroupV2 ? "shmem " : "total_shmem ", 0),
                readLimit(controlFilePath(cgroup, memoryLimitFileName())));
    }

    /// Returns a cgroup's number of processes and threads, with the limit `pids.max`.
    public Use processes(String cgroup) throws IOException {
        return new Use(
                fileReader.readNumber(controlFilePath(cgroup, "pids.current"), ""),
                readLimit(controlFilePath(cgroup, "pids.max")));
    }

    /// Returns the host's used and total memory in bytes, or the root cgroup's figures if that cgroup has a lower
    /// limit, as in a container.
    public Use memoryOfHost() throws IOException {
        long total = fileReader.readNumber(procRoot + "/meminfo", "MemTotal:") << 10;
        var whole = new Use(total - (fileReader.numberAfter("MemAvailable:", 0) << 10), total);
        return readLimit(controlFilePath("", memoryLimitFileName())) < total ? memory("") : whole;
    }

    /// Returns the host's number of processes and threads with the tightest limit: `pid_max`, `threads-max`, or
    /// the root cgroup's `pids.max`.
    public Use processesOfHost() throws IOException {
        String load = Files.readString(Path.of(procRoot, "loadavg"));
        var whole = new Use(
                Long.parseLong(load.substring(load.indexOf('/') + 1, load.lastIndexOf(' '))),
                Math.min(readLimit(procRoot + "/sys/kernel/pid_max"), readLimit(procRoot + "/sys/kernel/threads-max")));
        Use ofGroup = new File(controlFilePath("", "pids.max")).exists() ? processes("") : whole;
        return ofGroup.remaining() < whole.remaining() ? ofGroup : whole;
    }

    /// Returns how many of a cgroup's processes the OOM killer has killed, whether the cgroup's own memory or the
    /// surrounding memory ran out.
    public long oomKills(String cgroup) throws IOException {
        return fileReader.readNumber(
                controlFilePath(cgroup, isCgroupV2 ? "memory.events" : "memory.oom_control"), "oom_kill ");
    }

    /// Returns the number of OOM kills on the whole host. Callers need to search the individual cgroups for a new
    /// kill only after this number has changed.
    public long oomKillsOnHost() throws IOException {
        return fileReader.readNumber(procRoot + "/vmstat", "oom_kill ");
    }

    /// Sets a cgroup's memory limit; [#UNLIMITED] removes the limit.
    public void limitMemory(String cgroup, long bytes) throws IOException {
        Files.writeString(
                Path.of(controlFilePath(cgroup, memoryLimitFileName())),
                bytes < UNLIMITED ? Long.toString(bytes) : isCgroupV2 ? "max" : "-1");
    }

    /// Sets the maximum number of processes and threads in a cgroup (`pids.max`).
    public void limitProcesses(String cgroup, long count) throws IOException {
        Files.writeString(Path.of(controlFilePath(cgroup, "pids.max")), Long.toString(count));
    }

    /// Returns the name of the memory limit's control file in the host's cgroup version.
    private String memoryLimitFileName() {
        return isCgroupV2 ? "memory.max" : "memory.limit_in_bytes";
    }

    /// Reads a limit from a control file; [#UNLIMITED] if the file is missing, or has `max` or 0.
    private long readLimit(String file) throws IOException {
        // The word max reads as 0.
        long number = new File(file).exists() ? fileReader.readNumber(file, "") : 0;
        return number == 0 ? UNLIMITED : Math.min(number, UNLIMITED);
    }

    /// Returns the path of a cgroup's control file, such as `pids.max`, under cgroup v1 or v2.
    private String controlFilePath(String cgroup, String name) {
        return cgroupRoot + (isCgroupV2 ? "" : "/" + name.substring(0, name.indexOf('.'))) + cgroup + "/" + name;
    }
}
