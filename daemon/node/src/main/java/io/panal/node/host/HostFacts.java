package io.panal.node.host;

import io.panal.api.text.Architectures;
import io.panal.kernel.system.CgroupLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// This host's name, kernel, OS, CPU count and memory. The values are never cached, because the hostname and the
/// limits may change.
public record HostFacts(
        String hostname, String kernel, String system, String systemVersion, int cpus, long memoryBytes) {
    /// Reads the current values from the kernel and `/etc/os-release`.
    public static HostFacts read() throws IOException {
        return new HostFacts(
                readLine("/proc/sys/kernel/hostname"),
                readLine("/proc/sys/kernel/osrelease"),
                readOsRelease("PRETTY_NAME", "Linux"),
                readOsRelease("VERSION_ID", ""),
                Runtime.getRuntime().availableProcessors(),
                CgroupLimits.memoryBytes());
    }

    /// Returns the CPU architecture as Docker's `info` names it: `x86_64` or `aarch64`.
    public static String machine() {
        String name = System.getProperty("os.arch", "");
        return name.equals("amd64") ? "x86_64" : name;
    }

    /// Returns the CPU architecture in the naming of Go and OCI: `amd64` or `arm64`.
    public static String architecture() {
        return Architectures.toGoName(machine());
    }

    /// Returns whether this host uses cgroup v2.
    public static boolean isCgroupUnified() {
        return Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers"));
    }

    /// Reads a single-line file, such as a sysctl, without surrounding whitespace.
    private static String readLine(String path) throws IOException {
        return Files.readString(Path.of(path)).strip();
    }

    /// Returns a value from `/etc/os-release`, or `otherwise` if missing.
    private static String readOsRelease(String key, String otherwise) throws IOException {
        Path file = Path.of("/etc/os-release");
        if (!Files.exists(file)) {
            return otherwise;
        }
        return Files.readAllLines(file).stream()
                .filter(text -> text.startsWith(key + "="))
                .map(text -> text.substring(key.length() + 1).replace("\"", ""))
                .findFirst()
                .orElse(otherwise);
    }
}
