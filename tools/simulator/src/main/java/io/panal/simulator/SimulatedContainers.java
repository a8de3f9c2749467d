package io.panal.simulator;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.AgentEvent.FoundTask.Condition;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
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

/// Simulates a machine's container runtime, which executes the agent's effects. Containers survive an exit of the
/// daemon, but not a power loss.
final class SimulatedContainers {
    private static final int KILLED_EXIT_CODE = 137;
    /// The exit code of containers that were running when the machine lost power.
    private static final int POWER_LOSS_EXIT_CODE = 255;
    /// The start of Linux's default range of ephemeral ports.
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    /// The size of Linux's default range of ephemeral ports.
    private static final int EPHEMERAL_PORT_COUNT = 28_232;

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated host on which the containers run.
    private final SimulatedMachine machine;
    /// The scripted pull failures, exits and health checks of each image.
    private final ImageBehaviour images;
    /// This host's simulated volumes, which the containers mount.
    private final SimulatedVolumes volumes;
    /// The volumes of the containers' mounts without a source.
    private final SimulatedAnonymousVolumes anonymousVolumes;
    /// Checks that a replica with split-brain protection never has two running tasks.
    private final FenceInvariant fenceInvariant;
    /// Kills tasks whose lease (time-limited permission from the leader to run) has expired.
    private final SimulatedFence fence;
    /// Passes container events and the results of container operations to the agent.
    private final Consumer<AgentEvent> listener;
    /// The existing container of each task, running or not.
    private final Map<Id<Task>, Container> containers = new TreeMap<>();
    /// The tasks that have ever started on this machine, for detecting a second start.
    private final TreeSet<Id<Task>> started = new TreeSet<>();
    /// The tasks that the agent has ever tried to stop.
    private final TreeSet<Id<Task>> stopRequests = new TreeSet<>();
    /// The network configuration that was last applied to the simulated kernel.
    private NetworkOrders appliedNetwork = NetworkOrders.NONE;
    /// The ID of the leader session that sent the applied network configuration.
    private String kernelSession = "";
    /// The version of the applied network configuration, for ignoring older updates of the same session.
    private long kernelGeneration;
    /// The fake PID of the most recently started container.
    private long lastPid = 1000;

    /// The state of a task's simulated container.
    ///
    /// @param pid the PID, or 0 without a process
    private record Container(Assignment order, String id, Condition condition, long pid, int exitCode) {
        /// Returns a copy with a new lifecycle state, PID and exit code.
        Container withState(Condition next, long process, int code) {
            return new Container(order, id, next, process, code);
        }

        /// Returns whether the container has a process, healthy or not.
        boolean isRunning() {
            return condition == Condition.WARMING || condition == Condition.RUNNING || condition == Condition.UNHEALTHY;
        }

        /// Returns the container's host-mode ports, with an ephemeral port for each port that has no published
        /// number.
        List<PortConfig> ports() {
            return order.hostPorts().stream()
                    .map(port -> port.publishedPort() == 0
                            ? port.withPublishedPort(FIRST_EPHEMERAL_PORT
                                    + Math.floorMod(id.hashCode() + port.targetPort(), EPHEMERAL_PORT_COUNT))
                            : port)
                    .toList();
        }

        /// Returns the image reference from the task's spec.
        String image() {
            return order.spec().image();
        }
    }

    /// Creates a runtime without containers.
    ///
    /// @param listener the receiver of the effects' results and of container events
    SimulatedContainers(
            World world,
            SimulatedMachine machine,
            ImageBehaviour images,
            SimulatedVolumes volumes,
            FenceInvariant fenceInvariant,
            Consumer<AgentEvent> listener) {
        this.fenceInvariant = fenceInvariant;
        this.fence = new SimulatedFence(world, machine, task -> exit(task, KILLED_EXIT_CODE, Condition.LAPSED));
        this.world = world;
        this.machine = machine;
        this.images = images;
        this.volumes = volumes;
        this.listener = listener;
        this.anonymousVolumes = new SimulatedAnonymousVolumes(world, this::notifyAgent);
    }

    /// Returns the volumes of the containers' mounts without a source.
    SimulatedAnonymousVolumes anonymousVolumes() {
        return anonymousVolumes;
    }

    /// Returns the watchdog that kills tasks whose lease (time-limited permission from the leader to run) has
    /// expired.
    SimulatedFence fence() {
        return fence;
    }

