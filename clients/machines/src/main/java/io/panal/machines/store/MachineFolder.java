package io.panal.machines.store;

import java.nio.file.Path;

/// Resolves the paths of a machine's files on the host.
///
/// @param path the directory `STORAGE/machines/NAME`, which directly contains the Docker client's certificates, as
///     in docker-machine
public record MachineFolder(Path path) {
    /// Returns the path of `config.json`, the machine's stored configuration.
    public Path configFile() {
        return path.resolve("config.json");
    }

    /// Returns the directory of the OCI bundle from which runc starts the machine.
    public Path bundle() {
        return path.resolve("bundle");
    }

    /// Returns the mount point of the machine's root file system. The directory looks empty on the host, because
    /// the mount is in a separate namespace.
    public Path root() {
        return path.resolve("root");
    }

    /// Returns the directory that contains the overlay's `upper` and `work` directories, and `data`. If the disk
    /// size is limited, the disk image is mounted here.
    public Path disk() {
        return path.resolve("disk");
    }

    /// Returns the overlayfs `upperdir`, which stores the machine's changes to the root file system.
    public Path upper() {
        return disk().resolve("upper");
    }

    /// Returns the overlayfs `workdir` of the machine's root file system.
    public Path work() {
        return disk().resolve("work");
    }

    /// Returns the directory that appears as `/var/lib/panal` in the machine. The directory lies outside the root
    /// overlay, because container snapshots are overlays too, and must not be on another overlay.
    public Path data() {
        return disk().resolve("data");
    }

    /// Returns the path of the disk image file, for a machine with a limited disk size.
    public Path image() {
        return path.resolve("disk.img");
    }

    /// Returns the directory of the files that the host provides at fixed paths inside the machine: certificates
    /// and host tables.
    public Path injectedFiles() {
        return path.resolve("given");
    }

    /// Returns the log file of the machine's init process and daemon, which appears as `/var/log/panal.log` in the
    /// machine.
    public Path log() {
        return path.resolve("panal.log");
    }
}
