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

    private final String mount;
    private final String proc;
    private final boolean isUnified;
    private final CgroupMeter files;

    /// Bytes, or processes with their threads.
    public record Use(long used, long limit) {
        public long remaining() {
            return limit - used;
        }
    }

    public CgroupShares() {
        this("/sys/fs/cgroup", "/proc");
    }

    public CgroupShares(String mount, String proc) {
        this.mount = mount;
        this.proc = proc;
        isUnified = new File(mount, "cgroup.controllers").exists();
        files = new CgroupMeter(mount, proc);
    }

    /// Creates a group with a controller, `memory` or `pids`.
    ///
    /// @return false if the kernel lacks that controller
    public boolean prepare(String group, String controller) throws IOException {
        String limit = controller.equals("pids") ? "pids.max" : memoryLimitFileName();
        if (new File(controlFilePath(group, limit)).exists()) {
            return true;
        }
        Path at = Path.of(isUnified ? mount : mount + "/" + controller);
        if (isUnified
                ? !Files.readString(at.resolve("cgroup.controllers")).contains(controller)
                : !Files.isDirectory(at)) {
            return false;
        }
        for (Path name : Path.of(group)) {
            if (isUnified) {
                Files.writeString(at.resolve("cgroup.subtree_control"), "+" + controller);
            }
            at = Files.createDirectories(at.resolve(name));
        }
        return true;
    }

    /// Counts only the memory that the kernel cannot take back, so no cached files.
    public Use memory(String group) throws IOException {
        long anonymous = files.readNumber(controlFilePath(group, "memory.stat"), isUnified ? "anon " : "total_rss ");
        return new Use(
                anonymous + files.numberAfter(isUnified ? "shmem " : "total_shmem ", 0),
                readLimit(controlFilePath(group, memoryLimitFileName())));
    }

    public Use processes(String group) throws IOException {
        return new Use(files.readNumber(controlFilePath(group, "pids.current"), ""), readLimit(controlFilePath(group, "pids.max")));
    }

    public Use memoryOfHost() throws IOException {
        long total = files.readNumber(proc + "/meminfo", "MemTotal:") << 10;
        var whole = new Use(total - (files.numberAfter("MemAvailable:", 0) << 10), total);
        return readLimit(controlFilePath("", memoryLimitFileName())) < total ? memory("") : whole;
    }

    /// The limit that is nearest: of the kernel's ids and threads, or of the root group.
    public Use processesOfHost() throws IOException {
        String load = Files.readString(Path.of(proc, "loadavg"));
        var whole = new Use(
                Long.parseLong(load.substring(load.indexOf('/') + 1, load.lastIndexOf(' '))),
                Math.min(readLimit(proc + "/sys/kernel/pid_max"), readLimit(proc + "/sys/kernel/threads-max")));
        Use ofGroup = new File(controlFilePath("", "pids.max")).exists() ? processes("") : whole;
        return ofGroup.remaining() < whole.remaining() ? ofGroup : whole;
    }

    /// How many of its processes the kernel has killed because memory ran out, its own or that around it.
    public long oomKills(String group) throws IOException {
        return files.readNumber(controlFilePath(group, isUnified ? "memory.events" : "memory.oom_control"), "oom_kill ");
    }

    /// The number of such kills in the whole kernel: while it stays the same, no group needs a look.
    public long oomKillsOnHost() throws IOException {
        return files.readNumber(proc + "/vmstat", "oom_kill ");
    }

    public void limitMemory(String group, long bytes) throws IOException {
        Files.writeString(
                Path.of(controlFilePath(group, memoryLimitFileName())),
                bytes < UNLIMITED ? Long.toString(bytes) : isUnified ? "max" : "-1");
    }

    public void limitProcesses(String group, long count) throws IOException {
        Files.writeString(Path.of(controlFilePath(group, "pids.max")), Long.toString(count));
    }

    private String memoryLimitFileName() {
        return isUnified ? "memory.max" : "memory.limit_in_bytes";
    }

    private long readLimit(String file) throws IOException {
        // The word max reads as 0.
        long number = new File(file).exists() ? files.readNumber(file, "") : 0;
        return number == 0 ? UNLIMITED : Math.min(number, UNLIMITED);
    }

    private String controlFilePath(String group, String name) {
        return mount + (isUnified ? "" : "/" + name.substring(0, name.indexOf('.'))) + group + "/" + name;
    }
}