    /// Removes the containers that have never started, as a newly started daemon does, and returns the others.
    List<AgentEvent.FoundTask> adoptContainers() {
        for (Container container : List.copyOf(containers.values())) {
            if (container.condition() == Condition.CREATED) {
                containers.remove(container.order().task());
                anonymousVolumes.onRemoved(container.order().task());
            }
        }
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

    /// Returns the IDs of the tasks whose containers are running on this machine.
    List<Id<Task>> runningTasks() {
        return containers.entrySet().stream()
                .filter(entry -> entry.getValue().isRunning())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the IDs of all tasks that the agent has ever tried to stop.
    Set<Id<Task>> stopRequests() {
        return Collections.unmodifiableSet(stopRequests);
    }

    /// Simulates a power loss: all running containers end with exit code 255, and the kernel's network state is
    /// lost.
    void losePower() {
        runningTasks().forEach(fenceInvariant::onTaskEnded);
        containers.keySet().forEach(volumes::onTaskEnded);
        anonymousVolumes.losePower();
        appliedNetwork = NetworkOrders.NONE;
        containers.replaceAll((_, container) -> container.isRunning()
                ? container.withState(Condition.ENDED_WITH_HOST, 0, POWER_LOSS_EXIT_CODE)
                : container);
    }

    /// Ends a task's container unexpectedly with exit code 137, if running on this machine.
    void kill(Id<Task> task) {
        exit(task, KILLED_EXIT_CODE);
    }

    /// Ends a task's running container with the given exit code, and notifies the agent.
    private void exit(Id<Task> task, int code) {
        exit(task, code, Condition.EXITED);
    }

    /// Ends a task's running container with the given exit code and final state, and notifies the agent.
    private void exit(Id<Task> task, int code, Condition end) {
        Container container = containers.get(task);
        if (container != null && container.isRunning()) {
            containers.put(task, container.withState(end, 0, code));
            volumes.onTaskEnded(task);
            anonymousVolumes.onEnded(task);
            fenceInvariant.onTaskEnded(task);
            fence.leases().onTaskExited(task);
            notifyAgent(end == Condition.LAPSED ? new AgentEvent.Lapsed(task) : new AgentEvent.Exited(task, code));
        }
    }

    /// Passes an event to the agent, unless the daemon is down.
    private void notifyAgent(AgentEvent event) {
        if (machine.isUp()) {
            listener.accept(event);
        }
    }

    /// Executes a container or network operation for the agent, after a simulated delay.
    void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.Prepare(Assignment order) ->
                scheduleWork(world.randomDuration(50, 300), () -> prepare(order));
            case AgentEffect.Pull pull -> scheduleWork(images.pullTimeOf(machine.name()), () -> pull(pull));
            case AgentEffect.Start(Id<Task> task, String _) ->
                scheduleWork(world.randomDuration(10, 60), () -> startWithLease(task));
            case AgentEffect.Probe probe -> probe(probe);
            // Simulated starts end by themselves.
            case AgentEffect.Abandon _ -> {}
            case AgentEffect.Stop(Id<Task> task, String _, String _, Duration _, boolean _) -> {
                stopRequests.add(task);
                scheduleWork(world.randomDuration(10, 150), () -> stop(task));
            }
            case AgentEffect.Remove(Id<Task> task, String _) ->
                scheduleWork(world.randomDuration(5, 50), () -> {
                    containers.remove(task);
                    anonymousVolumes.onRemoved(task);
                    fence.leases().onTaskRemoved(task);
                    notifyAgent(new AgentEvent.Removed(task));
                });
            case AgentEffect.Connect(String session, long generation, NetworkOrders orders) ->
                scheduleWork(world.randomDuration(1, 30), () -> connect(session, generation, orders));
            case AgentEffect.SendReports _, AgentEffect.Acknowledge _ ->
                throw new IllegalStateException("this work is for the leader, not for the host");
        }
    }

    /// Reports how a task's image responds to a request: at once if it responds well, and otherwise after retries.
    private void probe(AgentEffect.Probe probe) {
        Optional<String> image = Optional.ofNullable(containers.get(probe.task()))
                .map(Container::image)
                .filter(name -> images.healthOf(name).isEmpty());
        Optional<String> failure = image.filter(images::hasServerErrors)
                .map(_ -> "GET %s responds with 500".formatted(probe.request().path()));
        scheduleWork(
                failure.isPresent() ? Duration.ofSeconds(30) : Duration.ofMillis(5),
                () -> notifyAgent(
                        new AgentEvent.Probed(probe.task(), image.isPresent() && failure.isEmpty(), failure)));
    }

    /// Applies the leader's network configuration to the simulated kernel, unless a newer version from the same
    /// session is applied.
    private void connect(String session, long generation, NetworkOrders orders) {
        if (session.equals(kernelSession) && generation < kernelGeneration) {
            return;
        }
        appliedNetwork = orders;
        kernelSession = session;
        kernelGeneration = generation;
        notifyAgent(new AgentEvent.Connected(session, generation));
    }

    /// Returns the network configuration that was last applied to this machine's kernel.
    NetworkOrders appliedNetwork() {
        return appliedNetwork;
    }

    /// Returns whether this machine's load balancer sends new connections to a task's IP address.
    boolean sendsTo(String ip) {
        return appliedNetwork.overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .flatMap(service -> service.backends().stream())
                .anyMatch(backend -> backend.ip().equals(ip));
    }

    /// Runs an action after a delay that grows with the machine's slowness, unless the daemon has exited by then.
    private void scheduleWork(Duration baseDelay, Runnable action) {
        int incarnation = machine.incarnation();
        world.scheduleWork(baseDelay.multipliedBy(machine.slowness()), () -> {
            if (machine.isRunningIncarnation(incarnation)) {
                action.run();
            }
        });
    }

