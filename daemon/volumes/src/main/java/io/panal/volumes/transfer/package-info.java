/// Copies the files of a volume to another node or to a local directory, and replicates volumes to standbys. Start
/// at [VolumeSender] and [VolumeReceiver]; `design/volumes.md#copying-files` explains the design.
///
/// A move has a first [Pass] while the service runs, and a last pass while nothing writes:
///
/// 1. [VolumeSender] sends each [Request] to a [VolumeReceiver] over a [TransferConnection], which adds heartbeats
///    and forwards failures.
/// 2. [FileSyncSource] lists each file as an [FileEntry]. [FileSyncTarget] compares the list with the copy, checks
///    the free disk space, and requests the files that differ.
/// 3. [PatchSender] sends the blocks whose checksums differ, and [PatchReceiver] writes the blocks in place.
///    [ChecksumStore] keeps the checksums between passes.
/// 4. [Rsync], confined in a [Sandbox], creates the remaining files and links, deletes obsolete names, and sets
///    attributes.
/// 5. The first pass repeats steps 2 to 4 while that gets faster. [StableDirectories] then records the unchanged
///    directories, which the last pass skips.
/// 6. The last pass compares the checksums of both [VolumeTree]s, and syncs the copy to disk.
///
/// A standby starts with a first pass, and then receives replication rounds:
///
/// 1. The standby's [Journal] lists the copy's files for the source.
/// 2. [RoundSender] asks for room ([RoundRoom]), and has a [StandbyRoundScanner] scan each volume and stream each
///    [Change]. The [WriteTracker] names the blocks that need no reading. If files were changing, a final scan of a
///    btrfs snapshot or during a [Pause] makes the round consistent.
/// 3. The journal stages new files, and defers every change to the copy. If the round breaks off, its data stays
///    as [KeptBlocks].
/// 4. [StandbyCopy] commits the round for all volumes with a single file, and then replays the journals, again
///    after a crash.
///
/// **Invariant:** a last pass succeeds only if both sides have compared the copy with the volume and the copy is
/// on disk, whatever an earlier pass has left. Neither side accesses a file outside its directory on behalf of the
/// other side.
@NullMarked
package io.panal.volumes.transfer;

import org.jspecify.annotations.NullMarked;
