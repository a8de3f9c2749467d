package io.panal.cli.doctor;

import io.panal.kernel.system.KernelVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Checks the kernel's features. Some features can only be tested by use, in a temporary network namespace.
final class KernelChecks {
    /// The cgroup controllers needed for container resource limits.
    private static final List<String> REQUIRED_CONTROLLERS = List.of("cpu", "memory", "pids");
    /// The advice for a missing kernel module, as a format string that takes the module's name.
    private static final String MODPROBE_REMEDY =
            "modprobe %1$s; if it does not exist, install all kernel modules (Ubuntu: linux-modules-extra-$(uname -r))";

    private KernelChecks() {}

    static List<Finding> checkVersion(InspectedHost host) {
        return host.lines("/proc/sys/kernel/osrelease").stream()
                .filter(release -> release.matches("[0-9]+\\.[0-9]+.*"))
                .flatMap(release -> new KernelVersion(release).findRefusal().stream())
                .map(refusal -> new Finding(refusal, "upgrade the system"))
                .toList();
    }

    /// Reports missing kernel support for overlayfs and, when run as root, for VXLAN, bridge and veth devices.
    static List<Finding> checkModules(InspectedHost host) {
        List<Finding> findings = new ArrayList<>();
        if (host.lines("/proc/filesystems").stream()
                        .noneMatch(line -> line.strip().endsWith("overlay"))
                && !host.run("modprobe", "-n", "overlay").isSuccess()) {
            findings.add(new Finding(
                    "the kernel has no overlayfs: images cannot run", MODPROBE_REMEDY.formatted("overlay")));
        }
        if (!isRoot(host)) {
            return findings;
        }
        Stream.of(
                        List.of("vxlan", "id", "1", "dstport", "4789"),
                        List.of("bridge"),
                        List.of("veth", "peer", "name", "doctor1"))
                .filter(device -> {
                    var words =
                            new ArrayList<>(List.of("unshare", "--net", "--", "ip", "link", "add", "doctor0", "type"));
                    words.addAll(device);
                    return isRefused(host.programs().run(words));
                })
                .forEach(device -> findings.add(new Finding(
                        "the kernel has no %s devices: networks do not work".formatted(device.getFirst()),
                        MODPROBE_REMEDY.formatted(device.getFirst()))));
        return findings;
    }

    static List<Finding> checkNftables(InspectedHost host) {
        return isRoot(host) && isRefused(host.run("unshare", "--net", "--", "nft", "add", "table", "inet", "doctor"))
                ? List.of(new Finding(
                        "the kernel has no nf_tables: ports cannot be published",
                        MODPROBE_REMEDY.formatted("nf_tables")))
                : List.of();
    }

    /// Returns whether a probe command ran and failed. A missing program does not count, because another check
    /// reports missing programs.
    private static boolean isRefused(InspectedHost.Outcome outcome) {
        return !outcome.isSuccess() && !outcome.isMissing() && !outcome.out().contains("No such file or directory");
    }

    private static boolean isRoot(InspectedHost host) {
        return host.run("id", "-u").out().strip().equals("0");
    }

    /// Reports missing cgroup controllers for CPU, memory or PIDs, under cgroup v1 or v2.
    static List<Finding> checkCgroups(InspectedHost host) {
        List<String> unified = host.lines("/sys/fs/cgroup/cgroup.controllers").stream()
                .flatMap(line -> Arrays.stream(line.split(" ", -1)))
                .toList();
        List<String> missing = REQUIRED_CONTROLLERS.stream()
                .filter(group -> !unified.contains(group) && !host.has("/sys/fs/cgroup/" + group))
                .toList();
        return missing.isEmpty()
                ? List.of()
                : List.of(new Finding(
                        "there are no cgroups for %s: containers cannot be limited"
                                .formatted(String.join(", ", missing)),
                        "add cgroup_enable=memory to the kernel's command line and reboot"));
    }
}
