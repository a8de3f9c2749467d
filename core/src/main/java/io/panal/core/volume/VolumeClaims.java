package io.panal.core.volume;

import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.model.VolumeUse;
import io.panal.core.setting.Setting;
import io.panal.core.store.Memo;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which tasks and services are bound to which volumes.
public final class VolumeClaims {
    /// Results with fewer volumes are cheaper to compute again than to keep.
    static final int MEMOIZED_VOLUMES_MIN = 4;

    private record VolumesOfTask(Id<Revision> revision, int slot) implements Memo.Key<List<Volume>> {}

    private record UsesOfTask(Id<Revision> revision, int slot) implements Memo.Key<List<VolumeUse>> {}

    private record NamesOfTask(Id<Revision> revision, int slot) implements Memo.Key<Set<String>> {}

    private record GroupOf(String volume, boolean isSavedTogether) implements Memo.Key<Group> {}

    private VolumeClaims() {}

    /// Runs a query about a task's mounts, through the view's memo if the task has many.
    private static <V> V cachedQuery(
            Task task, View view, BiFunction<Id<Revision>, Integer, Memo.Key<V>> key, Supplier<V> query) {
        return view.revisionOf(task).spec().mounts().size() < MEMOIZED_VOLUMES_MIN
                ? query.get()
                : view.memo()
                        .get(key.apply(task.origin().revision(), task.origin().slot()), query);
    }

    /// The volumes of a task that have a place in the state, and so decide its node; empty if it may run anywhere.
    public static List<Volume> of(Task task, View view) {
        return view.volumes().size() == 0
                ? List.of()
                : cachedQuery(task, view, VolumesOfTask::new, () -> findVolumes(task, view));
    }

