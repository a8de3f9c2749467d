package io.panal.core.volume;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The full scope of an action on one volume, such as a move: all volumes that are changed or copied, and the
/// services that are disturbed.
///
/// The action and the authorization check both use this scope. The cost of each query is proportional to the size
/// of the result.
///
/// @param names the names of the volumes, including volumes that are not yet pinned to a node
public record AffectedVolumes(List<String> names) {
    public AffectedVolumes {
        names = names.stream().distinct().toList();
    }

    /// Returns the volumes affected by a move to another node: all volumes of `group`, which must stay together.
    public static AffectedVolumes ofMove(VolumeClaims.Group group) {
        return new AffectedVolumes(List.copyOf(group.names()));
    }

    /// Returns the `mounted` volumes, plus all volumes that must share a node with these. A mounting service's
    /// labels and placement affect this whole set.
    public static AffectedVolumes ofMounts(Collection<String> mounted, View view) {
        Set<String> names = new TreeSet<>();
        for (String name : mounted) {
            if (!names.contains(name)) {
                names.addAll(VolumeClaims.group(name, view).names());
            }
        }
        return new AffectedVolumes(List.copyOf(names));
    }

    /// Returns the volumes that fail over together with `volume`. Volumes replicated together stay grouped even
    /// after the services were removed.
    public static AffectedVolumes ofFailover(Volume volume, View view) {
        return of(StandbyGroup.of(volume, view).map(StandbyGroup::volumes).orElse(List.of(volume)).stream());
    }

    /// Returns the volumes that are backed up together with `volume`, starting with that volume.
    public static AffectedVolumes ofBackup(Volume volume, View view) {
        return of(new AffectedVolumes(VolumeClaims.savedTogether(volume.name(), view))
                .volumes(view).stream().filter(other -> other.owner().equals(volume.owner())));
    }

    /// Returns the volumes of the last successful backup, which a verification restores.
    public static AffectedVolumes ofCheck(Volume volume, View view) {
        Optional<String> backup = volume.backups().lastGood().map(Volume.Outcome::id);
        return of(ofBackup(volume, view).volumes(view).stream()
                .filter(other ->
                        other.backups().lastGood().map(Volume.Outcome::id).equals(backup)));
    }

    /// Returns all volumes that take part in a volume's running transfer or backup, and so are affected by a
    /// cancellation. Includes volumes that no longer share a task with the given volume.
    public static AffectedVolumes ofCancel(Volume volume, View view) {
        if (volume.transfer().isPresent()) {
            Volume.Transfer transfer = volume.transfer().get();
            return new AffectedVolumes(Stream.concat(
                            view.volumesInTransfer(transfer.id()).stream().map(Volume::name),
                            transfer.backup().stream().flatMap(restore -> restore.together().stream()))
                    .toList());
        }
        return volume.backups()
                .current()
                .map(run -> ofRun(volume, run.id(), view))
                .orElse(of(Stream.of(volume)));
    }

    /// Returns the volumes on this volume's node that take part in the backup or verification with this id.
    public static AffectedVolumes ofRun(Volume volume, String id, View view) {
        return of(volume.owner().map(view::volumesOn).orElse(List.of(volume)).stream()
                .filter(other -> other.backups().current().map(Volume.Run::id).equals(Optional.of(id))));
    }

    /// Collects the names of these volumes, without duplicates.
    private static AffectedVolumes of(Stream<Volume> volumes) {
        return new AffectedVolumes(volumes.map(Volume::name).toList());
    }

    /// Looks up the affected volumes in the cluster state. Skips volumes that are not recorded there as pinned to
    /// a node.
    public List<Volume> volumes(View view) {
        return names.stream().flatMap(name -> view.volumeNamed(name).stream()).toList();
    }

    /// Returns each service that mounts any of the volumes, once.
    public List<Service> services(View view) {
        Set<Id<Service>> ids = new TreeSet<>();
        for (String name : names) {
            view.mounts().usersOf(name).forEach(user -> ids.add(user.service()));
        }
        return ids.stream().map(view.services()::require).toList();
    }
}
