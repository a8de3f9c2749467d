package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Protects the writes that a failover has discarded, in a standby that has inherited the previous owner's files.
///
/// A marker says that no other copy has these writes. While it exists, [StandbyCopy] commits a round, but does not
/// apply it. So the standby is up to date before its old files are cloned, and a failover without a round clones
/// nothing.
///
/// @param place the directory that contains the copy as `_data`
public record InheritedCopy(Path place) {
    /// Marks the files as the only copy of some writes.
    ///
    /// @param name the volume name under which the files are to be kept
    public void markUnsaved(String name) throws IOException {
        marker().write(name.getBytes(UTF_8));
        // A round's stage changes the directory's time, which users see as that of the last write.
        Files.setLastModifiedTime(marker().path(), Files.getLastModifiedTime(place.resolve("_data")));
    }

    /// Removes the marker, so that rounds may change the files.
    public void markSaved() throws IOException {
        marker().remove();
    }

    /// Returns whether the files have writes that no other copy has.
    public boolean hasUnsavedWrites() {
        return Files.exists(marker().path());
    }

    /// Returns the volume name under which the files are to be kept; empty if they need not be kept.
    public Optional<String> findName() throws IOException {
        return marker().read().map(bytes -> new String(bytes, UTF_8));
    }

    /// Returns the file that marks the files as unsaved, and holds their future name.
    private DurableFile marker() {
        return new DurableFile(place.resolve("unsaved"));
    }

    /// Returns whether the disk has room for a clone, and also for a round that replaces every file.
    public boolean hasRoomForRoundAndClone() throws IOException {
        return new SpaceMeter(DiskSpacePolicy.OF_STANDBY, place)
                .hasRoom(2 * FileTrees.allocatedBytes(place.resolve("_data")), 0);
    }

    /// Removes what a round has left among and beside the files, which are then as the previous owner left them.
    public void dropRound() throws IOException {
        Subvolumes.delete(place.resolve("_data").resolve(Journal.STAGING_DIRECTORY));
        Subvolumes.delete(place.resolve("incoming"));
        Files.deleteIfExists(place.resolve("journal"));
        restoreTime(place);
    }

    /// Gives `_data` in `folder` the modification time that the files' directory had when it was marked.
    private void restoreTime(Path folder) throws IOException {
        Files.setLastModifiedTime(folder.resolve("_data"), Files.getLastModifiedTime(marker().path()));
    }

    /// Copies the files durably to `_data` in `target`, without those that a round has staged. On btrfs and XFS the
    /// clone shares their blocks. Call it on a platform thread, whose end would kill `cp`.
    ///
    /// @param target a directory on the same file system, whose content is replaced
    /// @throws CopyRefusedException if the disk lacks room
    public void cloneTo(Path target) throws IOException {
        Path data = place.resolve("_data");
        Path stage = data.resolve(Journal.STAGING_DIRECTORY);
        Subvolumes.delete(target);
        Subvolumes.create(target.resolve("_data"));
        if (!Subvolumes.isSubvolume(data)) {
            long stagedBytes = Files.isDirectory(stage) ? FileTrees.allocatedBytes(stage) : 0;
            new SpaceMeter(DiskSpacePolicy.OF_STANDBY, place)
                    .requireRoom(FileTrees.allocatedBytes(data) - stagedBytes, 0);
        }
        try {
            runCopy(data, target);
        } catch (IOException failure) {
            Subvolumes.delete(target);
            throw failure;
        }
        try (FileHandle top = new VolumeTree(data).require("");
                FileHandle clone = new VolumeTree(target.resolve("_data")).require("");
                OpenFile directory = OpenFile.directory(target)) {
            Attributes.of(top).applyTo(clone);
            restoreTime(target);
            directory.syncFileSystem();
        }
    }

    /// Copies the entries of `data` with `cp`, which knows reflinks, holes, hard links and all attributes.
    private static void runCopy(Path data, Path target) throws IOException {
        Path errors = target.resolve("errors");
        List<String> line = new ArrayList<>(PipedProgram.DIE_WITH_PARENT_PREFIX);
        line.addAll(List.of(
                "find",
                data.toString(),
                "-mindepth",
                "1",
                "-maxdepth",
                "1",
                "!",
                "-name",
                Journal.STAGING_DIRECTORY,
                "-exec"));
        line.addAll(List.of(
                "cp", "-a", "--reflink=auto", "-t", target.resolve("_data").toString(), "{}", "+"));
        var builder = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(errors.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", PipedProgram.PATH);
        if (builder.start().onExit().join().exitValue() != 0) {
            try (var in = Files.newInputStream(errors)) {
                String reason = new String(in.readNBytes(300), UTF_8)
                        .strip()
                        .lines()
                        .findFirst()
                        .orElse("cp has failed");
                throw DiskSpacePolicy.OF_STANDBY.translateDiskFull(new IOException(reason));
            }
        }
        Files.delete(errors);
    }
}
