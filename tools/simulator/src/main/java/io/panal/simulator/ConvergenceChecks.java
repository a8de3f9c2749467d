package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Checks that a simulated cluster has converged to the desired state of the specs, after all faults have ended.
final class ConvergenceChecks {
    private ConvergenceChecks() {}

    /// Returns a message for each way in which the swarm differs from the desired state; empty if the swarm has
    /// converged.
    static List<String> findDifferences(SimulatedSwarm swarm) {
        return findDifferences(swarm, swarm.view());
    }

    /// Returns a message for each difference between the specs, the stored tasks and the machines; empty if the
    /// swarm has converged.
    ///
    /// @param view the cluster state to compare with the machines
    static List<String> findDifferences(SimulatedSwarm swarm, View view) {
        List<String> differences = new ArrayList<>();
        for (Node node : view.nodes().all()) {
            if (node.status().state() != Node.State.READY) {
                differences.add(
                        "node %s is %s".formatted(node.hostname(), node.status().state()));
            }
        }
        TreeSet<Id<Task>> desired = new TreeSet<>();
        for (Service service : view.services().all()) {
            List<Task> running = runningTasks(service, view);
            running.forEach(task -> desired.add(task.id()));
            checkService(service, running, view, differences);
        }
        checkDrainedNodes(view, differences);
        for (Task task : view.tasks().all()) {
            if (view.services().find(task.serviceId()).isEmpty()) {
                differences.add("task %s belongs to a removed service".formatted(task.id()));
            }
        }
        TreeSet<Id<Task>> actual = new TreeSet<>(swarm.runningTasks());
        if (!actual.equals(desired)) {
            differences.add("containers run for %s, the state says %s".formatted(actual, desired));
        }
        for (SimulatedManagerRole manager : swarm.managers()) {
            if (manager.index() != swarm.log().length()) {
                differences.add("%s has %d of %d entries"
                        .formatted(
                                manager.machine(), manager.index(), swarm.log().length()));
            }
        }
        differences.addAll(swarm.findRoleMismatches());
        differences.addAll(EndpointInvariants.findStaleEndpoints(swarm, view));
        return differences;
    }

    /// Adds a message to `differences` for each live task on a drained node.
    private static void checkDrainedNodes(View view, List<String> differences) {
        for (Node node : view.nodes().all()) {
            if (node.spec().availability() == Node.Availability.DRAIN) {
                view.tasksOn(node.id()).stream()
                        .filter(Task::isLive)
                        .forEach(task -> differences.add("task %s is on a drained node".formatted(task.id())));
            }
        }
    }

    private static List<Task> runningTasks(Service service, View view) {
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.isLive() && task.status().state() == TaskState.RUNNING)
                .toList();
    }

    /// Adds a message to `differences` if the service has a wrong task count, outdated tasks or an unfinished
    /// update.
    private static void checkService(Service service, List<Task> running, View view, List<String> differences) {
        long count = switch (service.spec().mode()) {
            case Mode.Replicated replicated -> replicated.count();
            case Mode.Global _ ->
                view.nodes().all().stream()
                        .filter(node -> node.spec().availability() == Node.Availability.ACTIVE)
                        .count();
            case Mode.ReplicatedJob _, Mode.GlobalJob _ -> 0;
        };
        long live = view.tasksOf(service.id()).stream().filter(Task::isLive).count();
        if (running.size() != count || live != count) {
            differences.add("service %s has %d live tasks, %d of them running, and wants %d"
                    .formatted(service.spec().name(), live, running.size(), count));
        }
        for (Task task : running) {
            if (!view.revisionOf(task)
                    .spec()
                    .containerSpec()
                    .equals(service.spec().taskTemplate().containerSpec())) {
                differences.add("task %s of %s is of an old revision"
                        .formatted(task.id(), service.spec().name()));
            }
        }
        service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.UPDATING
                        || status.state() == Service.UpdateState.ROLLBACK_STARTED)
                .ifPresent(status -> differences.add(
                        "service %s is still %s".formatted(service.spec().name(), status.state())));
    }
}
