package io.panal.core.volume;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.setting.Setting;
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

/// Determines which tasks and services are bound to which pinned volumes, and so to the volumes' nodes.
public final class VolumeClaims {
    /// The minimum number of volumes for which the lookup of a task's or a group's volumes is cached. With fewer
    /// volumes, repeating the lookup is cheaper.
    static final int MEMOIZED_VOLUMES_MIN = 4;

    /// The cache key for the node-bound volumes of the tasks with this service revision and replica slot.
    private record VolumesOfTask(Id<Revision> revision, int slot) implements Memo.Key<List<Volume>> {}

    /// The cache key for the volume mounts of the tasks with this revision and slot.
    private record UsesOfTask(Id<Revision> revision, int slot) implements Memo.Key<List<VolumeUse>> {}

    /// The cache key for the volume names of the tasks with this revision and slot.
    private record NamesOfTask(Id<Revision> revision, int slot) implements Memo.Key<Set<String>> {}

    /// The cache key for the set of volumes that must stay on the same node as `volume`. With `isSavedTogether`,
    /// the key stands for the volumes that are backed up together instead.
    private record GroupOf(String volume, boolean isSavedTogether) implements Memo.Key<Group> {}

    private VolumeClaims() {}

    /// Runs a query about a task's mounts, and caches the result in the view if the task has many mounts.
    private static <V> V cachedQuery(
            Task task, View view, BiFunction<Id<Revision>, Integer, Memo.Key<V>> key, Supplier<V> query) {
        return view.revisionOf(task).spec().mounts().size() < MEMOIZED_VOLUMES_MIN
                ? query.get()
                : view.memo()
                        .get(key.apply(task.origin().revision(), task.origin().slot()), query);
    }

    /// Returns the pinned (node-bound) volumes that determine where a task must run; empty if the task may run
    /// anywhere.
    public static List<Volume> of(Task task, View view) {
        return view.volumes().size() == 0
                ? List.of()
                : cachedQuery(task, view, VolumesOfTask::new, () -> findVolumes(task, view));
    }

    /// Returns whether the task must run on the node of this pinned volume.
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

    /// Looks up the volumes that tie a task to a node, bypassing the cache.
    private static List<Volume> findVolumes(Task task, View view) {
        Map<String, Volume> found = new LinkedHashMap<>();
        for (VolumeUse use : pinningUses(task, view)) {
            view.volumeNamed(use.name()).ifPresent(volume -> found.put(use.name(), volume));
        }
        return List.copyOf(found.values());
    }

    /// Returns a task's mounts of volumes that are tied to a node, or will be tied when the task is scheduled.
    public static List<VolumeUse> pinningUses(Task task, View view) {
        List<VolumeUse> uses = uses(task, view);
        return uses.isEmpty() || (uses.size() == 1 && uses.getFirst().isPinned())
                ? uses
                : uses.stream().filter(use -> bindsToNode(use, view)).toList();
    }

    /// Returns whether a mount forces the task to run on the node that stores the volume. That is the case if the
    /// mount pins the volume to a node, or reads an already pinned volume.
    private static boolean bindsToNode(VolumeUse use, View view) {
        return use.isPinned()
                || (use.mayFollow() && view.volumeNamed(use.name()).isPresent());
    }

    /// Returns a task's mounts of named local volumes; empty if the service was removed.
    public static List<VolumeUse> uses(Task task, View view) {
        return cachedQuery(task, view, UsesOfTask::new, () -> findUses(task, view));
    }

    /// Resolves a task's mounts of named local volumes, bypassing the query cache; empty if the service was
    /// removed.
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

    /// Returns the services whose tasks must run on the volume's node.
    public static List<Service> users(String volume, View view) {
        return view.mounts().usersOf(volume).stream()
                .filter(user -> user.uses().stream().anyMatch(use -> bindsToNode(use, view)))
                .map(user -> view.services().require(user.service()))
                .toList();
    }

    /// Returns a service's tasks that are bound to a volume's node by mounting the volume. Includes ended tasks.
    ///
    /// @param user the service that mounts the volume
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

    /// Returns the tasks that must run on the node of any of these volumes, like [#pinnedTo] but without a
    /// separate pass for each volume.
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
                .filter(task -> uses(task, view).stream()
                        .anyMatch(use -> volumes.contains(use.name()) && bindsToNode(use, view)));
    }

    /// Returns a volume's labels, merged from the mounts of all services. Omits the per-service label that
    /// controls pinning the volume to a node.
    public static Map<String, String> labels(String volume, View view) {
        Map<String, String> labels = new TreeMap<>();
        for (Mounts.User user : view.mounts().usersOf(volume)) {
            user.uses().forEach(use -> labels.putAll(use.labels()));
        }
        // This label applies only to a single service's tasks; other services may still pin the volume.
        labels.remove(Label.VOLUME_PIN.key());
        return labels;
    }

    /// Returns whether a command from a volume's label was declared by another service, and so must not run in
    /// this service's containers. That is the case if none of this service's own mounts of the volume declares
    /// `command`.
    public static boolean lacksCommand(Service service, String volume, Setting<String> label, String command) {
        List<String> written = VolumeUse.all(service)
                .filter(use -> use.name().equals(volume))
                .map(use -> VolumeSettings.of(use.labels()).stringValue(label))
                .toList();
        return !command.isEmpty() && !written.isEmpty() && !written.contains(command);
    }

    /// A set of volumes that must be on the same node, because tasks mount several of the volumes.
    ///
    /// @param services the mounting services, with an entry for each slot that mounts any of the volumes
    public record Group(NavigableSet<String> names, List<Service> services) {
        /// Looks up the volumes that must stay together on one node, sorted by name. Omits volumes that are
        /// not in the cluster state.
        public List<Volume> volumes(View view) {
            return names.stream()
                    .flatMap(name -> view.volumeNamed(name).stream())
                    .toList();
        }
    }

    /// Returns the volumes that must share a node with the named volume, including that volume.
    public static Group group(String volume, View view) {
        return group(new GroupOf(volume, false), use -> bindsToNode(use, view), view);
    }

    /// Returns the volumes that must be backed up at the same moment to be consistent, because a task writes to
    /// several. A volume saved as a dump is consistent alone.
    ///
    /// @return the names, starting with `volume`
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

    /// Finds the volumes that must be handled together with the volume in `key`, for example because they must
    /// stay on one node. Follows the mounts that satisfy `connects` transitively, and caches large results.
    private static Group group(GroupOf key, Predicate<VolumeUse> connects, View view) {
        return view.memo().find(key).orElseGet(() -> {
            Group group = searchGroup(key.volume(), connects, view);
            if (group.names().size() >= MEMOIZED_VOLUMES_MIN) {
                group.names().forEach(name -> view.memo().put(new GroupOf(name, key.isSavedTogether()), group));
            }
            return group;
        });
    }

    /// Finds the volumes that belong together with `volume`, because a replica mounts them together, directly or
    /// transitively. Only mounts that satisfy `connects` count.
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

    /// Returns the tasks on the volume's owner node that mount the volume and have not ended.
    public static List<Task> tasksMounting(Volume volume, View view) {
        return tasksMounting(List.of(volume), view);
    }

    /// Returns the tasks on the owner nodes that mount any of these volumes and have not ended. Scans each node's
    /// tasks only once.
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