    /// Returns whether a volume is among [#of].
    public static boolean claims(Task task, Volume volume, View view) {
        for (Volume claimed : of(task, view)) {
            if (claimed.id().equals(volume.id())) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether a task mounts any of these named local volumes.
    static boolean mountsAny(Task task, Set<String> volumes, View view) {
        if (view.revisionOf(task).spec().mounts().isEmpty()) {
            return false;
        }
        boolean isIndexed = view.mounts().isSameForAllSlots(task.serviceId())
                && view.services()
                        .require(task.serviceId())
                        .revision()
                        .equals(task.origin().revision());
        Set<String> names = isIndexed
                ? view.mounts().firstSlotNames(task.serviceId())
                : cachedQuery(
                        task,
                        view,
                        NamesOfTask::new,
                        () -> uses(task, view).stream()
                                .map(VolumeUse::name)
                                .collect(Collectors.toCollection(LinkedHashSet::new)));
        return names.size() < volumes.size()
                ? !Collections.disjoint(volumes, names)
                : !Collections.disjoint(names, volumes);
    }

    private static List<Volume> findVolumes(Task task, View view) {
        Map<String, Volume> found = new LinkedHashMap<>();
        for (VolumeUse use : pinningUses(task, view)) {
            view.volumeNamed(use.name()).ifPresent(volume -> found.put(use.name(), volume));
        }
        return List.copyOf(found.values());
    }

    /// The mounts of a task whose volumes are pinned, or will be when it gets a node.
    public static List<VolumeUse> pinningUses(Task task, View view) {
        List<VolumeUse> uses = uses(task, view);
        return uses.isEmpty() || (uses.size() == 1 && uses.getFirst().isPinned())
                ? uses
                : uses.stream().filter(use -> bindsToNode(use, view)).toList();
    }

    private static boolean bindsToNode(VolumeUse use, View view) {
        return use.isPinned()
                || (use.mayFollow() && view.volumeNamed(use.name()).isPresent());
    }

    /// All mounts of named local volumes of a task; none if its service was removed.
    public static List<VolumeUse> uses(Task task, View view) {
        return cachedQuery(task, view, UsesOfTask::new, () -> findUses(task, view));
    }

    private static List<VolumeUse> findUses(Task task, View view) {
        TaskSpec spec = view.revisionOf(task).spec();
        Optional<Service> service =
                spec.mounts().isEmpty() ? Optional.empty() : view.services().find(task.serviceId());
        if (service.isEmpty()) {
            return List.of();
        }
        List<List<VolumeUse>> known = view.mounts().bySlot(task.serviceId());
        int slot = task.origin().slot();
        boolean hasPresentMounts = task.origin().revision().equals(service.get().revision())
                || spec.mounts().equals(service.get().spec().mounts());
        if (hasPresentMounts && slot >= 1 && slot <= known.size()) {
            return known.get(slot - 1);
        }
        if (hasPresentMounts && view.mounts().isSameForAllSlots(task.serviceId())) {
            return known.getFirst();
        }
        return VolumeUse.of(service.get(), spec, slot);
    }

    /// The services whose tasks run where the volume is.
    public static List<Service> users(String volume, View view) {
        return view.mounts().usersOf(volume).stream()
                .filter(user -> user.uses().stream().anyMatch(use -> bindsToNode(use, view)))
                .map(user -> view.services().require(user.service()))
                .toList();
    }

    /// The tasks of a service that must run where the volume is, including ended ones.
    public static List<Task> pinnedTo(String volume, Mounts.User user, View view) {
        List<VolumeUse> uses = new ArrayList<>(user.uses());
        uses.removeIf(use -> !bindsToNode(use, view));
        List<Task> tasks = new ArrayList<>();
        if (uses.stream().anyMatch(use -> !use.isOfSlot())) {
            tasks.addAll(view.tasksOf(user.service()));
        } else if (!uses.isEmpty()) {
            user.slots().forEach(slot -> tasks.addAll(view.tasksIn(user.service(), slot, "")));
        }
        Id<Revision> present = view.services().require(user.service()).revision();
        tasks.removeIf(task -> !task.origin().revision().equals(present)
                && uses(task, view).stream().noneMatch(use -> use.name().equals(volume) && bindsToNode(use, view)));
        return tasks;
    }

    /// Returns the tasks of [#pinnedTo] for several volumes, without a pass over the tasks for each volume.
    public static Stream<Task> pinnedToAny(Set<String> volumes, View view) {
        record Place(Id<Service> service, List<Integer> slots) {}
        return volumes.stream()
                .flatMap(name -> view.mounts().usersOf(name).stream())
                .flatMap(user -> user.uses().stream()
                        .filter(use -> bindsToNode(use, view))
                        .map(use -> new Place(user.service(), use.isOfSlot() ? user.slots() : List.of())))
                .distinct()
                .flatMap(place -> place.slots().isEmpty()
                        ? view.tasksOf(place.service()).stream()
                        : place.slots().stream().flatMap(slot -> view.tasksIn(place.service(), slot, "").stream()))
                .filter(task ->
                        uses(task, view).stream().anyMatch(use -> volumes.contains(use.name()) && bindsToNode(use, view)));
    }

    /// The labels that the mounts of all services give a volume.
    public static Map<String, String> labels(String volume, View view) {
        Map<String, String> labels = new TreeMap<>();
        for (Mounts.User user : view.mounts().usersOf(volume)) {
            user.uses().forEach(use -> labels.putAll(use.labels()));
        }
        // The label concerns one service's tasks, and the volume is pinned for those of others.
        labels.remove(Label.VOLUME_PIN.key());
        return labels;
    }

    /// Whether a service mounts a volume without the command that another has given it, and so must not run that.
    public static boolean lacksCommand(Service service, String volume, Setting<String> label, String command) {
        List<String> written = VolumeUse.all(service)
                .filter(use -> use.name().equals(volume))
                .map(use -> VolumeSettings.of(use.labels()).stringValue(label))
                .toList();
        return !command.isEmpty() && !written.isEmpty() && !written.contains(command);
    }

    /// Volumes that must be on one node, because tasks mount several of them.
    ///
    /// @param services one entry for each slot that mounts any of them
    public record Group(NavigableSet<String> names, List<Service> services) {
        /// The volumes that have a place in the state.
        public List<Volume> volumes(View view) {
            return names.stream()
                    .flatMap(name -> view.volumeNamed(name).stream())
                    .toList();
        }
    }

    /// The group of a volume, which contains the volume itself.
    public static Group group(String volume, View view) {
        return group(new GroupOf(volume, false), use -> bindsToNode(use, view), view);
    }

    /// The volumes whose files fit only to those of the same moment, because one task writes to several. A dump is
    /// complete by itself.
    ///
    /// @return begins with the volume itself
    public static List<String> savedTogether(String volume, View view) {
        Group group = group(
                new GroupOf(volume, true),
                use -> use.isPinned()
                        && use.isWritable()
                        && !VolumeSettings.of(use.labels()).isDump(),
                view);
        return Stream.concat(Stream.of(volume), group.names().stream())
                .distinct()
                .toList();
    }

    private static Group group(GroupOf key, Predicate<VolumeUse> connects, View view) {
        return view.memo().find(key).orElseGet(() -> {
            Group group = searchGroup(key.volume(), connects, view);
            if (group.names().size() >= MEMOIZED_VOLUMES_MIN) {
                group.names().forEach(name -> view.memo().put(new GroupOf(name, key.isSavedTogether()), group));
            }
            return group;
        });
    }

    private static Group searchGroup(String volume, Predicate<VolumeUse> connects, View view) {
        NavigableSet<String> names = new TreeSet<>(List.of(volume));
        NavigableMap<String, Service> slots = new TreeMap<>();
        Set<String> visitedSlots = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            for (Mounts.User user : view.mounts().usersOf(open.remove())) {
                if (user.uses().stream().noneMatch(connects)) {
                    continue;
                }
                for (int slot : user.slots()) {
                    if (visitedSlots.add(user.service() + " " + slot)) {
                        List<String> ofSlot = view.mounts().bySlot(user.service()).get(slot - 1).stream()
                                .filter(connects)
                                .map(VolumeUse::name)
                                .toList();
                        slots.put(user.service() + " " + ofSlot, view.services().require(user.service()));
                        ofSlot.stream().filter(names::add).forEach(open::add);
                    }
                }
            }
        }
        return new Group(Collections.unmodifiableNavigableSet(names), List.copyOf(slots.values()));
    }

    /// The tasks on a volume's node that mount it and have not ended.
    public static List<Task> tasksMounting(Volume volume, View view) {
        return tasksMounting(List.of(volume), view);
    }

    /// The tasks that mount any of these volumes. It reads each node's tasks once.
    public static List<Task> tasksMounting(Collection<Volume> volumes, View view) {
        Map<Id<Node>, Set<String>> byOwner = new LinkedHashMap<>();
        for (Volume volume : volumes) {
            volume.owner()
                    .ifPresent(node -> byOwner.computeIfAbsent(node, _ -> new LinkedHashSet<>())
                            .add(volume.name()));
        }
        List<Task> found = new ArrayList<>();
        byOwner.forEach((node, names) -> {
            for (Task task : view.tasksOn(node)) {
                if (task.isAssigned() && !task.isEnded() && mountsAny(task, names, view)) {
                    found.add(task);
                }
            }
        });
        return found;
    }
}
