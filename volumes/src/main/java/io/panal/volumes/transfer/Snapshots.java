package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One side's read-only snapshots of a volume on btrfs. Each has a name that is never used again, so a snapshot that
/// both sides have is the parent of the next, whatever they have forgotten.
///
/// @param place an own directory
record Snapshots(Path place) {
    private static final Pattern NAME = Pattern.compile("[0-9a-f-]{36}");

    static boolean isPossibleIn(Path directory) throws IOException {
        return new Tree(directory).fileSystem() == OpenFile.FileSystem.BTRFS && Program.isInstalled("btrfs");
    }

    /// Takes a snapshot and sends it.
    ///
    /// The kernel makes the stream, of a tree that cannot change, and `btrfs send` reads nothing that the target
    /// sends. So it needs no [Sandbox].
    void send(Wire wire, Path data, long totalBytes) throws IOException, InterruptedException {
        Request.SNAPSHOT.write(wire);
        wire.out.flush();
        String name = UUID.randomUUID().toString();
        Subvolumes.snapshot(data, Files.createDirectories(all()).resolve(name));
        Optional<Path> parent = found(wire.in.readUTF());
        deleteAllBut(List.of(all().resolve(name), parent.orElse(all())));
        wire.out.writeUTF(name);
        wire.out.writeBoolean(parent.isPresent());
        wire.out.writeLong(totalBytes);
        List<String> command = new ArrayList<>(List.of("btrfs", "-q", "send"));
        parent.ifPresent(path -> command.addAll(List.of("-p", path.toString())));
        command.add(all().resolve(name).toString());
        new Program("btrfs send", command, Set.of(0)).run(wire, _ -> {});
    }

    /// @return the snapshot, which is no parent until [#keep] is called
    Path receive(Wire wire, Arrival arrival) throws IOException, InterruptedException {
        // btrfs looks for a parent relative to the subvolume that is mounted.
        Subvolumes.create(all());
        Optional<Path> parent = found(new String(newest().read().orElse(new byte[0]), US_ASCII));
        wire.out.writeUTF(parent.map(path -> String.valueOf(path.getFileName())).orElse(""));
        wire.out.flush();
        String name = wire.in.readUTF();
        boolean isIncremental = wire.in.readBoolean();
        long totalBytes = wire.in.readLong();
        if (deleteAllBut(isIncremental ? parent.stream().toList() : List.of()) && !isIncremental) {
            // btrfs frees the space of a deleted subvolume later, so only running out of it tells that it is too small.
            arrival.expect(totalBytes, totalBytes);
        } else {
            Space.require(place, isIncremental ? 0 : totalBytes);
            arrival.expect(totalBytes, isIncremental ? 0 : totalBytes);
        }
        List<String> command = List.of("btrfs", "-q", "receive", "-e", "-m", "/data", "/data");
        Sandbox sandbox = Sandbox.writing(place.resolve("root"), all()).forBtrfs();
        new Program("btrfs receive", sandbox.around(command), Set.of(0)).run(wire, arrival::add);
        return found(name).orElseThrow(() -> new IOException("the source did not send the snapshot that it named"));
    }

    /// Makes a received snapshot the next parent. It must be on the disk.
    void keep(Path snapshot) throws IOException {
        newest().write(String.valueOf(snapshot.getFileName()).getBytes(US_ASCII));
    }

    private Optional<Path> found(String name) throws IOException {
        return NAME.matcher(name).matches() && Subvolumes.isSubvolume(all().resolve(name))
                ? Optional.of(all().resolve(name))
                : Optional.empty();
    }

    /// @return whether there were others
    private boolean deleteAllBut(List<Path> kept) throws IOException {
        try (Stream<Path> listed = Files.list(all())) {
            List<Path> others = listed.filter(each -> !kept.contains(each)).toList();
            for (Path other : others) {
                Subvolumes.delete(other);
            }
            return !others.isEmpty();
        }
    }

    private Path all() {
        return place.toAbsolutePath().resolve("snapshots");
    }

    private DurableFile newest() {
        return new DurableFile(place.resolve("newest"));
    }
}
