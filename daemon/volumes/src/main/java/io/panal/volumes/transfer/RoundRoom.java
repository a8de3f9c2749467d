package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Asks the standby's node whether a replication round fits on its disk, before any content is sent. Runs on the
/// source node. Each question has the form of a scan, so that it can request checksums for each volume.
final class RoundRoom {
    private RoundRoom() {}

    /// The disk space and the inodes that a round needs on the standby's node.
    record Need(long bytes, long files) {
        static final Need NONE = new Need(0, 0);

        Need plus(Need other) {
            return new Need(bytes + other.bytes, files + other.files);
        }
    }

    /// A volume of the round.
    record Part(VolumeTree tree, StandbyRoundScanner scanner) {}

    /// Learns which blocks the standby has kept from rounds that broke off, and has the standby refuse a round that
    /// does not fit. Compares the files only if the standby has no room for twice the volumes.
    static void negotiate(List<Part> parts, TransferConnection wire) throws IOException {
        long keptBytes = 0;
        Need most = Need.NONE;
        boolean fits = true;
        wire.out.writeBoolean(true);
        for (Part part : parts) {
            Change.KEPT.write(wire.out, "");
            wire.out.flush();
            most = most.plus(findUpperBound(part.tree()));
            keptBytes += part.scanner().readKeptBlocks(wire.in);
            fits = ask(most, false, wire);
        }
        if (fits) {
            return;
        }
        Need[] need = {new Need(-keptBytes, 0)};
        wire.out.writeBoolean(true);
        for (Part part : parts) {
            part.tree()
                    .walk((path, file) ->
                            need[0] = need[0].plus(part.scanner().estimate(new String(path, ISO_8859_1), file, wire)));
            boolean _ = ask(need[0], part.equals(parts.getLast()), wire);
        }
    }

    /// Returns what a volume needs if each block goes into the journal and also enlarges its file.
    private static Need findUpperBound(VolumeTree tree) throws IOException {
        Need[] most = {Need.NONE};
        tree.walk(
                (_, _) -> most[0] = most[0].plus(new Need(Journal.DISK_BYTES_PER_FILE, 1)),
                Optional.of((_, inode) ->
                        most[0] = most[0].plus(new Need(2 * inode.allocatedBytes() + Journal.DISK_BYTES_PER_FILE, 1))));
        return most[0];
    }

    /// Returns whether the standby has room, and ends the changes of the current volume.
    ///
    /// @param isRequired whether the standby refuses the round if it has no room
    private static boolean ask(Need need, boolean isRequired, TransferConnection wire) throws IOException {
        Change.ROOM.write(wire.out, "");
        wire.out.writeLong(need.bytes());
        wire.out.writeLong(need.files());
        wire.out.writeBoolean(isRequired);
        Change.END.write(wire.out, "");
        wire.out.flush();
        return wire.in.readBoolean();
    }
}
