/// Copies the files of a volume to another node, or to another directory of this one. Start at [VolumeSender] and
/// [VolumeReceiver]; `docs/decisions/copying-volumes.md` explains the steps.
///
/// **Invariant:** a last pass succeeds only if both sides have compared the copy with the volume and the copy is on
/// the disk, whatever an earlier pass has left. Neither side reaches a file outside its directory for the other.
@NullMarked
package io.panal.volumes.transfer;

import org.jspecify.annotations.NullMarked;
