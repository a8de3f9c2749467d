package io.panal.machines.store;

import java.nio.file.Path;

/// Where the files of one machine are on the host's disk.
///
/// @param path `STORAGE/machines/NAME`; as in docker-machine, the docker client's certificates are directly in it
public record MachineFolder(Path path) {
    public Path configFile() {
        return path.resolve("config.json");
    }

    /// The runc bundle.
    public Path bundle() {
        return path.resolve("bundle");
    }

    /// Mount point of the machine's root file system. It is empty on the host, because the mount is in a separate
    /// namespace.
    public Path root() {
        return path.resolve("root");
    }

    /// Contains `upper` and `work` of the overlay, and `data`. With a disk size it is the mount point of the image.
    public Path disk() {
        return path.resolve("disk");
    }

    public Path upper() {
        return disk().resolve("upper");
    }

    public Path work() {
        return disk().resolve("work");
    }

    /// `/var/lib/panal` in the machine. Snapshots are overlays too, and must not be on another overlay.
    public Path data() {
        return disk().resolve("data");
    }

    /// The image file of a disk with a size.
    public Path image() {
        return path.resolve("disk.img");
    }

    /// Files that every machine sees at fixed places: certificates and host tables.
    public Path injectedFiles() {
        return path.resolve("given");
    }

    /// The log of the machine's first process and its daemon; `/var/log/panal.log` in the machine.
    public Path log() {
        return path.resolve("panal.log");
    }
}
