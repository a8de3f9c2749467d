package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.KernelVersion;
import io.panal.containers.specification.Volumes;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.StoredImage;
import io.panal.core.host.HostConfig;
import io.panal.core.model.ContainerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mounts of a container: `-v`, `--mount`, `--tmpfs`, and the volumes that its image asks for.
///
/// An instance serves one request.
final class ContainerMounts {
    /// Options that may follow the target of a bind mount.
    private static final Pattern OPTION =
            Pattern.compile("ro|rw|z|Z|nocopy|r?(private|shared|slave)|consistent|cached|delegated");

    private static final ContainerSpec.Mount.BindOptions USUAL =
            new ContainerSpec.Mount.BindOptions("", false, false, false, false);

    /// Each costs a directory and a write to the disk, for each container.
    private static final int MOST_IMAGE_VOLUMES = 256;

    private final ContainerVolumes volumes;
    private final ContainerLookup lookup;
    private final ImageNames images;
    private final List<Volumes.Volume> anonymous = new ArrayList<>();

    ContainerMounts(ContainerVolumes volumes, ContainerLookup lookup, ImageNames images) {
        this.images = images;
        this.volumes = volumes;
        this.lookup = lookup;
    }

    /// @param prepared by the daemon; they replace mounts of the request at the same place
    List<MountPlan> of(ContainerDetails details, List<MountPlan> prepared, ImageConfiguration image)
            throws IOException {
        if (image.volumes().size() > MOST_IMAGE_VOLUMES) {
            throw ContainersException.invalid("the image asks for %d volumes, and may ask for at most %d"
                    .formatted(image.volumes().size(), MOST_IMAGE_VOLUMES));
        }
        refuseOtherDriver(details, image);
        Map<String, MountPlan> mounts = new LinkedHashMap<>();
        HostConfig.Files files = details.hostConfig().files();
        for (String bind : files.binds()) {
            MountPlan mount = bind(bind);
            Optional<String> mistake = mistake(mount);
            if (mistake.isPresent()) {
                String type = mount instanceof MountPlan.Bind ? "bind" : "volume";
                throw ContainersException.invalid(
                        "invalid volume specification: '%s': invalid mount config for type \"%s\": %s"
                                .formatted(bind, type, mistake.get()));
            }
            add(mounts, mount);
        }
        for (ContainerSpec.Mount mount : files.mounts()) {
            add(mounts, mount(mount));
        }
        for (var entry : files.tmpfs().entrySet()) {
            add(mounts, memory(entry.getKey(), entry.getValue()));
        }
        for (String from : files.volumesFrom()) {
            others(from).forEach(mount -> mounts.putIfAbsent(place(mount.target()), mount));
        }
        prepared.forEach(mount -> mounts.put(place(mount.target()), mount));
        for (String target : details.config().volumes().keySet()) {
            anonymous(mounts, target);
        }
        // What a command of a build writes there belongs to the image, as with BuildKit.
        for (String target : details.origin().owner() instanceof Owner.Build ? List.<String>of() : image.volumes()) {
            anonymous(mounts, target);
        }
        return List.copyOf(mounts.values());
    }

    /// `--volume-driver` matters only if `-v` or the image asks for a volume.
    private static void refuseOtherDriver(ContainerDetails details, ImageConfiguration image)
            throws ContainersException {
        HostConfig.Files files = details.hostConfig().files();
        boolean hasAnonymous =
                !details.config().volumes().isEmpty() || !image.volumes().isEmpty();
        Optional<Volumes.Wish> wish = files.binds().stream()
                .filter(bind -> !bind.startsWith("/") || !bind.contains(":"))
                .map(bind -> bind.split(":", 2)[0])
                .findFirst()
                .or(() -> hasAnonymous ? Optional.of("volume") : Optional.empty())
                .map(name -> new Volumes.Wish(name, files.volumeDriver(), Map.of(), ""))
                .filter(first -> !first.isLocal());
        if (wish.isPresent()) {
            throw ContainersException.missing(wish.get().refusal().orElseThrow());
        }
    }

    /// Removes the anonymous volumes that [#of] has created, unless one of these containers uses them.
    void discard(List<Container> existing) throws IOException {
        for (Volumes.Volume volume : anonymous) {
            String data = volume.data().toString();
            if (existing.stream().noneMatch(container -> ContainerVolumes.uses(container, data))) {
                volumes.remove(volume.name());
            }
        }
    }

