package io.panal.core.volume;

import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Which tasks and services are bound to which volumes.
public final class VolumeClaims {
    private VolumeClaims() {}

    /// The volumes of a task that have a place in the state, and so decide its node; empty if it may run anywhere.
    public static List<Volume> of(Task task, View view) {
        return view.volumes().size() == 0
                ? List.of()
                : wanted(task, view).stream()
                        .flatMap(use -> view.volumeNamed(use.name()).stream())
                        .distinct()
                        .toList();
    }

    /// The mounts of a task whose volumes are pinned, or will be when it gets a node.
    public static List<VolumeUse> wanted(Task task, View view) {
        TaskSpec spec = view.revisionOf(task).spec();
        return spec.containerSpec()
                        .filter(container -> !container.mounts().isEmpty())
                        .isEmpty()
                ? List.of()
                : uses(task, view).stream().filter(VolumeUse::isPinned).toList();
    }

    /// All mounts of named local volumes of a task; none if its service was removed.
    public static List<VolumeUse> uses(Task task, View view) {
        return view.services()
                .find(task.serviceId())
                .map(service -> VolumeUse.of(
                        service, view.revisionOf(task).spec(), task.origin().slot()))
                .orElse(List.of());
    }

    /// The services whose tasks run where the volume is.
    public static List<Service> users(String volume, View view) {
        return view.servicesMounting(volume).stream()
                .filter(service -> VolumeUse.all(service)
                        .anyMatch(use -> use.isPinned() && use.name().equals(volume)))
                .toList();
    }

    /// The labels that the mounts of all services give a volume.
    public static Map<String, String> labels(String volume, View view) {
        Map<String, String> labels = new TreeMap<>();
        view.servicesMounting(volume).stream()
                .flatMap(VolumeUse::all)
                .filter(use -> use.name().equals(volume))
                .forEach(use -> labels.putAll(use.labels()));
        // The label concerns one service's tasks, and the volume is pinned for those of others.
        labels.remove(VolumeUse.PIN);
        return labels;
    }

    /// Volumes that must be on one node, because tasks mount several of them.
    ///
    /// @param services one entry for each slot that mounts any of them
    public record Group(NavigableSet<String> names, List<Service> services) {
        /// Those that have a place in the state.
        public List<Volume> volumes(View view) {
            return names.stream()
                    .flatMap(name -> view.volumeNamed(name).stream())
                    .toList();
        }
    }

    /// The group of a volume, which contains the volume itself.
    public static Group group(String volume, View view) {
        NavigableSet<String> names = new TreeSet<>(List.of(volume));
        NavigableMap<String, Service> slots = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            String next = open.remove();
            for (Service service : view.servicesMounting(next)) {
                for (List<VolumeUse> slot : VolumeUse.bySlot(service)) {
                    List<String> own = slot.stream()
                            .filter(VolumeUse::isPinned)
                            .map(VolumeUse::name)
                            .toList();
                    if (own.contains(next)) {
                        slots.put(service.id() + " " + own, service);
                        own.stream().filter(names::add).forEach(open::add);
                    }
                }
            }
        }
        return new Group(names, List.copyOf(slots.values()));
    }

    /// The tasks on a volume's node that mount it and have not ended.
    public static List<Task> mounting(Volume volume, View view) {
        return volume.owner().stream()
                .flatMap(node -> view.tasksOn(node).stream())
                .filter(task -> task.isAssigned() && !task.isEnded())
                .filter(task ->
                        uses(task, view).stream().anyMatch(use -> use.name().equals(volume.name())))
                .toList();
    }
}
