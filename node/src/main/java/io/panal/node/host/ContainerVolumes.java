package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.KnownMounts;
import io.panal.containers.specification.Volumes;
import io.panal.core.access.Stacks;
import io.panal.core.model.ContainerSpec;
import io.panal.core.volume.DerivedNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The volumes of containers. Anonymous volumes are removed with their container.
public final class ContainerVolumes {

    private final Volumes volumes;
    private final EventFeed events;

    private volatile Optional<PinnedVolumeHooks> pins = Optional.empty();

    /// The swarm's part in this host's volumes.
    public interface PinnedVolumeHooks {
        /// Why a user may not remove a volume; empty if they may.
        Optional<String> removalBlocker(String name) throws IOException;

        /// A user removes a volume on purpose.
        void onUserRemoval(String name) throws IOException;

        /// A named volume was created or removed. Must not block.
        void onVolumesChanged();
    }

    /// @param swarm empty while this node is in no swarm
    public void setPinHooks(Optional<PinnedVolumeHooks> swarm) {
        pins = swarm;
    }

    /// Why a user may not remove a volume that no container uses; empty if they may.
    public Optional<String> removalBlocker(String name) throws IOException {
        Optional<PinnedVolumeHooks> swarm = pins;
        return swarm.isEmpty() ? Optional.empty() : swarm.get().removalBlocker(name);
    }

    /// As [#remove], for a user: the swarm then forgets the volume too.
    public void removeByUser(String name) throws IOException {
        Optional<PinnedVolumeHooks> swarm = pins;
        if (swarm.isPresent()) {
            swarm.get().onUserRemoval(name);
        }
        remove(name);
    }

    private void publish(String action, String name) {
        events.publishVolume(action, name);
        if (!Volumes.isAnonymous(name)) {
            pins.ifPresent(PinnedVolumeHooks::onVolumesChanged);
        }
    }

    public ContainerVolumes(Volumes volumes, EventFeed events) {
        this.volumes = volumes;
        this.events = events;
    }

    /// Finds the source of a bind mount on this host.
    Path resolveBindSource(String source) throws IOException {
        return volumes.resolveBindSource(source);
    }

    Path dataRoot() {
        return volumes.dataRoot();
    }

    /// See [KnownMounts#checkAndRecord].
    public boolean requireMounted(List<ContainerSpec.Mount> mounts) throws IOException {
        return new KnownMounts(volumes).checkAndRecord(mounts);
    }

    /// See [KnownMounts#requireSource].
    public void requireSource(String path) throws IOException {
        new KnownMounts(volumes).requireSource(resolveBindSource(path));
    }

    /// See [KnownMounts#hasDriverOptions].
    public boolean hasDriverOptions(List<ContainerSpec.Mount> mounts) throws IOException {
        return new KnownMounts(volumes).hasDriverOptions(mounts);
    }

    /// Creates the volume that a deployer's task mounts as its stack's, or checks the one that this host has:
    /// options can make that a directory of the host.
    public void requireStackVolume(ContainerSpec.Mount mount) throws IOException {
        Map<String, String> labels = mount.volumeOptions()
                .map(ContainerSpec.Mount.VolumeOptions::labels)
                .orElse(Map.of());
        // A copy keeps the stack's label, and an older leader may have admitted its name.
        if (!Stacks.of(labels).isEmpty() && DerivedNames.isCopy(mount.source())) {
            throw ContainersException.invalid(
                    "volume %s is a copy that a move or restore has left: only an administrator's service may mount it"
                            .formatted(mount.source()));
        }
        var request = Volumes.RequestedVolume.of(mount.source(), mount.volumeOptions());
        if (Volumes.isValidName(mount.source())
                && !Stacks.of(labels).isEmpty()
                && request.isLocal()
                && request.options().isEmpty()) {
            Volumes.Volume found = ensure(request, labels);
            if (!Stacks.of(found.labels()).equals(Stacks.of(labels))
                    || !found.options().isEmpty()
                    || found.hasOwnFileSystem()) {
                throw ContainersException.invalid(
                        "volume %s of this node is no plain volume of stack %s: only an administrator's service may mount it"
                                .formatted(mount.source(), Stacks.of(labels)));
            }
        }
    }

    /// Returns the volume with this name. Creates it and publishes an event if it is missing; an existing volume
    /// keeps its labels.
    public Volumes.Volume ensure(Volumes.RequestedVolume request, Map<String, String> labels) throws IOException {
        Optional<String> reason = request.findError();
        if (reason.isPresent()) {
            throw request.isLocal()
                    ? ContainersException.invalid(reason.get())
                    : ContainersException.missing(reason.get());
        }
        String name = request.name();
        boolean known = volumes.find(name).isPresent();
        Map<String, String> all = new TreeMap<>(labels);
        if (Volumes.isAnonymous(name)) {
            all.put("com.docker.volume.anonymous", "");
        }
        Volumes.Volume volume = volumes.ensure(request, all);
        if (!known) {
            publish("create", name);
        }
        return volume;
    }

    /// Removes a volume with its files, and publishes an event.
    public void remove(String name) throws IOException {
        if (volumes.find(name).isPresent()) {
            volumes.remove(name);
            publish("destroy", name);
        }
    }

    /// Removes the anonymous volumes of a removed container, unless other containers use them.
    void removeAnonymous(Container removed, Supplier<List<Container>> others) throws IOException {
        for (MountPlan mount : removed.plan().mounts()) {
            if (mount instanceof MountPlan.Volume volume
                    && volume.anonymous()
                    && others.get().stream().noneMatch(other -> Volumes.isUsedBy(other, volume.source()))) {
                remove(Volumes.nameOf(Path.of(volume.source())));
            }
        }
    }
}
