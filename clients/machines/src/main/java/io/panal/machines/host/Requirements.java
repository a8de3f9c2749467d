package io.panal.machines.host;

import io.panal.machines.model.Driver;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that this host has the programs, privileges and file system that are needed to run machines.
public final class Requirements {
    /// Maps each program that the local driver needs to the Debian package that provides the program.
    private static final Map<String, String> LOCAL_DRIVER_PROGRAMS = new TreeMap<>(Map.of(
            "containerd", "containerd",
            "runc", "runc",
            "ip", "iproute2",
            "nft", "nftables",
            "unshare", "util-linux",
            "nsenter", "util-linux",
            "flock", "util-linux",
            "mknod", "coreutils",
            "find", "findutils",
            "mount", "mount"));

    private Requirements() {}

    /// Returns the Debian packages that must be installed, given a map from required program to package.
    private static List<String> missingPackages(Map<String, String> programs) {
        var packages = new TreeSet<String>();
        programs.forEach((program, debianPackage) -> {
            if (Programs.find(program).isEmpty()) {
                packages.add(debianPackage);
            }
        });
        return List.copyOf(packages);
    }

    /// Verifies that this host can run a machine with the plan's driver.
    ///
    /// @throws MachineFailure if the host lacks something that the driver needs; the message gives the remedy
    public static void check(MachineStorage storage, MachinePlan plan) throws IOException {
        switch (plan.driver()) {
            case Driver.Local local -> checkLocal(storage, local.limits());
            case Driver.Generic _ -> requirePrograms(Map.of("ssh", "openssh-client"));
            case Driver.Virtual virtual -> {
                requirePrograms(requiredPrograms(virtual));
                checkPath(storage);
            }
        }
    }

    /// Returns whether an executable with this name is in `PATH` or in a system directory of this host.
    public static boolean hasProgram(String program) {
        return Programs.find(program).isPresent();
    }

    /// Returns the programs that a virtual machine needs on the host, each mapped to the providing Debian package.
    private static Map<String, String> requiredPrograms(Driver.Virtual machine) {
        var programs = new TreeMap<>(Map.of("ssh", "openssh-client", "ip", "iproute2", "nft", "nftables"));
        if (machine.image().isEmpty()) {
            programs.putAll(Map.of("debootstrap", "debootstrap", "mke2fs", "e2fsprogs"));
        }
        switch (machine.hypervisor()) {
            case QEMU -> programs.putAll(Map.of("qemu-system-x86_64", "qemu-system-x86", "qemu-img", "qemu-utils"));
            case VIRTUALBOX -> programs.putAll(Map.of("VBoxManage", "virtualbox", "xorriso", "xorriso"));
        }
        return programs;
    }

    /// Fails with an `apt-get install` hint if a program is missing.
    ///
    /// @param programs the Debian package of each required program, by program name
    private static void requirePrograms(Map<String, String> programs) throws MachineFailure {
        var packages = missingPackages(programs);
        if (!packages.isEmpty()) {
            throw new MachineFailure(
                    "machines need programs that this host does not have. Install them (Debian, Ubuntu: apt-get install %s)"
                            .formatted(String.join(" ", packages)));
        }
    }

    /// Verifies the requirements of the local driver: programs, cgroups, and a storage file system other than
    /// overlay, NFS or 9p.
    private static void checkLocal(MachineStorage storage, MachineLimits limits) throws IOException {
        requirePrograms(LOCAL_DRIVER_PROGRAMS);
        CgroupPaths.requireControllers(limits);
        checkPath(storage);
        var existing = storage.path();
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNullElse(existing.getParent(), Path.of("/"));
        }
        var kind = Files.getFileStore(existing).type();
        if (kind.equals("overlay") || kind.startsWith("nfs") || kind.equals("9p")) {
            throw new MachineFailure(
                    ("%s is on a file system of type %s, which does not support machines' disks. Choose a directory"
                                    + " on ext4, xfs or btrfs with --storage-path")
                            .formatted(storage.path(), kind));
        }
    }

    /// Rejects a storage path with characters that are unsafe in the options of an overlay mount.
    private static void checkPath(MachineStorage storage) throws MachineFailure {
        var path = storage.path().toString();
        if (!path.matches("[A-Za-z0-9/._@+-]+")) {
            throw new MachineFailure(
                    "the storage path \"%s\" may contain only letters, digits and / . _ @ + -, because of overlay mounts"
                            .formatted(path));
        }
    }

    /// Verifies that this process runs as root, which machines need for namespaces, mounts and cgroups.
    ///
    /// @throws MachineFailure if the UID is not 0
    public static void requireRoot() throws IOException {
        if (!Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))) {
            throw new MachineFailure(
                    "machines need root, for namespaces, mounts and cgroups. Run the command again with sudo");
        }
    }
}
