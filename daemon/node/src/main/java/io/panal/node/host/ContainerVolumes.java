package io.panal.node.host;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.VolumeUse;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.InheritanceMark;
import io.panal.containers.specification.KnownMounts;
import io.panal.containers.specification.Volumes;
import io.panal.core.access.Stacks;
import io.panal.core.volume.DerivedNames;
import io.panal.core.volume.PremadeVolumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Creates and removes the volumes of containers, and publishes volume events. An anonymous volume is removed with
/// the container, unless a service passes its files on.
public final class ContainerVolumes {

    private final Volumes volumes;
    /// Receives the volume events for `docker events`.
    private final EventFeed events;

    /// The swarm's callbacks that protect and track node-bound volumes; empty outside a swarm.
    private volatile Optional<PinnedVolumeHooks> pins = Optional.empty();

    /// Tells whether a service may still need its anonymous volumes. Without orders, each may.
    private volatile Predicate<Id<Service>> neededServices = _ -> true;

    /// The callbacks through which the swarm protects and tracks pinned volumes, the service volumes that are
    /// bound to this node.
    public interface PinnedVolumeHooks {
        /// Returns the reason why a user may not remove a volume; empty if the removal is allowed.
        Optional<String> removalBlocker(String name) throws IOException;

        /// Notifies the swarm that a user is about to remove a volume on purpose.
        void onUserRemoval(String name) throws IOException;

        /// Notifies the swarm that a named volume was created or removed. Must not block.
        void onVolumesChanged();
    }

    /// Sets the callbacks through which the swarm tracks the volumes bound to this node, and can forbid a removal.
    ///
    /// @param swarm the callbacks; empty while this node is in no swarm
    public void setPinHooks(Optional<PinnedVolumeHooks> swarm) {
        pins = swarm;
    }

    /// Returns the reason why the swarm forbids a user to remove a volume that no container uses; empty if the
    /// removal is allowed.
    public Optional<String> removalBlocker(String name) throws IOException {
        Optional<PinnedVolumeHooks> swarm = pins;
        return swarm.isEmpty() ? Optional.empty() : swarm.get().removalBlocker(name);
    }

    /// Sets the test of whether a service may still need its anonymous volumes.
    public void setNeededServices(Predicate<Id<Service>> isNeeded) {
        neededServices = isNeeded;
    }

    /// Returns whether a prune must skip an anonymous volume, because its service still exists.
    public boolean isKeptForService(Volumes.Volume volume) throws IOException {
        return InheritanceMark.read(volume)
                .filter(mark -> mark.state() != InheritanceMark.State.DISCARDED && neededServices.test(mark.service()))
                .isPresent();
    }

    /// Returns the volume with this name, if any.
    public Optional<Volumes.Volume> find(String name) throws IOException {
        return volumes.find(name);
    }

    /// Returns all volumes of this host.
    public List<Volumes.Volume> list() throws IOException {
        return volumes.list();
    }

    /// Converts a mount target to a normalized absolute path.
    ///
    /// `/data/` must override an image's `VOLUME /data`, or the data would be written to an anonymous volume. An
    /// image may also declare a relative path.
    public static String normalizeTarget(String target) {
        return target.indexOf(0) >= 0
                ? target
                : Path.of("/").resolve(target).normalize().toString();
    }

    /// Removes a volume on a user's request. Unlike [#remove], also makes the swarm drop the volume's record.
    public void removeByUser(String name) throws IOException {
        Optional<PinnedVolumeHooks> swarm = pins;
        if (swarm.isPresent()) {
            swarm.get().onUserRemoval(name);
        }
        remove(name);
    }

    /// Publishes a volume event, and notifies the swarm if the volume is named.
    private void publish(String action, String name) {
        events.publishVolume(action, name);
        if (!Volumes.isAnonymous(name)) {
            pins.ifPresent(PinnedVolumeHooks::onVolumesChanged);
        }
    }

    /// Wraps this host's volume store, and publishes each creation and removal to `events`.
    public ContainerVolumes(Volumes volumes, EventFeed events) {
        this.volumes = volumes;
        this.events = events;
    }

    /// Resolves the source of a bind mount to a path on this host.
    Path resolveBindSource(String source) throws IOException {
        return volumes.resolveBindSource(source);
    }

    /// Returns the daemon's data directory.
    Path dataRoot() {
        return volumes.dataRoot();
    }

    /// Verifies that the host file systems behind a task's mounts are mounted and responsive, and records the
    /// mount points. See [KnownMounts#checkAndRecord].
    ///
    /// @return whether any bind-mounted data is on a local disk of this host
    public boolean requireMounted(List<ContainerSpec.Mount> mounts) throws IOException {
        return new KnownMounts(volumes).checkAndRecord(mounts);
    }

    /// Verifies that the source path of a bind mount exists, on a file system that is still mounted. See
    /// [KnownMounts#requireSource].
    public void requireSource(String path) throws IOException {
        new KnownMounts(volumes).requireSource(resolveBindSource(path));
    }

    /// Returns whether any mounted volume has driver options, so that mounting may wait for a server. See
    /// [KnownMounts#hasDriverOptions].
    public boolean hasDriverOptions(List<ContainerSpec.Mount> mounts) throws IOException {
        return new KnownMounts(volumes).hasDriverOptions(mounts);
    }

    /// Verifies that a task gets no plain volume in place of those that other nodes have with driver options.
    ///
    /// @throws ContainersException if such a volume is plain here, or is missing and its mount has no options
    public void requirePremade(List<String> names, List<ContainerSpec.Mount> mounts) throws IOException {
        for (ContainerSpec.Mount mount : mounts) {
            if (!names.contains(mount.source())) {
                continue;
            }
            Optional<Volumes.Volume> volume = volumes.find(mount.source());
            if (!volume.map(Volumes.Volume::hasOwnFileSystem).orElse(!VolumeUse.isNamedAndLocal(mount))) {
                throw ContainersException.invalid(PremadeVolumes.describeAbsence(mount.source(), volume.isPresent()));
            }
        }
    }

    /// Ensures that a deployer's task mounts only a plain volume of the task's stack, and creates a missing
    /// volume.
    ///
    /// Driver options could turn a volume into any directory of the host.
    ///
    /// @throws ContainersException if only an administrator's service may mount the volume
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

    /// Returns the requested volume. A missing volume is created, with an event; an existing volume keeps the old
    /// labels.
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

    /// Deletes a volume with all files, and publishes an event. Does nothing if the volume does not exist.
    public void remove(String name) throws IOException {
        if (volumes.find(name).isPresent()) {
            volumes.remove(name);
            publish("destroy", name);
        }
    }

    /// Removes those anonymous volumes of a removed container that no other container uses, and no service keeps.
    void removeAnonymous(Container removed, Supplier<List<Container>> others) throws IOException {
        for (MountPlan mount : removed.plan().mounts()) {
            if (mount instanceof MountPlan.Volume volume
                    && volume.anonymous()
                    && others.get().stream().noneMatch(other -> Volumes.isUsedBy(other, volume.source()))) {
                String name = Volumes.nameOf(Path.of(volume.source()));
                Optional<Volumes.Volume> found = volumes.find(name);
                if (found.isPresent() && !outlivesContainers(found.get())) {
                    remove(name);
                }
            }
        }
    }

    private static boolean outlivesContainers(Volumes.Volume volume) throws IOException {
        return InheritanceMark.read(volume)
                .filter(mark -> mark.outlivesContainers(volume))
                .isPresent();
    }
}
