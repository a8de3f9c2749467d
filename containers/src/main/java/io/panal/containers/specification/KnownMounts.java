package io.panal.containers.specification;

import io.panal.containers.plan.ContainersException;
import io.panal.core.Hashes;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.VolumeUse;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.system.MountTable;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Remembers the mount points below which tasks have had their files, one file for each.
///
/// Where a share or a disk is not mounted, its mount point is an empty directory, on which a database starts anew.
public record KnownMounts(Path directory) {
    /// The system mounts and unmounts things here as it likes.
    private static final List<String> VOLATILE = List.of("/proc", "/sys", "/dev", "/run", "/tmp");

    /// Checks the host's path behind a task's mount, and notes its mount point. Other kinds of mounts pass.
    ///
    /// @throws IOException if its file system is silent, or is no longer mounted
    public void admit(ContainerSpec.Mount mount) throws IOException {
        Optional<String> source = mount.type().equals("bind")
                ? Optional.of(mount.source())
                : VolumeUse.boundPath(VolumeUse.driverOptions(mount));
        if (source.isPresent() && source.get().startsWith("/")) {
            Path path = Path.of(source.get());
            MountProbes.require(path);
            admit(SingleUseThread.run(() -> withoutLinks(path)));
        }
    }

    private void admit(Path source) throws IOException {
        if (VOLATILE.stream().anyMatch(source::startsWith) || source.startsWith(directory.resolveSibling(""))) {
            return;
        }
        Path mountPoint = MountTable.read().under(source).map(MountTable.Mount::place).orElse(Path.of("/"));
        for (Path above = source; above != null && !above.equals(mountPoint); above = above.getParent()) {
            if (Files.exists(note(above))) {
                throw ContainersException.invalid(
                        "%s is not mounted, so %s is not the directory that earlier tasks had: mount it, or delete %s if its data has moved here"
                                .formatted(above, source, note(above)));
            }
        }
        if (mountPoint.getNameCount() > 0 && !Files.exists(note(mountPoint))) {
            synchronized (KnownMounts.class) {
                new DurableFile(note(mountPoint)).write((mountPoint + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /// The path's last parts may be missing.
    private static Path withoutLinks(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path.toRealPath() : withoutLinks(parent).resolve(path.getFileName()).normalize();
    }

    private Path note(Path mountPoint) {
        return directory.resolve(Hashes.hex(mountPoint.toString()).substring(0, 16));
    }
}
