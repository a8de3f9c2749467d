package io.panal.volumes.transfer;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The target of one pass: it does what a [VolumeSender] asks, inside a staging directory.
public final class VolumeReceiver {
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private final Pass pass;
    private final Wire wire;
    private final Path staging;
    private final Path notes;
    private final Tree tree;
    private final Arrival arrival;
    private Optional<Path> snapshot = Optional.empty();

    private VolumeReceiver(Pass pass, Wire wire, Path staging, Progress progress) {
        this.pass = pass;
        this.wire = wire;
        this.staging = staging;
        this.notes = staging.resolve("incoming");
        this.tree = new Tree(staging.resolve("_data"));
        this.arrival = new Arrival(progress);
    }

    /// Makes `_data` in `staging`; only after the last pass is it complete. Until then `incoming` beside it
    /// holds sums and snapshots, so delete `staging` with [Subvolumes#delete]. A failure closes the socket.
    ///
    /// An interrupt or the socket's closing cancels the pass. When this method returns or throws, nothing writes.
    ///
    /// @param from connected, and for this call only
    /// @param staging may be missing, or hold what any earlier pass has left
    /// @throws CopyRefusedException if another attempt is pointless
    public static void receive(Pass pass, Socket from, Path staging, Progress progress)
            throws IOException, InterruptedException {
        receive(pass, Wire.over(from, Wire.TIMEOUT), staging, progress);
    }

    static void receive(Pass pass, Wire wire, Path staging, Progress progress)
            throws IOException, InterruptedException {
        Path place = staging.toAbsolutePath().normalize();
        wire.run(() -> {
            if (!IN_USE.add(place)) {
                throw new IOException("an earlier copy to %s has not ended yet".formatted(place));
            }
            try (var blocks = new Blocks()) {
                new VolumeReceiver(pass, wire, place, progress).serve(blocks);
            } catch (IOException failure) {
                throw Space.isNamedIn(String.valueOf(failure.getMessage())) ? Space.usedUp() : failure;
            } finally {
                IN_USE.remove(place);
            }
        });
    }

    private void serve(Blocks blocks) throws IOException, InterruptedException {
        greet();
        StoredSums sums = StoredSums.take(notes.resolve("sums"), blocks);
        var files = new FileReceiving(wire, tree, blocks, sums, arrival);
        for (Request request = Request.OFFER; request != Request.FINISH; ) {
            request = Request.read(wire);
            switch (request) {
                case OFFER -> files.compare();
                case PATCH -> files.patch();
                case RSYNC -> files.rsync(pass, notes.resolve("root"));
                case SNAPSHOT -> snapshot = Optional.of(new Snapshots(notes).receive(wire, arrival));
                case ADOPT -> adopt(sums);
                case VERIFY ->
                    tree.sum(wire.in.readBoolean() ? sums::of : _ -> Sum.ZERO).write(wire.out);
                case FLUSH -> flush();
                case FINISH -> finish(sums);
            }
            wire.out.flush();
        }
    }

    private void greet() throws IOException {
        if (wire.in.readInt() != Request.VERSION) {
            throw new CopyRefusedException("the two nodes copy volumes in different ways: upgrade Panal on the older");
        }
        if (!wire.in.readUTF().equals(pass.name())) {
            throw new IOException("the two nodes are at different steps of the move");
        }
        Rsync.require("target");
        wire.out.writeBoolean(Snapshots.isPossibleIn(Files.createDirectories(notes)));
        wire.out.flush();
    }

    /// A received snapshot that is made writable is damaged as a parent, so the volume is a snapshot of it.
    private void adopt(StoredSums sums) throws IOException {
        sums.clear();
        Subvolumes.delete(tree.top());
        Subvolumes.writableSnapshot(
                snapshot.orElseThrow(() -> new IOException("the source has sent no snapshot")), tree.top());
    }

    private void flush() throws IOException {
        sync();
        if (snapshot.isPresent()) {
            new Snapshots(notes).keep(snapshot.get());
        }
        wire.out.writeBoolean(true);
    }

    private void finish(StoredSums sums) throws IOException {
        switch (pass) {
            // Each round has ended with a flush.
            case FIRST -> sums.save();
            case LAST -> {
                Subvolumes.delete(notes);
                sync();
            }
        }
        arrival.complete();
        wire.out.writeBoolean(true);
    }

    private void sync() throws IOException {
        try (OpenFile open = OpenFile.directory(staging)) {
            open.syncFileSystem();
        }
    }
}
