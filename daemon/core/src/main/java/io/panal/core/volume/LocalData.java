package io.panal.core.volume;

import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage.Home;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PreflightText;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The node to which a task is bound, because its volume binds a directory or mounts a disk of that node.
///
/// Only a node can tell whether a directory is on its own disk or on a share, so this relies on its reports.
public record LocalData(Node node, String volume) {
    /// Returns the node on which the task's service has last written to such a volume, or else another service.
    ///
    /// @return empty if the task may run anywhere, including after the removal of that node
    public static Optional<LocalData> of(Task task, View view) {
        List<SoleWrite> writes = SoleWrite.of(task, view);
        if (writes.isEmpty()) {
            return Optional.empty();
        }
        Service service = view.services().require(task.serviceId());
        return findHome(
                        writes,
                        service,
                        home -> home.service().equals(service.spec().name()),
                        view)
                .or(() -> findInHistory(task, writes, view))
                .or(() -> findHome(writes, service, _ -> true, view));
    }

    /// Returns the nodes that are the best choice for a task that is not bound yet: those on which a task of its
    /// stack writes to the same local volume, or else those that have the volume.
    public static List<Node> findLikelyNodes(Task task, View view) {
        for (SoleWrite write : SoleWrite.of(task, view)) {
            Service service = view.services().require(task.serviceId());
            if (write.mount().isBind() || write.isSharedAnywhere(view)) {
                continue;
            }
            Predicate<Node> isLocal = node -> write.staysOn(node.storage(), service.spec());
            List<Node> nodes = VolumeUse.driverOptions(write.mount()).isEmpty()
                    ? List.of()
                    : nodesOfCompanions(write, service, view).filter(isLocal).toList();
            nodes = nodes.isEmpty()
                    ? view.nodesWithBackedVolume(write.source()).stream()
                            .filter(isLocal)
                            .toList()
                    : nodes;
            if (!nodes.isEmpty()) {
                return nodes;
            }
        }
        return List.of();
    }

    private static Stream<Node> nodesOfCompanions(SoleWrite write, Service service, View view) {
        String stack = service.spec().labels().getOrDefault(Deployment.STACK, "");
        return (stack.isEmpty() ? Stream.<Service>empty() : view.servicesOfStack(stack).stream())
                .filter(other -> other.spec().mounts().stream()
                        .anyMatch(mount -> mount.source().equals(write.source())))
                .flatMap(other -> view.tasksOf(other.id()).stream())
                .filter(other -> other.isLive() && other.isAssigned())
                .flatMap(other -> other.nodeId().flatMap(view.nodes()::find).stream());
    }

    private static Optional<LocalData> findHome(
            List<SoleWrite> writes, Service service, Predicate<Home> counts, View view) {
        return writes.stream()
                .flatMap(write -> view.nodesWithBackedVolume(write.source()).stream()
                        .filter(node -> write.staysOn(node.storage(), service.spec())
                                && node.storage().homes().stream()
                                        .anyMatch(home -> home.volume().equals(write.source()) && counts.test(home)))
                        .map(node -> new LocalData(node, write.source())))
                .findFirst();
    }

    /// Finds the node on which the slot's last task wrote to the same local directory. That covers a volume that
    /// was renamed, and the time before a home is stored.
    private static Optional<LocalData> findInHistory(Task task, List<SoleWrite> writes, View view) {
        for (SoleWrite write : writes) {
            Optional<String> directory = VolumeUse.writableBindDirectory(write.mount());
            Optional<LocalData> found = directory.isEmpty()
                    ? Optional.empty()
                    : view.tasksIn(task.serviceId(), task.origin().slot(), "").stream()
                            .filter(earlier -> earlier.pace().runningSince().isPresent()
                                    && view.revisionOf(earlier).spec().mounts().stream()
                                            .map(VolumeUse::writableBindDirectory)
                                            .anyMatch(directory::equals))
                            .max(Comparator.comparing(earlier -> earlier.meta().createdAt()))
                            .filter(last -> last.status().hasLocalData())
                            .flatMap(Task::nodeId)
                            .flatMap(view.nodes()::find)
                            .map(node -> new LocalData(node, write.source()));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /// Returns the error for a task that stays pending, because the node with the task's data cannot accept the
    /// task.
    public String unschedulableMessage() {
        return PreflightText.DATA_ON_UNAVAILABLE_DISK.format(volume, node.hostname(), Label.VOLUME_PIN);
    }
}
