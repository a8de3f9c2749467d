package io.panal.node.work;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.host.CreateContainer;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.Task;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.PullText;
import io.panal.api.text.ImageNames;
import io.panal.containers.fence.TaskFences;
import io.panal.containers.images.EarlyPulls;
import io.panal.containers.images.ImageSource;
import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.containers.lifecycle.ContainerHooks;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.KeptLogs;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.Health;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.TaskRequests;
import io.panal.kernel.system.Interrupts;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.Handshakes;
import io.panal.network.local.LocalNetworks;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerVolumes;
import io.panal.node.host.OneOffClients;
import io.panal.node.usage.LoadReporter;
import io.panal.proxy.haproxy.HttpsProxy;
import io.panal.volumes.keeper.VolumeKeeper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Executes the agent's effects on this host, such as preparing or stopping a task. Each effect runs on a virtual
/// thread, and the result returns to the agent as an event.
public final class TaskExecutor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TaskExecutor.class.getName());
    /// Limits the containers that are created or started concurrently. Beyond this number, the runtime's processes
    /// only wait for each other.
    private static final int CONTAINERS_AT_ONCE = 2 * Runtime.getRuntime().availableProcessors() + 4;

    /// The delay before retrying a failed stop or removal of a task.
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final int SIGKILL = 9;

    private final Containers containers;
    /// Configures the kernel's networking for containers.
    private final Dataplane dataplane;
    /// The node-local networks, in which the addresses of ended tasks must be released.
    private final LocalNetworks networks;
    /// Provides task images, and pre-pulls the images of service updates.
    private final EarlyPulls images;
    /// Manages the service volumes that are bound to this node.
    private final VolumeKeeper volumes;
    /// Writes the tasks' secrets and configs to a tmpfs.
    private final TaskFiles files;
    /// Creates the tasks' containers.
    private final TaskContainers creation;
    /// This node's ID, description and runtime directory.
    private final TaskDirectories localNode;
    /// Receives the results of task operations, such as a start or an exit.
    private final Consumer<AgentEvent> agent;
    /// Limits concurrent container creations and starts.
    private final PrioritySemaphore runtimeLimit = new PrioritySemaphore(CONTAINERS_AT_ONCE);
    /// Limits how many tasks may mount volumes concurrently. The limit is separate from the limit for other tasks,
    /// so that an unresponsive file server cannot block those tasks.
    private final PrioritySemaphore mountLimit = new PrioritySemaphore(CONTAINERS_AT_ONCE);

    /// Applies the desired network state, and attaches tasks to networks.
    private final NetworkReconciler network;
    /// Runs the tasks' `pre_start` hooks.
    private final TaskHooks hooks;
    private final TaskHealth health;
    /// Starts and stops one-off containers with their clients.
    private final OneOffClients oneOffs;
    /// Validates a task's volumes and bind mounts before the container is created.
    private final ContainerVolumes containerVolumes;
    /// Passes anonymous volumes on from task to task.
    private final InheritedVolumes inheritance;
    /// Reports the load of autoscaled services to the leader.
    private final LoadReporter load;
    /// Checks whether this host has the paths, devices and ports that services need.
    private final HostRequirementWatch requirements;
    private final Map<String, Id<Task>> taskByContainer = new ConcurrentHashMap<>();
    /// Runs each task operation on a separate virtual thread.
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("work-", 0).factory());

    /// Creates the executor of this node's tasks.
    ///
    /// @param agent the receiver of the results
    public TaskExecutor(
            ContainerServices host,
            Dataplane dataplane,
            HttpsProxy proxy,
            ImageSource images,
            VolumeKeeper volumes,
            TaskDirectories localNode,
            Consumer<AgentEvent> agent) {
        this.containers = host.containers();
        this.networks = host.networks().local();
        this.dataplane = dataplane;
        this.network = new NetworkReconciler(dataplane, networks, proxy);
        this.images = new EarlyPulls(images);
        this.containerVolumes = host.volumes();
        this.oneOffs = host.oneOffs();
        this.volumes = volumes;
        this.files = new TaskFiles(localNode.run().resolve("files"));
        this.localNode = localNode;
        this.agent = agent;
        this.health = new TaskHealth(containers, network, agent, threads);
        this.hooks = new TaskHooks(containers, new ContainerCreation(host));
        this.inheritance = new InheritedVolumes(containers, containerVolumes, agent);
        this.creation = new TaskContainers(host, dataplane, network, files, inheritance, localNode);
        this.load = new LoadReporter(containers, proxy.counter());
        this.requirements =
                new HostRequirementWatch(new HostRequirementProbe(host)::isMet, HostRequirementWatch.SILENCE_TIMEOUT);
    }

    /// Returns the component that checks the services' requirements on this host, which is closed with this
    /// executor.
    public HostRequirementWatch requirements() {
        return requirements;
    }

    /// Returns the state of this node's WireGuard tunnels.
    public Handshakes handshakes() {
        return dataplane.handshakes();
    }

    /// Returns the component that measures the load of autoscaled services, which is closed with this executor.
    public LoadReporter loadReporter() {
        return load;
    }

    /// Returns the split-brain protection, which stops the protected (fenced) tasks when the leader no longer
    /// renews this node's lease.
    public TaskFences fences() {
        return containers.fences();
    }

    /// Returns the component that passes anonymous volumes on from task to task, which is closed with this
    /// executor.
    public InheritedVolumes inheritance() {
        return inheritance;
    }

    /// Returns the store of the retained logs of removed tasks.
    public KeptLogs keptLogs() {
        return containers.keptLogs();
    }

    /// Returns the component that reconciles the service volumes bound to this node, which is closed with this
    /// executor.
    public VolumeKeeper volumes() {
        return volumes;
    }

    /// Reports the task containers that exist on this host to the agent, and removes leftover hook containers and
    /// network attachments.
    public void reportExistingTasks() throws IOException {
        hooks.removeLeftovers();
        List<AgentEvent.FoundTask> found = new ExistingTasks(containers, files).find(dataplane, networks);
        found.forEach(foundTask -> taskByContainer.put(foundTask.containerId(), foundTask.task()));
        agent.accept(new AgentEvent.Found(found));
        inheritance.start();
        found.forEach(foundTask -> oneOffs.stopIfAbandoned(foundTask.containerId()));
        found.stream()
                .filter(foundTask -> foundTask.condition() == AgentEvent.FoundTask.Condition.WARMING)
                .forEach(foundTask -> health.reportFailingChecks(foundTask.task(), foundTask.containerId()));
        found.stream()
                .filter(foundTask -> foundTask.condition() == AgentEvent.FoundTask.Condition.UNHEALTHY)
                .forEach(foundTask ->
                        health.onHealthChanged(foundTask.task(), foundTask.containerId(), Health.Status.UNHEALTHY));
    }

    /// Reports the exit or health change of a task's container to the agent. Other events and other containers are
    /// ignored.
    public void handleEvent(ContainerEvent event) {
        switch (event) {
            case ContainerEvent.Exited(String id, int code, var _, boolean outOfMemory) ->
                Optional.ofNullable(taskByContainer.get(id))
                        .ifPresent(task -> threads.execute(() -> onExited(task, code, outOfMemory)));
            case ContainerEvent.HealthChanged(String id, Health.Status status, var _) ->
                Optional.ofNullable(taskByContainer.get(id))
                        .ifPresent(task -> health.onHealthChanged(task, id, status));
            case ContainerEvent.Created _,
                    ContainerEvent.Started _,
                    ContainerEvent.Signalled _,
                    ContainerEvent.Stopped _,
                    ContainerEvent.Removed _,
                    ContainerEvent.OutOfMemory _,
                    ContainerEvent.Paused _,
                    ContainerEvent.Resumed _ -> {}
        }
    }

    /// Starts an operation that the agent has requested, such as starting or stopping a task, and returns
    /// immediately.
    public void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.Connect(String session, long generation, NetworkOrders orders) ->
                network.submitOrders(orders, () -> agent.accept(new AgentEvent.Connected(session, generation)));
            case AgentEffect.Acknowledge _ ->
                throw new IllegalStateException("this effect is for the leader, not for the host");
            case AgentEffect.Prepare(Assignment order) ->
                threads.execute(failTaskOnException(order.task(), () -> prepare(order)));
            case AgentEffect.Pull pull -> threads.execute(() -> images.pull(pull, agent));
            case AgentEffect.Start(Id<Task> task, String container) ->
                threads.execute(failTaskOnException(task, () -> start(task, container)));
            case AgentEffect.Probe probe ->
                threads.execute(
                        () -> Interrupts.runOrReturn(() -> agent.accept(new TaskProbe(probe, containers).run())));
            case AgentEffect.Abandon(Id<Task> task, String container) ->
                threads.execute(() -> hooks.abandon(container).forEach(containerId -> kill(task, containerId)));
            case AgentEffect.Stop(Id<Task> task, String container, String signal, Duration grace, boolean isSurplus) ->
                threads.execute(() -> stop(task, container, signal, isSurplus ? drain(container, grace) : grace));
            case AgentEffect.Remove(Id<Task> task, String container) -> threads.execute(() -> remove(task, container));
            case AgentEffect.SendReports _ ->
                throw new IllegalStateException("reports go to the leader, not to the host");
        }
    }

    /// Wraps an action so that an unexpected exception fails the task, which would otherwise wait forever. The
    /// daemon keeps running, because an image may be the cause.
    private Runnable failTaskOnException(Id<Task> task, Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException bug) {
                if (!threads.isShutdown()) {
                    agent.accept(new AgentEvent.Failed(task, PullText.TASK_HIT_A_BUG.format(bug)));
                }
                throw bug;
            }
        };
    }

    /// Pulls a task's images, waits for the volumes, creates the container, and reports the result to the agent.
    private void prepare(Assignment order) {
        Id<Task> task = order.task();
        TaskStatus.Reason kind = TaskStatus.Reason.IMAGE_UNAVAILABLE;
        try {
            String image = images.ensure(TaskImage.of(order));
            Assignment hooked = pullHookImages(order);
            kind = TaskStatus.Reason.OTHER;
            CreateContainer request = TaskRequests.of(
                    order, localNode.node(), localNode.description().get());
            List<ContainerSpec.Mount> mounts = request.hostConfig().files().mounts();
            volumes.requireCarried(mounts);
            containerVolumes.requirePremade(order.service().premadeVolumes(), mounts);
            volumes.awaitVolumes(order.volumes());
            if (order.service().isConfined()) {
                for (ContainerSpec.Mount mount : TaskRequests.container(order).mounts()) {
                    containerVolumes.requireStackVolume(mount);
                }
            }
            // Checked before acquiring a permit, so that an unresponsive mount delays no other task.
            boolean hasLocalData = containerVolumes.requireMounted(mounts);
            Map<String, String> inherited = inheritance.choose(order, mounts);
            PrioritySemaphore limit = containerVolumes.hasDriverOptions(mounts) ? mountLimit : runtimeLimit;
            limit.acquire();
            try {
                Assignment numbered = TaskContainers.allocateHostPorts(hooked);
                String container = creation.create(numbered, image, inherited);
                taskByContainer.put(container, task);
                boolean isPinned =
                        ImageNames.hasDigest(TaskRequests.container(order).image());
                AgentEvent.ContainerImage resolved = containers
                        .find(container)
                        .map(created -> ExistingTasks.describeImage(containers, created, !isPinned))
                        .orElse(AgentEvent.ContainerImage.UNKNOWN);
                if (mounts.stream().anyMatch(mount -> mount.isBind() && !mount.readOnly())) {
                    // The path may lead to a share that the leader does not know yet.
                    volumes.wakeUp();
                }
                agent.accept(new AgentEvent.Prepared(task, container, numbered.hostPorts(), resolved, hasLocalData));
            } finally {
                limit.release();
            }
        } catch (IOException | IllegalArgumentException refused) {
            releaseResources(task);
            agent.accept(new AgentEvent.Failed(task, kind, String.valueOf(refused.getMessage())));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Pulls the images of a task's `pre_start` hooks, and returns the assignment with the images' store names.
    private Assignment pullHookImages(Assignment order) throws IOException, InterruptedException {
        Optional<Hooks> desired = order.extensions().map(TaskExtensions::hooks);
        if (desired.stream()
                .flatMap(declared -> declared.preStart().stream())
                .allMatch(hook -> hook.image().isEmpty())) {
            return order;
        }
        List<Hook> before = new ArrayList<>();
        for (Hook hook : desired.orElse(Hooks.NONE).preStart()) {
            before.add(
                    hook.image().isEmpty()
                            ? hook
                            : hook.withImage(images.ensure(TaskImage.of(order).ofHook(hook.image()))));
        }
        return order.withHooks(desired.orElse(Hooks.NONE).withPreStart(before));
    }

    /// Starts a task's container with the start hooks, and reports the outcome to the agent.
    private void start(Id<Task> task, String container) {
        try {
            oneOffs.awaitClient(container);
            fences().awaitLease(task);
            hooks.runPreStart(container);
            Optional<Container> created = containers.find(container);
            boolean mustMount = created.isPresent()
                    && Volumes.firstWithOptions(created.get()).isPresent();
            PrioritySemaphore limit = mustMount ? mountLimit : runtimeLimit;
            limit.acquireWithPriority();
            try {
                boolean _ = containers.start(container);
            } finally {
                limit.release();
            }
            oneOffs.stopIfAbandoned(container);
            new ContainerHooks(containers).runPostStart(container);
            health.reportStarted(task, container);
        } catch (IOException refused) {
            releaseResources(task);
            var failed = new AgentEvent.Failed(task, PullText.CONTAINER_START_FAILED.format(refused.getMessage()));
            agent.accept(fences().toEndEvent(task, failed));
            kill(task, container);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Kills the container of a failed task, because the program may still be running.
    private void kill(Id<Task> task, String container) {
        try {
            containers.kill(container, SIGKILL);
        } catch (IOException gone) {
            LOG.log(
                    DEBUG,
                    () -> "could not kill the container of a failed task task=%s reason=%s".formatted(task, gone));
        }
    }

    /// Waits for a task's open requests to finish before a stop, and returns the grace period for the stop.
    private Duration drain(String container, Duration grace) {
        return containers
                .find(container)
                .flatMap(found -> found.plan().origin().task())
                .map(owner -> network.openRequests(owner).await(grace))
                .orElse(grace);
    }

    /// Runs the `pre_stop` hooks and stops a task's container. The agent is notified through the container's exit
    /// event. A missing container counts as exited.
    private void stop(Id<Task> task, String container, String signal, Duration grace) {
        Interrupts.runOrReturn(() ->
                stopContainer(task, container, signal, new ContainerHooks(containers).runPreStop(container, grace)));
    }

    /// Stops a task's container, with retries. A missing or stopped container is reported as exited.
    private void stopContainer(Id<Task> task, String container, String signal, Duration grace) {
        try {
            if (!containers.stop(container, signal.isEmpty() ? Optional.empty() : Optional.of(signal), grace)) {
                onExited(task, 0, false);
            }
        } catch (IOException refused) {
            if (isMissing(refused)) {
                onExited(task, 0, false);
            } else {
                LOG.log(WARNING, "could not stop the container task=" + task, refused);
                retryLater(() -> stopContainer(task, container, signal, grace));
            }
        }
    }

    /// Releases an exited task's resources, and reports the exit to the agent.
    private void onExited(Id<Task> task, int code, boolean outOfMemory) {
        releaseResources(task);
        inheritance.onExited(task);
        agent.accept(fences().toEndEvent(task, new AgentEvent.Exited(task, code, outOfMemory)));
    }

    /// Deletes a task's container, network attachments and secret files, with retries, and notifies the agent.
    private void remove(Id<Task> task, String container) {
        try {
            if (!container.isEmpty()) {
                taskByContainer.remove(container);
                hooks.onContainerRemoved(container);
                volumes.beforeContainerRemoval(container);
                containers.removeWithVolumes(container, true);
            }
            fences().onTaskRemoved(task);
            inheritance.onRemoved(task);
            network.detach(task.value());
            files.remove(task);
            agent.accept(new AgentEvent.Removed(task));
        } catch (IOException refused) {
            if (isMissing(refused)) {
                releaseResources(task);
                agent.accept(new AgentEvent.Removed(task));
            } else {
                LOG.log(WARNING, "could not remove the task task=" + task, refused);
                retryLater(() -> remove(task, container));
            }
        }
    }

    /// Returns whether a failure means that the container does not exist.
    private static boolean isMissing(IOException refused) {
        return refused instanceof ContainersException known && known.reason() == ContainersException.Reason.MISSING;
    }

    /// Sleeps for two seconds, and then runs the action on the calling thread.
    private void retryLater(Runnable action) {
        try {
            Thread.sleep(RETRY_PAUSE);
            action.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Releases an ended task's network attachments, secret files and split-brain protection.
    private void releaseResources(Id<Task> task) {
        fences().onTaskEnded(task);
        try {
            network.detach(task.value());
            files.remove(task);
        } catch (IOException failed) {
            LOG.log(WARNING, "could not detach the task's network task=" + task, failed);
        }
    }

    /// Stops executing task operations. The containers on this host keep running.
    @Override
    public void close() {
        threads.shutdownNow();
        network.close();
        load.close();
        inheritance.close();
        requirements.close();
        volumes.close();
        LOG.log(INFO, "work ended");
    }
}
