package io.panal.simulator;

import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.AgentEvent.FoundTask.Condition;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A machine's containers and the work on them. They survive the daemon's end, but not a power loss.
final class SimulatedContainers {
    private static final int KILLED = 137;
    private static final int POWER_LOST = 255;
    /// Linux's range for automatically chosen ports.
    private static final int FIRST_OPEN_PORT = 32_768;

    private static final int OPEN_PORTS = 28_232;

    private final World world;
    private final SimulatedMachine machine;
    private final ImageBehaviour images;
    private final SimulatedVolumes volumes;
    private final FenceInvariant fenced;
    private final SimulatedFence fence;
    private final Consumer<AgentEvent> told;
    private final Map<Id<Task>, Container> containers = new TreeMap<>();
    private final TreeSet<Id<Task>> started = new TreeSet<>();
    private final TreeSet<Id<Task>> toldToStop = new TreeSet<>();
    private NetworkOrders kernel = NetworkOrders.NONE;
    private String kernelSession = "";
    private long kernelGeneration;
    private long pids = 1000;

    private record Container(Assignment order, String id, Condition condition, long pid, int exitCode) {
        Container in(Condition next, long process, int code) {
            return new Container(order, id, next, process, code);
        }

        boolean isRunning() {
            return condition == Condition.WARMING || condition == Condition.RUNNING || condition == Condition.UNHEALTHY;
        }

        /// Ports without a number get their own.
        List<PortConfig> ports() {
            return order.hostPorts().stream()
                    .map(port -> port.publishedPort() == 0
                            ? port.publishedAt(
                                    FIRST_OPEN_PORT + Math.floorMod(id.hashCode() + port.targetPort(), OPEN_PORTS))
                            : port)
                    .toList();
        }

        String image() {
            return order.spec().image();
        }
    }

    /// @param told gets the results of the work
    SimulatedContainers(
            World world,
            SimulatedMachine machine,
            ImageBehaviour images,
            SimulatedVolumes volumes,
            FenceInvariant fenced,
            Consumer<AgentEvent> told) {
        this.fenced = fenced;
        this.fence = new SimulatedFence(world, machine, task -> exit(task, KILLED, Condition.LAPSED));
        this.world = world;
        this.machine = machine;
        this.images = images;
        this.volumes = volumes;
        this.told = told;
    }

    SimulatedFence fence() {
        return fence;
    }

    /// What a new daemon finds.
    List<AgentEvent.FoundTask> found() {
        List<AgentEvent.FoundTask> found = new ArrayList<>();
        containers.forEach((task, container) -> found.add(new AgentEvent.FoundTask(
                task,
                container.id(),
                container.condition(),
                container.pid(),
                container.exitCode(),
                container.ports())));
        return found;
    }