    /// Simulates pulling the requested images, and reports success or the first error to the agent.
    private void pull(AgentEffect.Pull pull) {
        String error = pull.request().images().stream()
                .flatMap(image -> images.pullErrorOf(image.reference()).stream())
                .findFirst()
                .orElse("");
        notifyAgent(new AgentEvent.Pulled(
                pull.task(), new TaskStatus.Pull(pull.request().id(), error)));
    }

    /// Creates a task's container, or reports a pull or mount error to the agent.
    private void prepare(Assignment order) {
        Id<Task> task = order.task();
        String image = order.spec().image();
        Optional<String> refusal = images.pullErrorOf(image)
                .or(() -> volumes.findMountError(order))
                .or(() -> missingBindSource(order))
                .or(() -> volumes.storage().prepare(order));
        if (refusal.isPresent()) {
            notifyAgent(new AgentEvent.Failed(task, refusal.get()));
            return;
        }
        if (containers.containsKey(task)) {
            throw new InvariantViolation(
                    "a task has one container: task %s is prepared twice on %s".formatted(task, machine));
        }
        var made = new Container(order, world.freshName() + world.freshName(), Condition.CREATED, 0, 0);
        containers.put(task, made);
        anonymousVolumes.onCreated(order);
        notifyAgent(new AgentEvent.Prepared(task, made.id(), made.ports()));
    }

    /// Returns Docker's error message if the source of a task's bind mount is missing on this host.
    private Optional<String> missingBindSource(Assignment order) {
        return order.spec().mounts().stream()
                .filter(ContainerSpec.Mount::isBind)
                .flatMap(mount -> order.template(machine.id(), machine.description()).expand(mount.source()).stream())
                .filter(path -> !machine.hasPath(path))
                .findFirst()
                .map("invalid mount config for type \"bind\": bind source path does not exist: "::concat);
    }

    /// Starts a task once any required lease (the leader's permission to run) is granted. Reports a refusal to the
    /// agent.
    private void startWithLease(Id<Task> task) {
        switch (fence.leases().startPermission(task, machine.uptime())) {
            case GIVEN -> start(task);
            case AWAITED -> scheduleWork(Duration.ofMillis(200), () -> startWithLease(task));
            case REFUSED -> notifyAgent(new AgentEvent.Lapsed(task));
        }
    }

    /// Starts a task's created container, and schedules the image's scripted health changes and exit.
    private void start(Id<Task> task) {
        Container container = containers.get(task);
        if (container == null) {
            notifyAgent(new AgentEvent.Failed(task, "No such container: " + task));
            return;
        }
        Optional<String> refusal = volumes.findMountError(container.order());
        if (refusal.isPresent()) {
            notifyAgent(new AgentEvent.Failed(task, refusal.get()));
            return;
        }
        if (!started.add(task)) {
            throw new InvariantViolation("a task runs once: task %s is started again on %s".formatted(task, machine));
        }
        volumes.onTaskStarted(container.order());
        fenceInvariant.onTaskStarted(container.order(), machine);
        anonymousVolumes.onStarted(task);
        lastPid++;
        Optional<ImageBehaviour.Script.HealthCheck> health = images.healthOf(container.image());
        containers.put(
                task, container.withState(health.isPresent() ? Condition.WARMING : Condition.RUNNING, lastPid, 0));
        notifyAgent(health.isPresent() ? new AgentEvent.Warming(task, lastPid) : new AgentEvent.Started(task, lastPid));
        health.ifPresent(check -> {
            check.healthyAfter().ifPresent(after -> world.schedule(after, () -> reportHealth(task, Condition.RUNNING)));
            check.unhealthyAfter()
                    .ifPresent(after -> world.schedule(after, () -> reportHealth(task, Condition.UNHEALTHY)));
        });
        images.exitOf(container.image()).ifPresent(end -> world.schedule(end.after(), () -> exit(task, end.code())));
    }

    /// Applies the result of a health check to a running container, and notifies the agent of a change.
    private void reportHealth(Id<Task> task, Condition result) {
        Container container = containers.get(task);
        if (container != null && container.isRunning() && container.condition() != result) {
            containers.put(task, container.withState(result, container.pid(), 0));
            notifyAgent(
                    result == Condition.RUNNING ? new AgentEvent.Healthy(task) : new AgentEvent.Unhealthy(task, ""));
        }
    }

    /// Ends a task's container with exit code 0. Retries every second while the disk is frozen.
    private void stop(Id<Task> task) {
        Container container = containers.get(task);
        if (container == null) {
            notifyAgent(new AgentEvent.Exited(task, KILLED_EXIT_CODE));
        } else if (container.isRunning() && machine.disk() == DiskState.FROZEN) {
            scheduleWork(Duration.ofSeconds(1), () -> stop(task));
        } else if (container.isRunning()) {
            exit(task, 0);
        }
    }
}
