package io.panal.api.model;

import io.panal.api.reason.PreflightText;
import io.panal.api.reason.VolumeCheckText;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The mount of a named local volume by a replica slot of a service.
///
/// Volumes with another driver or with driver options, such as NFS, are excluded. So are volumes whose name
/// depends on the task or the node.
///
/// @param name the volume's name, with placeholders expanded
/// @param isOfSlot whether the name contains the slot's number
/// @param isPinned whether the slot's tasks must run on the volume's node. False if a label says so, or if several
///     tasks of the service mount this name, and so get a volume on each node, as in Docker
/// @param mayFollow whether the mount is read-only, so that the task runs on the volume's node if another service
///     has pinned the volume
public record VolumeUse(
        String name,
        Map<String, String> labels,
        boolean isWritable,
        boolean isOfSlot,
        boolean isPinned,
        boolean mayFollow) {
    /// Limits how many characters longer a volume's name or label may become through template expansion. Managers
    /// keep the expanded text in memory for each replica.
    public static final int GROWTH_MAX = 512;

    /// Matches a valid volume name.
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]+");

    public VolumeUse {
        labels = Labels.of(labels, LabelPlace.VOLUME);
    }

    /// Returns the named local volumes that a slot of the service mounts.
    ///
    /// @param spec the service's current task template, or the spec of an existing task
    public static List<VolumeUse> of(Service service, TaskSpec spec, int slot) {
        List<ContainerSpec.Mount> mounts = spec.mounts();
        return mounts.isEmpty()
                ? List.of()
                : mounts.stream()
                        .flatMap(mount -> of(service, mount, slot).stream())
                        .toList();
    }

    /// Returns the volume mounts of each desired slot of the service; a single list if all slots mount the same
    /// volumes.
    public static List<List<VolumeUse>> bySlot(Service service) {
        TaskSpec spec = service.spec().taskTemplate();
        List<VolumeUse> first = of(service, spec, 1);
        if (first.stream().noneMatch(VolumeUse::isOfSlot)
                || !(service.spec().mode() instanceof ServiceSpec.Mode.Replicated mode)) {
            return List.of(first);
        }
        return IntStream.rangeClosed(1, Math.clamp(mode.count(), 1, Integer.MAX_VALUE))
                .mapToObj(slot -> of(service, spec, slot))
                .toList();
    }

    /// Returns the volume mounts of all desired slots of the service.
    public static Stream<VolumeUse> all(Service service) {
        return bySlot(service).stream().flatMap(List::stream);
    }

    /// Returns a warning for each volume whose changed driver options have no effect on existing copies.
    ///
    /// @param previous the driver options by volume name, before the update
    public static List<String> changedOptionsWarnings(
            String service, Map<String, Map<String, String>> previous, Map<String, Map<String, String>> next) {
        return previous.entrySet().stream()
                .filter(was -> !was.getKey().isEmpty()
                        && !next.getOrDefault(was.getKey(), was.getValue()).equals(was.getValue()))
                .map(was -> VolumeCheckText.KEEPS_DRIVER_OPTIONS.format(service, was.getKey()))
                .toList();
    }

    /// Returns the host directory behind a writable volume that has the driver option `o: bind`. Returns empty if
    /// a label says not to pin the volume to a node.
    public static Optional<String> writableBindDirectory(ContainerSpec.Mount mount) {
        boolean isKept = !mount.readOnly()
                && mount.volumeOptions()
                        .filter(options -> allowsPinning(options.labels()))
                        .isPresent();
        return isKept ? boundPath(driverOptions(mount)) : Optional.empty();
    }

    /// Returns the volume driver options of a mount; empty if there are none.
    public static Map<String, String> driverOptions(ContainerSpec.Mount mount) {
        return mount.volumeOptions()
                .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                .map(ContainerSpec.Mount.LogDriverLike::options)
                .orElse(Map.of());
    }

    /// Returns the host directory that the local driver's options bind-mount with `o: bind`; empty for other
    /// options.
    public static Optional<String> boundPath(Map<String, String> options) {
        String device = options.getOrDefault("device", "");
        boolean isBind = !device.isEmpty() && options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?");
        return isBind && device.matches("/[^\\x00]*") ? Optional.of(device) : Optional.empty();
    }

    /// Returns whether the string is a valid volume name.
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Returns whether a volume's labels allow pinning the volume to a node, which is the default.
    public static boolean allowsPinning(Map<String, String> labels) {
        return Settings.of(labels, LabelPlace.VOLUME).value(Label.VOLUME_PIN);
    }

    /// Returns whether a volume's labels allow several tasks to write at once.
    public static boolean allowsManyWriters(Map<String, String> labels) {
        return Settings.of(labels, LabelPlace.VOLUME).value(Label.VOLUME_WRITERS) == VolumeSettings.Writers.MANY;
    }

    /// Returns whether the service's data is split by accident: several tasks write to separate volumes of this
    /// name, on different nodes, and no label requests that.
    public boolean isScattered() {
        return isWritable && !isPinned && allowsPinning(labels) && !allowsManyWriters(labels);
    }

    /// Returns whether the task is the single writer of a pinned volume, so that no other task of the service may
    /// mount the volume meanwhile.
    public boolean isExclusive() {
        return isPinned && isWritable && !allowsManyWriters(labels);
    }

    /// Returns whether the mount is a named volume with the `local` driver and no driver options.
    public static boolean isNamedAndLocal(ContainerSpec.Mount mount) {
        return mount.type().equals("volume")
                && !mount.source().isEmpty()
                && mount.volumeOptions()
                        .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                        .filter(driver -> !driver.options().isEmpty()
                                || !List.of("", "local").contains(driver.name()))
                        .isEmpty();
    }

    /// Determines which volume a service's replica mounts, and whether that volume is bound to one node. Returns
    /// empty unless the mount is a named local volume.
    public static Optional<VolumeUse> of(Service service, ContainerSpec.Mount mount, int slot) {
        if (!isNamedAndLocal(mount)) {
            return Optional.empty();
        }
        Map<String, String> labels = mount.volumeLabels();
        boolean hasSlots = service.spec().mode() instanceof ServiceSpec.Mode.Replicated;
        Optional<String> common = mount.source().contains("{{")
                ? TaskTemplate.ofSlot(service, 0).expand(mount.source())
                : Optional.of(mount.source());
        boolean isMovable =
                allowsPinning(labels) && (hasSlots || service.spec().mode() instanceof ServiceSpec.Mode.ReplicatedJob);
        boolean isPinned =
                isMovable && (common.isEmpty() || hasOneTask(service.spec().mode()) || allowsManyWriters(labels));
        return common.or(() -> TaskTemplate.ofSlot(service, hasSlots ? slot : 0).expand(mount.source()))
                .filter(name -> name.length() <= mount.source().length() + GROWTH_MAX && isValidName(name))
                .map(name -> new VolumeUse(
                        name,
                        expandLabels(labels, service, hasSlots ? slot : 0),
                        !mount.readOnly(),
                        common.isEmpty(),
                        isPinned,
                        isMovable && mount.readOnly()));
    }

    /// Expands the service and slot placeholders in a volume's labels. Task and node placeholders stay unexpanded,
    /// because a pinned volume outlives the tasks.
    private static Map<String, String> expandLabels(Map<String, String> labels, Service service, int slot) {
        if (labels.values().stream().noneMatch(value -> value.contains("{{"))) {
            return labels;
        }
        TaskTemplate template = TaskTemplate.ofSlot(service, slot);
        Map<String, String> filled = new TreeMap<>(labels);
        filled.replaceAll((name, value) -> name.startsWith(Setting.PREFIX)
                ? value
                : template.expand(value)
                        .filter(text -> text.length() <= value.length() + GROWTH_MAX)
                        .orElse(value));
        return filled;
    }

    /// Returns whether a service in this mode runs at most a single task at a time.
    public static boolean hasOneTask(ServiceSpec.Mode mode) {
        return switch (mode) {
            case ServiceSpec.Mode.Replicated replicated -> replicated.count() <= 1;
            case ServiceSpec.Mode.ReplicatedJob job ->
                job.maxConcurrent().or(job::totalCompletions).orElse(1L) <= 1;
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ -> false;
        };
    }

    /// Returns the error message for a service that would have several tasks writing to a single-writer volume.
    public static String multiTaskMessage(String service, String volume, String hostname) {
        return PreflightText.ONE_WRITER_SEVERAL_TASKS.format(
                volume, hostname, service, Label.VOLUME_WRITERS, Label.VOLUME_PIN);
    }
}