    /// Returns the volumes and bind mounts of another container.
    ///
    /// @param from its name or id, optionally followed by `:ro` to mount them read-only, or by `:rw`
    private List<MountPlan> others(String from) throws ContainersException {
        String[] parts = from.split(":", 2);
        if (parts.length == 2 && !List.of("ro", "rw", "z", "Z").contains(parts[1])) {
            throw ContainersException.invalid("invalid mode for volumes-from: " + parts[1]);
        }
        boolean readOnly = parts.length == 2 && parts[1].equals("ro");
        return lookup.beside(parts[0]).plan().mounts().stream()
                .<MountPlan>flatMap(mount -> switch (mount) {
                    case MountPlan.Volume own ->
                        Stream.of(new MountPlan.Volume(
                                own.source(),
                                own.target(),
                                readOnly || own.readOnly(),
                                own.copy(),
                                own.subpath(),
                                own.anonymous()));
                    case MountPlan.Bind own ->
                        Stream.of(new MountPlan.Bind(
                                own.source(),
                                own.target(),
                                readOnly || own.readOnly(),
                                own.propagation(),
                                own.below()));
                    case MountPlan.Image own -> Stream.of(own);
                    case MountPlan.Memory _ -> Stream.empty();
                })
                .toList();
    }

    /// @param options mount(8) options, separated by commas
    private static MountPlan memory(String target, String options) {
        return new MountPlan.Memory(target, 0, 0, options.isEmpty() ? List.of() : List.of(options.split(",")));
    }

    private static Optional<String> mistake(MountPlan mount) {
        String target = mount.target();
        if (!target.startsWith("/")) {
            return Optional.of("invalid mount path: '%s' mount path must be absolute".formatted(target));
        }
        if (target.indexOf(0) >= 0 || target.length() >= 4096) {
            return Optional.of("invalid mount path: it contains a zero byte, or has more than 4095 characters");
        }
        return place(target).equals("/")
                ? Optional.of("invalid specification: destination can't be '/'")
                : Optional.empty();
    }

    private static void add(Map<String, MountPlan> mounts, MountPlan mount) throws ContainersException {
        Optional<String> mistake = mistake(mount);
        if (mistake.isPresent()) {
            throw ContainersException.invalid(mistake.get());
        }
        if (mounts.putIfAbsent(place(mount.target()), mount) != null) {
            throw ContainersException.invalid("Duplicate mount point: " + mount.target());
        }
    }

    /// A target in one spelling: `/data/` must hide an image's `VOLUME /data`, or the data would land in an
    /// anonymous volume. An image may also name a relative path.
    private static String place(String target) {
        return target.indexOf(0) >= 0
                ? target
                : Path.of("/").resolve(target).normalize().toString();
    }

    private void anonymous(Map<String, MountPlan> mounts, String target) throws IOException {
        if (!mounts.containsKey(place(target))) {
            add(mounts, fresh(place(target)));
        }
    }

    private MountPlan fresh(String target) throws IOException {
        Volumes.Volume volume = volumes.ensure(Volumes.Wish.of(Volumes.freshName()), Map.of());
        anonymous.add(volume);
        return new MountPlan.Volume(volume.data().toString(), target, false, true, Optional.empty(), true);
    }

    /// Reads `source:target[:options]`; a source that is not a path is a volume's name.
    private MountPlan bind(String text) throws IOException {
        String[] parts = text.split(":", 3);
        if (parts.length == 1) {
            return fresh(parts[0]);
        }
        List<String> options = parts.length == 3 ? List.of(parts[2].split(",")) : List.of();
        if (!options.stream().allMatch(option -> OPTION.matcher(option).matches())) {
            throw ContainersException.invalid("invalid mode: " + parts[2]);
        }
        boolean readOnly = options.contains("ro");
        if (parts[0].startsWith("/")) {
            // With `-v`, dockerd creates a missing directory.
            Path source = volumes.found(parts[0]);
            Files.createDirectories(existing(source));
            return new MountPlan.Bind(source.toString(), parts[1], readOnly, propagation(options));
        }
        var wish = Volumes.Wish.of(parts[0]);
        String data = volumes.ensure(wish, Map.of()).data().toString();
        return new MountPlan.Volume(data, parts[1], readOnly, !options.contains("nocopy"), Optional.empty(), false);
    }

