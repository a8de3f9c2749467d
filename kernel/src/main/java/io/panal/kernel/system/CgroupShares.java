package io.panal.kernel.system;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and limits the memory and the processes of control groups, in both versions. For one thread.
///
/// A group is an absolute path below the root; the empty one is this host, which may be a container itself.
/// Sources: the kernel's `cgroup-v2.rst`, `cgroup-v1/memory.rst` and `cgroup-v1/pids.rst`.
public final class CgroupShares {
    /// No limit. Version 1 shows it as a number near the largest one.
    public static final long UNLIMITED = 1L << 62;

    private final String cgroupRoot;
    private final String procRoot;
    private final boolean isCgroupV2;
    private final CgroupMeter fileReader;

    /// Bytes, or processes with their threads.
    public record Use(long used, long limit) {
        public long remaining() {
            return limit - used;
        }
    }

    public CgroupShares() {
        this("/sys/fs/cgroup", "/proc");
    }

    public CgroupShares(String cgroupRoot, String procRoot) {
        this.cgroupRoot = cgroupRoot;
        this.procRoot = procRoot;
        isCgroupV2 = new File(cgroupRoot, "cgroup.controllers").exists();
        fileReader = new CgroupMeter(cgroupRoot, procRoot);
    }

    /// Creates a group with a controller, `memory` or `pids`.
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

    /// Counts only the memory that the kernel cannot take back, so no cached files.
    public Use memory(String cgroup) throws IOException {
        long anonymous = fileReader.readNumber(controlFilePath(cgroup, "memory.stat"), isCgroupV2 ? "anon " : "total_rss ");
        return new Use(
                anonymous + fileReader.numberAfter(isCgroupV2 ? "shmem " : "total_shmem ", 0),
                readLimit(controlFilePath(cgroup, memoryLimitFileName())));
    }

    public Use processes(String cgroup) throws IOException {
        return new Use(fileReader.readNumber(controlFilePath(cgroup, "pids.current"), ""), readLimit(controlFilePath(cgroup, "pids.max")));
    }

    public Use memoryOfHost() throws IOException {
        long total = fileReader.readNumber(procRoot + "/meminfo", "MemTotal:") << 10;
        var whole = new Use(total - (fileReader.numberAfter("MemAvailable:", 0) << 10), total);
        return readLimit(controlFilePath("", memoryLimitFileName())) < total ? memory("") : whole;
    }

    /// The limit that is nearest: of the kernel's ids and threads, or of the root group.
    public Use processesOfHost() throws IOException {
        String load = Files.readString(Path.of(procRoot, "loadavg"));
        var whole = new Use(
                Long.parseLong(load.substring(load.indexOf('/') + 1, load.lastIndexOf(' '))),
                Math.min(readLimit(procRoot + "/sys/kernel/pid_max"), readLimit(procRoot + "/sys/kernel/threads-max")));
        Use ofGroup = new File(controlFilePath("", "pids.max")).exists() ? processes("") : whole;
        return ofGroup.remaining() < whole.remaining() ? ofGroup : whole;
    }

    /// How many of its processes the kernel has killed because memory ran out, its own or that around it.
    public long oomKills(String cgroup) throws IOException {
        return fileReader.readNumber(controlFilePath(cgroup, isCgroupV2 ? "memory.events" : "memory.oom_control"), "oom_kill ");
    }

    /// The number of such kills in the whole kernel: while it stays the same, no group needs a look.
    public long oomKillsOnHost() throws IOException {
        return fileReader.readNumber(procRoot + "/vmstat", "oom_kill ");
    }

    public void limitMemory(String cgroup, long bytes) throws IOException {
        Files.writeString(
                Path.of(controlFilePath(cgroup, memoryLimitFileName())),
                bytes < UNLIMITED ? Long.toString(bytes) : isCgroupV2 ? "max" : "-1");
    }

    public void limitProcesses(String cgroup, long count) throws IOException {
        Files.writeString(Path.of(controlFilePath(cgroup, "pids.max")), Long.toString(count));
    }

    private String memoryLimitFileName() {
        return isCgroupV2 ? "memory.max" : "memory.limit_in_bytes";
    }

    private long readLimit(String file) throws IOException {
        // The word max reads as 0.
        long number = new File(file).exists() ? fileReader.readNumber(file, "") : 0;
        return number == 0 ? UNLIMITED : Math.min(number, UNLIMITED);
    }

    private String controlFilePath(String cgroup, String name) {
        return cgroupRoot + (isCgroupV2 ? "" : "/" + name.substring(0, name.indexOf('.'))) + cgroup + "/" + name;
    }
}
