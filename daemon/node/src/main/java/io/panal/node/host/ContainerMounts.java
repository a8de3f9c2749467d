package io.panal.node.host;

import static io.panal.node.host.ContainerVolumes.normalizeTarget;

import io.panal.api.host.HostConfig;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.VolumeUse;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Volumes;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.StoredImage;
import io.panal.kernel.system.KernelVersion;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Plans the mounts of a new container: `-v`, `--mount`, `--tmpfs`, and the volumes that the image declares.
///
/// An instance serves one create request.
final class ContainerMounts {
    private static final ContainerSpec.Mount.BindOptions DEFAULT_BIND_OPTIONS =
            new ContainerSpec.Mount.BindOptions("", false, false, false, false);

    /// Limits the volumes that an image may declare, because each volume costs every container a directory and a
    /// disk write.
    private static final int IMAGE_VOLUMES_MAX = 256;

    private final ContainerVolumes volumes;
    /// Resolves the container named in `--volumes-from`.
    private final ContainerLookup lookup;
    /// Resolves the source of `--mount type=image`.
    private final ImageNames images;
    /// The owner of the new container, which decides the images that may be mounted.
    private final Owner owner;
    /// The new anonymous volumes, to remove again if the container's creation fails.
    private final List<Volumes.Volume> createdAnonymousVolumes = new ArrayList<>();

    /// The names of the anonymous volumes that the container takes over, by normalized mount target.
    private Map<String, String> inherited = Map.of();

    ContainerMounts(ContainerVolumes volumes, ContainerLookup lookup, ImageNames images, Owner owner) {
        this.owner = owner;
        this.images = images;
        this.volumes = volumes;
        this.lookup = lookup;
    }

    /// Makes [#plan] mount existing volumes in the place of new anonymous ones.
    ///
    /// @param names the volumes' names, by normalized mount target
    void inherit(Map<String, String> names) {
        inherited = names;
    }

    /// Returns the volume that the container takes over at a mount target, if any.
    private Optional<Volumes.Volume> findInherited(String target) throws IOException {
        String name = inherited.get(normalizeTarget(target));
        return name == null ? Optional.empty() : volumes.find(name);
    }

    /// Returns all mounts of a container, and creates the volumes that are missing.
    ///
    /// @param prepared the mounts prepared by the daemon, which replace the request's mounts at the same target
    List<MountPlan> plan(ContainerDetails details, List<MountPlan> prepared, ImageConfiguration image)
            throws IOException {
        boolean isOfBuild = details.origin().owner() instanceof Owner.Build;
        int volumeCount = Math.max(
                image.volumes().size(), isOfBuild ? details.config().volumes().size() : 0);
        if (volumeCount > IMAGE_VOLUMES_MAX) {
            throw ContainersException.invalid("the image asks for %d volumes, and may ask for at most %d"
                    .formatted(volumeCount, IMAGE_VOLUMES_MAX));
        }
        rejectNonLocalDriver(details, image);
        Map<String, MountPlan> mounts = new LinkedHashMap<>();
        HostConfig.Files files = details.hostConfig().files();
        for (String bind : files.binds()) {
            add(mounts, planMount(MountRules.parse(bind)));
        }
        for (ContainerSpec.Mount mount : files.mounts()) {
            add(mounts, planMount(mount));
        }
        for (var entry : files.tmpfs().entrySet()) {
            add(mounts, planTmpfs(entry.getKey(), entry.getValue()));
        }
        for (String from : files.volumesFrom()) {
            volumesFrom(from).forEach(mount -> mounts.putIfAbsent(normalizeTarget(mount.target()), mount));
        }
        prepared.forEach(mount -> mounts.put(normalizeTarget(mount.target()), mount));
        for (String target : details.config().volumes().keySet()) {
            addAnonymousIfAbsent(mounts, target);
        }
        // The builder decides which volumes its commands get.
        for (String target : isOfBuild ? List.<String>of() : image.volumes()) {
            if (!(details.origin().owner().isOfService() && isInNamedVolume(normalizeTarget(target), mounts))) {
                addAnonymousIfAbsent(mounts, target);
            }
        }
        return List.copyOf(mounts.values());
    }

    /// Returns whether a container path lies inside a writable named volume, judging by the nearest mount above
    /// the path.
    ///
    /// A task gets no anonymous volume at such a path, because that volume would take the service's data out of
    /// the named one.
    private static boolean isInNamedVolume(String path, Map<String, MountPlan> mounts) {
        return mounts.entrySet().stream()
                .filter(above -> path.startsWith(above.getKey() + "/"))
                .max(Comparator.comparingInt(above -> above.getKey().length()))
                .filter(above -> above.getValue() instanceof MountPlan.Volume volume
                        && !volume.anonymous()
                        && !volume.readOnly())
                .isPresent();
    }

