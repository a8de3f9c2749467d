package io.panal.core.manager.scheduler;

import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Keeps a service's only task on the node whose local disk holds the task's `o: bind` volume.
///
/// Only a node can tell whether such a directory is local or on shared storage. The scheduler therefore relies on
/// what nodes have reported for the replica's earlier tasks.
///
/// @param paths the volumes' directories on the host
record LocalData(Node node, List<String> paths) {
    /// Returns the node to which the task is bound by data on a local disk.
    ///
    /// @return empty if the task may run anywhere, including after the removal of that node
    static Optional<LocalData> of(Task task, View view) {
        List<String> paths = paths(task, view);
        if (paths.isEmpty()
                || view.services()
                        .find(task.serviceId())
                        .filter(service -> service.spec().replicas() == 1)
                        .isEmpty()) {
            return Optional.empty();
        }
        return view.tasksOf(task.serviceId()).stream()
                .filter(earlier -> earlier.origin().slot() == task.origin().slot()
                        && earlier.pace().runningSince().isPresent()
                        && paths(earlier, view).stream().anyMatch(paths::contains))
                .max(Comparator.comparing(earlier -> earlier.meta().createdAt()))
                .filter(last -> last.status().hasLocalData())
                .flatMap(Task::nodeId)
                .flatMap(view.nodes()::find)
                .map(node -> new LocalData(node, paths));
    }

    /// Returns the host directories of the task's writable `o: bind` volumes.
    private static List<String> paths(Task task, View view) {
        return view.revisionOf(task).spec().mounts().stream()
                .flatMap(mount -> VolumeUse.writableBindDirectory(mount).stream())
                .toList();
    }

    /// Returns the error for a task that stays pending, because the node with the task's data cannot accept the
    /// task.
    String unschedulableMessage() {
        return "its data in %s is on the disk of %s, which cannot take it now; the volume's label %s=false lets it start without"
                .formatted(String.join(", ", paths), node.hostname(), Label.VOLUME_PIN);
    }
}