    /// Returns the path if it is missing, otherwise the root: creating that has no effect, even if the path is a
    /// file.
    private static Path existing(Path path) {
        return Files.exists(path) ? Path.of("/") : path;
    }

    private static String propagation(List<String> options) {
        return options.stream()
                .filter(option -> option.endsWith("private") || option.endsWith("shared") || option.endsWith("slave"))
                .findFirst()
                .orElse("");
    }

    private static MountPlan.Below below(ContainerSpec.Mount.BindOptions options) throws ContainersException {
        if (options.readOnlyForceRecursive() && !KernelVersion.hasDeepReadOnly()) {
            throw ContainersException.invalid(
                    "ReadOnlyForceRecursive needs Linux 5.12 or later: this kernel would leave submounts writable");
        }
        if (options.nonRecursive()) {
            return MountPlan.Below.ABSENT;
        }
        return options.readOnlyNonRecursive() ? MountPlan.Below.WRITABLE : MountPlan.Below.SAME;
    }

    private MountPlan image(ContainerSpec.Mount mount) throws IOException {
        String subpath = mount.imageOptions()
                .map(ContainerSpec.Mount.ImageOptions::subpath)
                .orElse("");
        if (mount.source().isEmpty()) {
            throw wrong(mount, "field Source must not be empty");
        }
        if (!subpath.isEmpty() && !isWithin(Path.of(subpath))) {
            throw wrong(mount, "subpath must be a relative path within the volume");
        }
        StoredImage image = images.require(mount.source());
        return new MountPlan.Image(
                mount.source(),
                image.digest(),
                image.layers().isEmpty() ? "" : image.layers().getLast().chain(),
                mount.target(),
                subpath.isEmpty() ? Optional.empty() : Optional.of(subpath));
    }

    private static boolean isWithin(Path subpath) {
        return !subpath.isAbsolute() && !subpath.normalize().startsWith("..");
    }

    private static ContainersException wrong(ContainerSpec.Mount mount, String why) {
        return ContainersException.invalid("invalid mount config for type \"%s\": %s".formatted(mount.type(), why));
    }

    private MountPlan mount(ContainerSpec.Mount mount) throws IOException {
        if (mount.imageOptions().isPresent() && !mount.type().equals("image")) {
            throw wrong(mount, "field ImageOptions must not be specified");
        }
        return switch (mount.type()) {
            case "bind" -> bind(mount, mount.bindOptions().orElse(USUAL));
            case "volume" -> volume(mount);
            case "image" -> image(mount);
            case "tmpfs" -> {
                if (!mount.source().isEmpty()) {
                    throw wrong(mount, "field Source must not be specified");
                }
                var options = mount.tmpfsOptions().orElse(new ContainerSpec.Mount.TmpfsOptions(0, 0, List.of()));
                yield new MountPlan.Memory(
                        mount.target(),
                        options.sizeBytes(),
                        options.mode(),
                        options.options().stream()
                                .map(pair -> String.join("=", pair))
                                .toList());
            }
            default -> throw wrong(mount, "mount type unknown");
        };
    }

    private MountPlan bind(ContainerSpec.Mount mount, ContainerSpec.Mount.BindOptions options) throws IOException {
        if (!mount.source().startsWith("/")) {
            throw wrong(
                    mount,
                    mount.source().isEmpty()
                            ? "field Source must not be empty"
                            : "invalid mount path: '%s' mount path must be absolute".formatted(mount.source()));
        }
        Path source = volumes.found(mount.source());
        if (options.createMountpoint()) {
            Files.createDirectories(existing(source));
        }
        if (!Files.exists(source)) {
            throw ContainersException.invalid(
                    "invalid mount config for type \"bind\": bind source path does not exist: " + mount.source());
        }
        return new MountPlan.Bind(
                source.toString(),
                mount.target(),
                mount.readOnly(),
                options.propagation(),
                Optional.of(below(options)));
    }

    private MountPlan volume(ContainerSpec.Mount mount) throws IOException {
        var wish = Volumes.Wish.of(mount.source(), mount.volumeOptions());
        Map<String, String> labels = mount.volumeOptions()
                .map(ContainerSpec.Mount.VolumeOptions::labels)
                .orElse(Map.of());
        Volumes.Volume volume = volumes.ensure(wish, labels);
        if (mount.source().isEmpty()) {
            anonymous.add(volume);
        }
        return wish.mounted(volume, mount);
    }
}
