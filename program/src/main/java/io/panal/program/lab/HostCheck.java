package io.panal.program.lab;

import io.panal.client.session.CommandFailure;
import io.panal.machines.host.CgroupPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks that this host can run the lab's machines: root, cgroups and the required programs. Reports a remedy for
/// each missing part.
final class HostCheck {
    private static final Path CGROUP = Path.of("/sys/fs/cgroup");
    /// The cgroup controllers that the lab's machines require.
    private static final List<String> CONTROLLERS = List.of("cpu", "memory", "pids");
    /// The programs that must be installed to run the lab.
    private static final List<String> COMMANDS = List.of("containerd", "runc", "nft", "ip", "mount", "nsenter");

    private HostCheck() {}

    /// Fails with installation advice unless this host has root access, cgroups and the programs that the lab
    /// needs.
    static void require() throws CommandFailure, IOException {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw CommandFailure.because("the lab creates namespaces, which only root may do: sudo ./panal lab");
        }
        List<String> missing = new ArrayList<>();
        boolean hasCgroups = Files.exists(CGROUP.resolve("cgroup.controllers"))
                || Stream.of("freezer", "memory", "pids").anyMatch(name -> Files.isDirectory(CGROUP.resolve(name)));
        if (!hasCgroups) {
            missing.add("cgroups at %s: mount them (mount -t cgroup2 cgroup2 %s, or apt-get install cgroupfs-mount)"
                    .formatted(CGROUP, CGROUP));
        }
        for (String controller : CONTROLLERS) {
            if (hasCgroups && !CgroupPaths.hasController(controller)) {
                missing.add("the cgroup controller %s: enable it (kernel command line: cgroup_enable=%s)"
                        .formatted(controller, controller));
            }
        }
        for (String command : COMMANDS) {
            if (Stream.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")
                    .noneMatch(place -> Files.isExecutable(Path.of(place, command)))) {
                missing.add("the command %s: apt-get install containerd runc nftables iproute2 util-linux"
                        .formatted(command));
            }
        }
        if (!missing.isEmpty()) {
            throw CommandFailure.because("this host does not have\n  " + String.join("\n  ", missing));
        }
    }
}
