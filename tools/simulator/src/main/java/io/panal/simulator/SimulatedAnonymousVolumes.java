package io.panal.simulator;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Simulates the anonymous volumes of a machine's tasks, for their mounts without a source. Checks that no volume
/// has two writers.
final class SimulatedAnonymousVolumes {
    /// Names the volumes.
    private final World world;
    /// Passes the tasks' volumes to the agent.
    private final Consumer<AgentEvent> listener;
    /// The volumes of each existing container.
    private final Map<Id<Task>, List<Disk>> mounted = new TreeMap<>();
    /// The volume that a service's next task takes over, by service and mount target.
    private final Map<Place, Disk> current = new LinkedHashMap<>();
    /// The tasks with a process, in the order of their starts.
    private final List<Id<Task>> running = new ArrayList<>();
    /// The orders of the tasks that pass their volumes on.
    private final Map<Id<Task>, Assignment> heirs = new TreeMap<>();
    /// The services whose volumes the last orders protect from a prune.
    private List<Id<Service>> homedServices = List.of();

    /// A mount target of a service.
    private record Place(Id<Service> service, String path) {}

    /// A volume, with the rows that its containers have written.
    private record Disk(String name, Place place, long generation, List<String> rows) {}

    SimulatedAnonymousVolumes(World world, Consumer<AgentEvent> listener) {
        this.world = world;
        this.listener = listener;
    }

    /// Notes which tasks pass their volumes on.
    void onOrders(Assignments orders) {
        homedServices = orders.homedServices();
        heirs.clear();
        orders.tasks().stream()
                .filter(order -> order.inheritance().isPresent())
                .forEach(order -> heirs.put(order.task(), order));
        claim();
    }

    /// Gives a new container its volumes.
    void onCreated(Assignment order) {
        long generation =
                order.inheritance().map(Assignment.Inheritance::generation).orElse(0L);
        boolean overlaps = running.stream()
                .flatMap(task -> disksOf(task).stream())
                .anyMatch(disk -> disk.place().service().equals(order.service().id()));
        List<Disk> disks = order.spec().mounts().stream()
                .filter(mount -> mount.type().equals("volume") && mount.source().isEmpty())
                .map(mount -> new Place(order.service().id(), mount.target()))
                .map(place -> Optional.ofNullable(current.get(place))
                        .filter(disk -> order.inheritance().isPresent()
                                && disk.generation() >= generation
                                && !disk.rows().isEmpty()
                                && !(overlaps && AnonymousVolume.isScratch(place.path())))
                        .orElseGet(() -> new Disk(world.freshName(), place, generation, new ArrayList<>())))
                .toList();
        mounted.put(order.task(), disks);
        report(order.task());
    }

    /// Records the start of a task's process.
    ///
    /// @throws InvariantViolation if another process has one of its volumes
    void onStarted(Id<Task> task) {
        if (running.stream().flatMap(other -> disksOf(other).stream()).anyMatch(disksOf(task)::contains)) {
            throw new InvariantViolation("an anonymous volume has one writer: task %s is a second".formatted(task));
        }
        if (!disksOf(task).isEmpty()) {
            running.add(task);
            claim();
        }
    }

    /// Records the end of a task's process.
    void onEnded(Id<Task> task) {
        if (running.remove(task)) {
            report(task);
            claim();
        }
    }

    /// Ends all processes at once, as a power loss does.
    void losePower() {
        running.clear();
    }

    /// Drops a removed container.
    void onRemoved(Id<Task> task) {
        mounted.remove(task);
    }

    /// Appends a row to each volume of a task. The agent learns of it only with the next [#poll].
    void write(Id<Task> task, String row) {
        disksOf(task).forEach(disk -> disk.rows().add(row));
    }

    /// Reports the volumes of the running tasks, as a node does every few seconds.
    void poll() {
        List.copyOf(running).forEach(this::report);
    }

    /// Returns the rows in a task's volumes.
    List<String> read(Id<Task> task) {
        return disksOf(task).stream().flatMap(disk -> disk.rows().stream()).toList();
    }

    /// Returns whether the last orders protect a service's volumes from a prune.
    boolean protects(Id<Service> service) {
        return homedServices.contains(service);
    }

    /// Makes the volumes of each service's oldest running task the current ones.
    private void claim() {
        for (Id<Task> task : running.reversed()) {
            if (heirs.containsKey(task)) {
                disksOf(task).forEach(disk -> current.put(disk.place(), disk));
            }
        }
    }

    private void report(Id<Task> task) {
        if (heirs.containsKey(task) && !disksOf(task).isEmpty()) {
            listener.accept(new AgentEvent.VolumesInspected(
                    task,
                    disksOf(task).stream()
                            .map(disk -> new AnonymousVolume(
                                    disk.name(),
                                    disk.place().path(),
                                    !disk.rows().isEmpty()))
                            .toList()));
        }
    }

    private List<Disk> disksOf(Id<Task> task) {
        return mounted.getOrDefault(task, List.of());
    }
}