    /// Rejects a `--volume-driver` other than `local`, but only if `-v` or the image needs a volume.
    private static void rejectNonLocalDriver(ContainerDetails details, ImageConfiguration image)
            throws ContainersException {
        HostConfig.Files files = details.hostConfig().files();
        boolean hasAnonymous =
                !details.config().volumes().isEmpty() || !image.volumes().isEmpty();
        Optional<Volumes.RequestedVolume> wish = files.binds().stream()
                .filter(bind -> !bind.startsWith("/") || !bind.contains(":"))
                .map(bind -> bind.split(":", 2)[0])
                .findFirst()
                .or(() -> hasAnonymous ? Optional.of("volume") : Optional.empty())
                .map(name -> new Volumes.RequestedVolume(name, files.volumeDriver(), Map.of(), ""))
                .filter(first -> !first.isLocal());
        if (wish.isPresent()) {
            throw ContainersException.missing(wish.get().findError().orElseThrow());
        }
    }

    /// Removes the anonymous volumes that [#plan] has created, except for volumes that an existing container uses.
    void discard(List<Container> existing) throws IOException {
        for (Volumes.Volume volume : createdAnonymousVolumes) {
            String data = volume.data().toString();
            if (existing.stream().noneMatch(container -> Volumes.isUsedBy(container, data))) {
                volumes.remove(volume.name());
            }
        }
    }

    /// Returns the volumes and bind mounts of another container, for `--volumes-from`.
    ///
    /// @param from the container's name or ID, optionally followed by `:ro` for read-only mounts, or by `:rw`
    private List<MountPlan> volumesFrom(String from) throws ContainersException {
        boolean readOnly = MountRules.isReadOnlyVolumesFrom(from);
        return lookup.requireReferenced(from.split(":", 2)[0]).plan().mounts().stream()
                .<MountPlan>flatMap(mount -> switch (mount) {
                    case MountPlan.Volume volume ->
                        Stream.of(new MountPlan.Volume(
                                volume.source(),
                                volume.target(),
                                readOnly || volume.readOnly(),
                                volume.copy(),
                                volume.subpath(),
                                volume.anonymous()));
                    case MountPlan.Bind bind -> Stream.of(readOnly ? bind.asReadOnly() : bind);
                    case MountPlan.Image image -> Stream.of(image);
                    case MountPlan.Memory _ -> Stream.empty();
                })
                .toList();
    }

    /// Returns the mount for a `--tmpfs` option.
    ///
    /// @param options the mount(8) options, separated by commas
    private static MountPlan planTmpfs(String target, String options) {
        return new MountPlan.Memory(target, 0, 0, options.isEmpty() ? List.of() : List.of(options.split(",")));
    }

    /// Adds a mount to a map keyed by normalized target, and rejects an invalid or duplicate target.
    private static void add(Map<String, MountPlan> mounts, MountPlan mount) throws ContainersException {
        MountRules.checkTarget(mount.target());
        if (mounts.putIfAbsent(normalizeTarget(mount.target()), mount) != null) {
            throw ContainersException.invalid("Duplicate mount point: " + mount.target());
        }
    }

    /// Creates an anonymous volume for a container path that has no mount yet.
    private void addAnonymousIfAbsent(Map<String, MountPlan> mounts, String target) throws IOException {
        if (!mounts.containsKey(normalizeTarget(target))) {
            add(mounts, createAnonymousVolume(normalizeTarget(target)));
        }
    }

    private MountPlan createAnonymousVolume(String target) throws IOException {
        Optional<Volumes.Volume> existing = findInherited(target);
        Volumes.Volume volume = existing.isPresent()
                ? existing.get()
                : volumes.ensure(Volumes.RequestedVolume.of(Volumes.randomName()), Map.of());
        if (existing.isEmpty()) {
            createdAnonymousVolumes.add(volume);
        }
        return new MountPlan.Volume(volume.data().toString(), target, false, true, Optional.empty(), true);
    }

    /// Returns whether a bind mount's source exists.
    ///
    /// @param creates whether to first create a missing source as a directory
    private static boolean exists(Path source, boolean creates) throws IOException {
        if (creates && !Files.exists(source)) {
            Files.createDirectories(source);
        }
        return Files.exists(source);
    }

