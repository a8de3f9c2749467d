package io.panal.core.volume;

import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.model.VolumeUse;
import io.panal.core.setting.Setting;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Which tasks and services are bound to which volumes.
public final class VolumeClaims {
    private VolumeClaims() {}

    /// The volumes of a task that have a place in the state, and so decide its node; empty if it may run anywhere.
    public static List<Volume> of(Task task, View view) {
        if (view.volumes().size() == 0) {
            return List.of();
        }
        List<Volume> found = new ArrayList<>();
        for (VolumeUse use : desired(task, view)) {
            view.volumeNamed(use.name())
                    .filter(volume -> !found.contains(volume))
                    .ifPresent(found::add);
        }
        return found;
    }

    /// The mounts of a task whose volumes are pinned, or will be when it gets a node.
    public static List<VolumeUse> desired(Task task, View view) {
        List<VolumeUse> uses = uses(task, view);
        return uses.isEmpty() || (uses.size() == 1 && uses.getFirst().isPinned())
                ? uses
                : uses.stream().filter(use -> isBound(use, view)).toList();
    }

    private static boolean isBound(VolumeUse use, View view) {
        return use.isPinned()
                || (use.mayFollow() && view.volumeNamed(use.name()).isPresent());
    }

    /// All mounts of named local volumes of a task; none if its service was removed.
    public static List<VolumeUse> uses(Task task, View view) {
        TaskSpec spec = view.revisionOf(task).spec();
        Optional<Service> service =
                spec.mounts().isEmpty() ? Optional.empty() : view.services().find(task.serviceId());
        if (service.isEmpty()) {
            return List.of();
        }
        List<List<VolumeUse>> known = view.mounts().bySlot(task.serviceId());
        int slot = task.origin().slot();
        return slot >= 1
                        && slot <= known.size()
                        && spec.mounts().equals(service.get().spec().mounts())
                ? known.get(slot - 1)
                : VolumeUse.of(service.get(), spec, slot);
    }

    /// The services whose tasks run where the volume is.
    public static List<Service> users(String volume, View view) {
        return view.mounts().usersOf(volume).stream()
                .filter(user -> usesOf(volume, user, view).stream().anyMatch(use -> isBound(use, view)))
                .map(user -> view.services().require(user.service()))
                .toList();
    }

    /// The mounts of a volume in one service's slots.
    public static List<VolumeUse> usesOf(String volume, Mounts.User user, View view) {
        List<List<VolumeUse>> bySlot = view.mounts().bySlot(user.service());
        List<VolumeUse> found = new ArrayList<>();
        user.slots().forEach(slot -> found.addAll(bySlot.get(slot - 1)));
        found.removeIf(use -> !use.name().equals(volume));
        return found;
    }

    /// The tasks of a service that must run where the volume is, including ended ones.
    public static List<Task> pinnedTo(String volume, Mounts.User user, View view) {
        List<VolumeUse> uses = usesOf(volume, user, view);
        uses.removeIf(use -> !isBound(use, view));
        List<Task> tasks = new ArrayList<>();
        if (uses.stream().anyMatch(use -> !use.isOfSlot())) {
            tasks.addAll(view.tasksOf(user.service()));
        } else if (!uses.isEmpty()) {
            user.slots().forEach(slot -> tasks.addAll(view.tasksIn(user.service(), slot, "")));
        }
        tasks.removeIf(
                task -> desired(task, view).stream().noneMatch(use -> use.name().equals(volume)));
        return tasks;
    }

    /// The labels that the mounts of all services give a volume.
    public static Map<String, String> labels(String volume, View view) {
        Map<String, String> labels = new TreeMap<>();
        for (Mounts.User user : view.mounts().usersOf(volume)) {
            usesOf(volume, user, view).forEach(use -> labels.putAll(use.labels()));
        }
        // The label concerns one service's tasks, and the volume is pinned for those of others.
        labels.remove(Label.VOLUME_PIN.key());
        return labels;
    }

    /// Whether a service mounts a volume without the command that another has given it, and so must not run that.
    public static boolean lacksCommand(Service service, String volume, Setting<String> label, String command) {
        List<String> written = VolumeUse.all(service)
                .filter(use -> use.name().equals(volume))
                .map(use -> VolumeSettings.of(use.labels()).text(label))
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
        return group(volume, use -> isBound(use, view), view);
    }

    /// The volumes whose files fit only to those of the same moment, because one task writes to several. A dump is
    /// complete by itself.
    ///
    /// @return begins with the volume itself
    public static List<String> savedTogether(String volume, View view) {
        Group group = group(
                volume,
                use -> use.isPinned()
                        && use.isWritable()
                        && !VolumeSettings.of(use.labels()).isDump(),
                view);
        return Stream.concat(Stream.of(volume), group.names().stream())
                .distinct()
                .toList();
    }

    private static Group group(String volume, Predicate<VolumeUse> connects, View view) {
        NavigableSet<String> names = new TreeSet<>(List.of(volume));
        NavigableMap<String, Service> slots = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            String next = open.remove();
            for (Mounts.User user : view.mounts().usersOf(next)) {
                Service service = view.services().require(user.service());
                for (int slot : user.slots()) {
                    List<String> ofSlot = view.mounts().bySlot(service.id()).get(slot - 1).stream()
                            .filter(connects)
                            .map(VolumeUse::name)
                            .toList();
                    if (ofSlot.contains(next)) {
                        slots.put(service.id() + " " + ofSlot, service);
                        ofSlot.stream().filter(names::add).forEach(open::add);
                    }
                }
            }
        }
        return new Group(names, List.copyOf(slots.values()));
    }

    /// The tasks on a volume's node that mount it and have not ended.
    public static List<Task> mounting(Volume volume, View view) {
        return mounting(List.of(volume), view);
    }

    /// The tasks that mount any of these volumes. It reads each node's tasks once.
    public static List<Task> mounting(Collection<Volume> volumes, View view) {
        Map<Id<Node>, Set<String>> byOwner = new LinkedHashMap<>();
        for (Volume volume : volumes) {
            volume.owner()
                    .ifPresent(node -> byOwner.computeIfAbsent(node, _ -> new LinkedHashSet<>())
                            .add(volume.name()));
        }
        List<Task> found = new ArrayList<>();
        byOwner.forEach((node, names) -> {
            for (Task task : view.tasksOn(node)) {
                if (task.isAssigned()
                        && !task.isEnded()
                        && uses(task, view).stream().anyMatch(use -> names.contains(use.name()))) {
                    found.add(task);
                }
            }
        });
        return found;
    }
}
