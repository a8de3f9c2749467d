package io.panal.core.model;

import io.panal.core.setting.LabelPlace;
import io.panal.core.setting.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A slot's mount of a named local volume.
///
/// Volumes with a driver or its options, such as NFS, are no such volumes. Neither are those whose name depends on
/// the task or its node.
///
/// @param name the volume's name, with its placeholders filled in
/// @param isOfSlot whether the name contains the slot's number
/// @param isPinned whether the slot's tasks must run where the volume is. They need not if the service has several
///     tasks that mount this name, which then get a volume on each node, as in Docker; or if its label says so
/// @param mayFollow whether it only reads, and so runs where the volume is if another service has pinned that
public record VolumeUse(
        String name,
        Map<String, String> labels,
        boolean isWritable,
        boolean isOfSlot,
        boolean isPinned,
        boolean mayFollow) {
    /// Placeholders may add so many characters to a name or a label, which managers keep for each slot.
    public static final int GROWTH_MAX = 512;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]+");

    public VolumeUse {
        labels = Labels.of(labels, LabelPlace.VOLUME);
    }

    /// @param spec the service's present template, or that of one of its tasks
    public static List<VolumeUse> of(Service service, TaskSpec spec, int slot) {
        List<ContainerSpec.Mount> mounts = spec.mounts();
        return mounts.isEmpty()
                ? List.of()
                : mounts.stream()
                        .flatMap(mount -> of(service, mount, slot).stream())
                        .toList();
    }

    /// The uses of each slot that the service wants; only one list if all slots have the same.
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

    /// The uses of all slots that the service wants.
    public static Stream<VolumeUse> all(Service service) {
        return bySlot(service).stream().flatMap(List::stream);
    }

    /// Says which volumes a service now mounts at another path. Each sentence continues "service NAME ...".
    ///
    /// @param previous the volumes' names by their paths in the container
    public static List<String> movedMountWarnings(Map<String, String> previous, Map<String, String> next) {
        return previous.entrySet().stream()
                .filter(was -> !was.getValue().isEmpty()
                        && next.containsValue(was.getValue())
                        && !was.getValue().equals(next.get(was.getKey())))
                .map(was -> "leaves its data behind if it looks for it in %s: volume %s is now mounted elsewhere"
                        .formatted(was.getKey(), was.getValue()))
                .toList();
    }

    /// Says which volumes get other driver options in vain. Each sentence continues "service NAME ...".
    ///
    /// @param previous the options by the volumes' names
    public static List<String> changedOptionsWarnings(
            Map<String, Map<String, String>> previous, Map<String, Map<String, String>> next) {
        return previous.entrySet().stream()
                .filter(was -> !was.getKey().isEmpty()
                        && !next.getOrDefault(was.getKey(), was.getValue()).equals(was.getValue()))
                .map(was ->
                        "keeps the previous driver_opts of volume %s on each node that has it: give the volume another name"
                                .formatted(was.getKey()))
                .toList();
    }

    /// The host's directory in which a volume with `o: bind` keeps a task's data, unless a label lets the task leave
    /// it.
    public static Optional<String> writableBindDirectory(ContainerSpec.Mount mount) {
        boolean isKept = !mount.readOnly()
                && mount.volumeOptions()
                        .filter(options -> allowsPinning(options.labels()))
                        .isPresent();
        return isKept ? boundPath(driverOptions(mount)) : Optional.empty();
    }

    /// Empty for a mount without any.
    public static Map<String, String> driverOptions(ContainerSpec.Mount mount) {
        return mount.volumeOptions()
                .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                .map(ContainerSpec.Mount.LogDriverLike::options)
                .orElse(Map.of());
    }

    /// The host's directory that the options of the local driver bind, as with `o: bind`.
    public static Optional<String> boundPath(Map<String, String> options) {
        String device = options.getOrDefault("device", "");
        boolean isBind = !device.isEmpty() && options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?");
        return isBind && device.matches("/[^\\x00]*") ? Optional.of(device) : Optional.empty();
    }

    /// Whether the text is a valid name for a volume.
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Whether the labels of a volume allow it to be pinned.
    public static boolean allowsPinning(Map<String, String> labels) {
        return Settings.of(labels, LabelPlace.VOLUME).value(Label.VOLUME_PIN);
    }

    /// Whether the labels of a volume allow several tasks to write to it at once.
    public static boolean allowsManyWriters(Map<String, String> labels) {
        return Settings.of(labels, LabelPlace.VOLUME).value(Label.VOLUME_WRITERS) == VolumeSettings.Writers.MANY;
    }

    /// Whether several tasks write under this name, each on its own node, without a label that asks for that.
    public boolean isScattered() {
        return isWritable && !isPinned && allowsPinning(labels) && !allowsManyWriters(labels);
    }

    /// Whether no other task of its service may have the volume while this one runs.
    public boolean isExclusive() {
        return isPinned && isWritable && !allowsManyWriters(labels);
    }

    public static boolean isNamedAndLocal(ContainerSpec.Mount mount) {
        return mount.type().equals("volume")
                && !mount.source().isEmpty()
                && mount.volumeOptions()
                        .flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig)
                        .filter(driver -> !driver.options().isEmpty()
                                || !List.of("", "local").contains(driver.name()))
                        .isEmpty();
    }

    /// Empty unless the mount is of a named local volume.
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

    /// A pinned volume outlives its tasks, so placeholders of a task or node stay as they are.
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

    private static boolean hasOneTask(ServiceSpec.Mode mode) {
        return switch (mode) {
            case ServiceSpec.Mode.Replicated replicated -> replicated.count() <= 1;
            case ServiceSpec.Mode.ReplicatedJob job ->
                job.maxConcurrent().or(job::totalCompletions).orElse(1L) <= 1;
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ -> false;
        };
    }
}