    /// Returns whether mounts nested in a bind source are omitted, left writable, or treated like the bind mount.
    private static MountPlan.Submounts submountMode(ContainerSpec.Mount.BindOptions options)
            throws ContainersException {
        if (options.readOnlyForceRecursive() && !KernelVersion.ofHost().hasRecursiveReadOnly()) {
            throw ContainersException.invalid(
                    "ReadOnlyForceRecursive needs Linux 5.12 or later: this kernel would leave submounts writable");
        }
        if (options.nonRecursive()) {
            return MountPlan.Submounts.ABSENT;
        }
        return options.readOnlyNonRecursive() ? MountPlan.Submounts.WRITABLE : MountPlan.Submounts.SAME;
    }

    /// Resolves `--mount type=image` to a stored image's layers.
    private MountPlan planImageMount(ContainerSpec.Mount mount) throws IOException {
        String subpath = mount.imageOptions()
                .map(ContainerSpec.Mount.ImageOptions::subpath)
                .orElse("");
        StoredImage image = images.require(mount.source());
        image.requireUsableBy(owner, mount.source());
        return new MountPlan.Image(
                mount.source(),
                image.digest(),
                image.layers().isEmpty() ? "" : image.layers().getLast().chain(),
                mount.target(),
                subpath.isEmpty() ? Optional.empty() : Optional.of(subpath));
    }

    /// Converts a requested mount of any type to a plan.
    ///
    /// @param mount a mount that [MountRules] has validated
    private MountPlan planMount(ContainerSpec.Mount mount) throws IOException {
        return switch (mount.type()) {
            case "bind" -> planBindMount(mount, mount.bindOptions().orElse(DEFAULT_BIND_OPTIONS));
            case "volume" -> planVolumeMount(mount);
            case "image" -> planImageMount(mount);
            case "tmpfs" -> planTmpfs(mount);
            default -> throw new IllegalStateException("unchecked type of mount: " + mount.type());
        };
    }

    /// Converts `--mount type=tmpfs` to the runtime's mount description.
    private static MountPlan planTmpfs(ContainerSpec.Mount mount) {
        var options = mount.tmpfsOptions().orElse(new ContainerSpec.Mount.TmpfsOptions(0, 0, List.of()));
        List<String> words = new ArrayList<>();
        options.options().forEach(pair -> words.add(String.join("=", pair)));
        if (mount.readOnly()) {
            words.add("ro");
        }
        return new MountPlan.Memory(mount.target(), options.sizeBytes(), options.mode(), words);
    }

    /// Validates a bind mount's source path and propagation, and returns the runtime's mount description.
    private MountPlan planBindMount(ContainerSpec.Mount mount, ContainerSpec.Mount.BindOptions options)
            throws IOException {
        Path source = volumes.resolveBindSource(mount.source());
        Path root = volumes.dataRoot();
        boolean overlaps = source.normalize().startsWith(root) || root.startsWith(source.normalize());
        if (overlaps && !List.of("", "rslave", "rshared").contains(options.propagation())) {
            throw ContainersException.invalid(
                    "invalid mount config: must use either propagation mode \"rslave\" or \"rshared\" when mount source is within the daemon root, daemon root: \"%s\", bind mount source: \"%s\", propagation: \"%s\""
                            .formatted(root, mount.source(), options.propagation()));
        }
        MountProbes.requireResponsive(source);
        if (!SingleUseThread.run(() -> exists(source, options.createMountpoint()))) {
            throw ContainersException.invalid(
                    "invalid mount config for type \"bind\": bind source path does not exist: " + mount.source());
        }
        return new MountPlan.Bind(
                source.toString(),
                mount.target(),
                mount.readOnly(),
                options.propagation(),
                Optional.of(submountMode(options)),
                Optional.of(overlaps));
    }

    /// Creates the requested volume if missing, and returns the runtime's mount description.
    private MountPlan planVolumeMount(ContainerSpec.Mount mount) throws IOException {
        var request = Volumes.RequestedVolume.of(mount.source(), mount.volumeOptions());
        Map<String, String> labels = mount.volumeOptions()
                .map(ContainerSpec.Mount.VolumeOptions::labels)
                .orElse(Map.of());
        boolean mayInherit = mount.source().isEmpty()
                && request.isLocal()
                && request.options().isEmpty()
                && VolumeUse.allowsPinning(labels);
        Optional<Volumes.Volume> existing = mayInherit ? findInherited(mount.target()) : Optional.empty();
        if (existing.isPresent()) {
            return request.toMountPlan(existing.get(), mount);
        }
        Volumes.Volume volume = volumes.ensure(request, labels);
        if (mount.source().isEmpty()) {
            createdAnonymousVolumes.add(volume);
        }
        return request.toMountPlan(volume, mount);
    }
}