    /// Tasks with running containers.
    List<Id<Task>> running() {
        return containers.entrySet().stream()
                .filter(entry -> entry.getValue().isRunning())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Tasks that were ever asked to stop.
    Set<Id<Task>> toldToStop() {
        return Collections.unmodifiableSet(toldToStop);
    }

    /// The machine loses its power.
    void losePower() {
        running().forEach(fenced::ended);
        containers.keySet().forEach(volumes::ended);
        kernel = NetworkOrders.NONE;
        containers.replaceAll(
                (_, container) -> container.isRunning() ? container.in(Condition.EXITED, 0, POWER_LOST) : container);
    }

    /// A container's process ends unexpectedly.
    void kill(Id<Task> task) {
        exit(task, KILLED);
    }

    private void exit(Id<Task> task, int code) {
        exit(task, code, Condition.EXITED);
    }

    private void exit(Id<Task> task, int code, Condition end) {
        Container container = containers.get(task);
        if (container != null && container.isRunning()) {
            containers.put(task, container.in(end, 0, code));
            volumes.ended(task);
            fenced.ended(task);
            fence.leases().ended(task);
            tell(end == Condition.LAPSED ? new AgentEvent.Lapsed(task) : new AgentEvent.Exited(task, code));
        }
    }

    private void tell(AgentEvent event) {
        if (machine.isUp()) {
            told.accept(event);
        }
    }

    void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.Prepare(Assignment order) -> work(world.between(50, 300), () -> prepare(order));
            case AgentEffect.Pull pull -> work(Duration.ofMillis(100), () -> pull(pull));
            case AgentEffect.Start(Id<Task> task, String _) -> work(world.between(10, 60), () -> startWithLease(task));
            // Simulated starts end by themselves.
            case AgentEffect.Abandon _ -> {}
            case AgentEffect.Stop(Id<Task> task, String _, String _, Duration _, boolean _) -> {
                toldToStop.add(task);
                work(world.between(10, 150), () -> stop(task));
            }
            case AgentEffect.Remove(Id<Task> task, String _) ->
                work(world.between(5, 50), () -> {
                    containers.remove(task);
                    fence.leases().removed(task);
                    tell(new AgentEvent.Removed(task));
                });
            case AgentEffect.Connect(String session, long generation, NetworkOrders orders) ->
                work(world.between(1, 30), () -> connect(session, generation, orders));
            case AgentEffect.SendReports _, AgentEffect.Acknowledge _ ->
                throw new IllegalStateException("this work is for the leader, not for the host");
        }
    }

    private void connect(String session, long generation, NetworkOrders orders) {
        if (session.equals(kernelSession) && generation < kernelGeneration) {
            return;
        }
        kernel = orders;
        kernelSession = session;
        kernelGeneration = generation;
        tell(new AgentEvent.Connected(session, generation));
    }

    /// The network configuration in the kernel.
    NetworkOrders kernel() {
        return kernel;
    }

    /// Whether new connections from this machine can reach the address.
    boolean sendsTo(String ip) {
        return kernel.overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .flatMap(service -> service.backends().stream())
                .anyMatch(backend -> backend.ip().equals(ip));
    }

    private void work(Duration usual, Runnable deed) {
        int life = machine.life();
        world.afterWork(usual.multipliedBy(machine.slowness()), () -> {
            if (machine.isInLife(life)) {
                deed.run();
            }
        });
    }

    private void pull(AgentEffect.Pull pull) {
        String error = pull.request().images().stream()
                .flatMap(image -> images.refusalOf(image.reference()).stream())
                .findFirst()
                .orElse("");
        tell(new AgentEvent.Pulled(
                pull.task(), new TaskStatus.Pull(pull.request().id(), error)));
    }

    private void prepare(Assignment order) {
        Id<Task> task = order.task();
        String image = order.spec().image();
        Optional<String> refusal =
                images.refusalOf(image).or(() -> volumes.refusal(order)).or(() -> missingBindSource(order));
        if (refusal.isPresent()) {
            tell(new AgentEvent.Failed(task, refusal.get()));
            return;
        }
        if (containers.containsKey(task)) {
            throw new InvariantViolation(
                    "a task has one container: task %s is prepared twice on %s".formatted(task, machine));
        }
        var made = new Container(order, world.freshName() + world.freshName(), Condition.CREATED, 0, 0);
        containers.put(task, made);
        tell(new AgentEvent.Prepared(task, made.id(), made.ports()));
    }

    private Optional<String> missingBindSource(Assignment order) {
        return order.spec().mounts().stream()
                .filter(ContainerSpec.Mount::isBind)
                .flatMap(mount -> order.template(machine.id(), machine.description()).expand(mount.source()).stream())
                .filter(path -> !machine.hasPath(path))
                .findFirst()
                .map("invalid mount config for type \"bind\": bind source path does not exist: "::concat);
    }

    private void startWithLease(Id<Task> task) {
        switch (fence.leases().toStart(task, machine.uptime())) {
            case GIVEN -> start(task);
            case AWAITED -> work(Duration.ofMillis(200), () -> startWithLease(task));
            case REFUSED -> tell(new AgentEvent.Lapsed(task));
        }
    }

    private void start(Id<Task> task) {
        Container container = containers.get(task);
        if (container == null) {
            tell(new AgentEvent.Failed(task, "No such container: " + task));
            return;
        }
        Optional<String> refusal = volumes.refusal(container.order());
        if (refusal.isPresent()) {
            tell(new AgentEvent.Failed(task, refusal.get()));
            return;
        }
        if (!started.add(task)) {
            throw new InvariantViolation("a task runs once: task %s is started again on %s".formatted(task, machine));
        }
        volumes.started(container.order());
        fenced.started(container.order(), machine);
        pids++;
        Optional<ImageBehaviour.Script.HealthCheck> health = images.healthOf(container.image());
        containers.put(task, container.in(health.isPresent() ? Condition.WARMING : Condition.RUNNING, pids, 0));
        tell(health.isPresent() ? new AgentEvent.Warming(task, pids) : new AgentEvent.Started(task, pids));
        health.ifPresent(check -> {
            check.well().ifPresent(after -> world.after(after, () -> find(task, Condition.RUNNING)));
            check.ill().ifPresent(after -> world.after(after, () -> find(task, Condition.UNHEALTHY)));
        });
        images.exitOf(container.image()).ifPresent(end -> world.after(end.after(), () -> exit(task, end.code())));
    }

    /// A health check succeeds or fails.
    private void find(Id<Task> task, Condition found) {
        Container container = containers.get(task);
        if (container != null && container.isRunning() && container.condition() != found) {
            containers.put(task, container.in(found, container.pid(), 0));
            tell(found == Condition.RUNNING ? new AgentEvent.Healthy(task) : new AgentEvent.Unhealthy(task, ""));
        }
    }

    private void stop(Id<Task> task) {
        Container container = containers.get(task);
        if (container == null) {
            tell(new AgentEvent.Exited(task, KILLED));
        } else if (container.isRunning() && machine.disk() == DiskState.FROZEN) {
            work(Duration.ofSeconds(1), () -> stop(task));
        } else if (container.isRunning()) {
            exit(task, 0);
        }
    }
}
