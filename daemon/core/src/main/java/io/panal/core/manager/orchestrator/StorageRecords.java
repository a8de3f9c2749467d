package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.NodeStorage.Backing;
import io.panal.api.model.NodeStorage.Home;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.PremadeVolumes;
import io.panal.core.volume.SoleWrite;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Stores what must outlive a service's tasks about its volumes with driver options: which were made beforehand,
/// and on which node's disk its data is.
final class StorageRecords {
    private StorageRecords() {}

    /// Plans the changes of the service and the nodes that follow from the examined tasks.
    static Plan reconcile(Service service, List<Task> tasks, Turn turn) {
        View view = turn.view();
        if (service.premadeVolumes().isEmpty()
                && (service.spec().mounts().isEmpty() || view.nodesWithStorage().isEmpty())) {
            return Plan.NOTHING;
        }
        NavigableSet<String> premade = new TreeSet<>(service.premadeVolumes());
        Map<Id<Node>, Node> changed = new TreeMap<>();
        for (Task task : tasks) {
            if (task.isLive()) {
                premade.addAll(PremadeVolumes.of(task, view));
            }
            boolean hasStarted =
                    task.status().hasProcess() || task.pace().runningSince().isPresent();
            // A job may end before its node's report is stored.
            boolean isLatest = task.isLive() || (task.isDesired() && Jobs.isJob(service) && isOfLastRun(task, service));
            if (hasStarted && isLatest) {
                task.nodeId().flatMap(view.nodes()::find).ifPresent(node -> recordHomes(task, node, changed, view));
            }
        }
        premade.removeIf(name -> view.mounts().usersOf(name).stream()
                .noneMatch(user -> user.service().equals(service.id())));
        Plan.Builder plan = turn.newPlan();
        if (!List.copyOf(premade).equals(service.premadeVolumes()) && plan.hasRoom()) {
            plan.put(service.withPremadeVolumes(List.copyOf(premade)));
        }
        // All or none, so that no volume has two homes.
        if (!changed.isEmpty() && plan.hasRoom()) {
            changed.values().stream()
                    .filter(node -> !node.equals(view.nodes().require(node.id())))
                    .forEach(plan::put);
        }
        return plan.build();
    }

    private static boolean isOfLastRun(Task task, Service service) {
        return service.jobStatus()
                .filter(status -> status.jobIteration() == task.origin().jobIteration())
                .isPresent();
    }

    /// Makes a started task's node the home of the local volumes to which it writes, in place of any other node.
    ///
    /// @param changed the nodes that are changed so far
    private static void recordHomes(Task task, Node node, Map<Id<Node>, Node> changed, View view) {
        for (SoleWrite write : SoleWrite.of(task, view)) {
            var home = new Home(view.services().require(task.serviceId()).spec().name(), write.source());
            boolean isLocal = Optional.ofNullable(node.storage().volumes().get(write.source()))
                    .filter(backing -> backing != Backing.SHARE)
                    .isPresent();
            if (!isLocal || node.storage().homes().contains(home)) {
                continue;
            }
            for (Node stored : view.nodesWithBackedVolume(write.source())) {
                Node holder = changed.getOrDefault(stored.id(), stored);
                NodeStorage rest = holder.storage()
                        .withoutHomes(other -> other.equals(home)
                                || (other.volume().equals(home.volume())
                                        && view.serviceNamed(other.service()).isEmpty()));
                changed.put(
                        holder.id(), holder.withStorage(holder.id().equals(node.id()) ? rest.withHome(home) : rest));
            }
        }
    }
}
