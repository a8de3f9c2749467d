package io.panal.node.work;

import io.panal.api.model.ContainerSpec;
import io.panal.api.reason.PullText;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.OpenFile;
import io.panal.node.host.ContainerVolumes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Fills a task's new named volume with the files of the anonymous volumes whose place it takes. The files are
/// copied, because a rollback needs the originals.
///
/// @param mounts the task's mounts, with templates expanded
record VolumeSeeds(Containers containers, ContainerVolumes volumes, List<ContainerSpec.Mount> mounts) {
    /// The directory beside a volume's data that receives the copy, out of any container's reach.
    private static final String STAGING_DIRECTORY = "seed";
    /// Limits how much of the output of `cp` is kept for an error message.
    private static final int ERROR_BYTES_MAX = 1000;

    /// Returns whether a mount may get a copy, and is the nearest mount at or above a path.
    boolean covers(ContainerSpec.Mount mount, String path) {
        return AnonymousVolumes.mayBeCopiedInto(mount)
                && mounts.stream()
                        .filter(other -> (path + "/").startsWith(targetOf(other) + "/"))
                        .max(Comparator.comparingInt(other -> targetOf(other).length()))
                        .equals(Optional.of(mount));
    }

    /// Copies directories into a mount's volume, all or nothing, if that volume is empty and unused.
    ///
    /// @param sources the directories that no container writes to, by path in the container, sorted
    /// @return whether the volume has the files now
    boolean fill(ContainerSpec.Mount mount, Map<String, Path> sources) throws IOException {
        Volumes.Volume volume =
                volumes.ensure(Volumes.RequestedVolume.of(mount.source(), mount.volumeOptions()), mount.volumeLabels());
        if (!isVacant(volume)) {
            return false;
        }
        Path staging = volume.data().resolveSibling(STAGING_DIRECTORY);
        Subvolumes.delete(staging);
        Subvolumes.create(staging);
        try {
            for (var source : sources.entrySet()) {
                String inside = source.getKey().substring(targetOf(mount).length());
                Path target = Path.of(staging + inside);
                createInside(staging, target);
                copy(source.getValue(), target);
            }
            try (OpenFile directory = OpenFile.directory(staging)) {
                directory.syncFileSystem();
            }
            if (!isVacant(volume)) {
                return false;
            }
            if (Subvolumes.isSubvolume(volume.data())) {
                Subvolumes.delete(volume.data());
            }
            // Replaces the empty directory in one step.
            Files.move(staging, volume.data(), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.flush(volume.data().resolveSibling(""));
            return true;
        } catch (IOException failed) {
            throw new IOException(
                    PullText.SEED_NOT_COPIED.format(
                            String.join(", ", sources.keySet()), volume.name(), failed.getMessage()),
                    failed);
        } finally {
            Subvolumes.delete(staging);
        }
    }

    /// Copies a directory's files with all their attributes. `cp -a` follows no link.
    private static void copy(Path source, Path target) throws IOException {
        Process process = new ProcessBuilder("cp", "-a", "--reflink=auto", "-T", source.toString(), target.toString())
                .redirectErrorStream(true)
                .start();
        try (InputStream output = process.getInputStream()) {
            String errors = new String(output.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8);
            output.transferTo(OutputStream.nullOutputStream());
            if (process.waitFor() != 0) {
                throw new IOException(errors.lines().findFirst().orElse("cp has failed"));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the daemon is stopping");
        } finally {
            process.destroyForcibly();
        }
    }

    /// Creates an empty directory below `root`. An outer volume's copy may have put links on the way there.
    private static void createInside(Path root, Path directory) throws IOException {
        Path reached = root;
        for (Path name : root.relativize(directory)) {
            reached = reached.resolve(name);
            if (Files.isSymbolicLink(reached)) {
                throw new IOException(root.relativize(reached) + " is a symbolic link");
            }
            Files.createDirectories(reached);
        }
        if (!Directories.isEmpty(directory)) {
            throw new IOException(root.relativize(directory) + " has files in two volumes");
        }
    }

    /// Returns whether a volume is a plain, empty directory that no container runs with.
    private boolean isVacant(Volumes.Volume volume) throws IOException {
        return volume.options().isEmpty()
                && Directories.isEmpty(volume.data())
                && containers.list().stream()
                        .noneMatch(container -> container.state().isRunning()
                                && Volumes.isUsedBy(container, volume.data().toString()));
    }

    private static String targetOf(ContainerSpec.Mount mount) {
        return ContainerVolumes.normalizeTarget(mount.target());
    }
}
