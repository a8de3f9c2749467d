package io.panal.containers.lifecycle;

import io.panal.api.model.Condition;
import io.panal.containerd.tasks.ListPidsRequest;
import io.panal.containerd.tasks.ResizePtyRequest;
import io.panal.containers.fence.Freezer;
import io.panal.containers.fence.TaskFences;
import io.panal.containers.logs.Forwarders;
import io.panal.containers.logs.KeptLogs;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReceiver;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.specification.AppArmor;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.ImageMounts;
import io.panal.containers.specification.RuntimeSpecification;
import io.panal.containers.specification.VolumeMounts;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.KeptBlobs;
import io.panal.containers.store.LayerFiles;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.ActionTimes;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Creates, starts, stops and removes the containers on this host, including containers of a previous daemon.
/// Start at [#create] and [#start].
///
/// Thread-safe. Each call blocks until done, so use virtual threads.
public final class Containers implements AutoCloseable {
    private final Containerd containerd;
    private final ContainersSettings settings;
    /// Receives the lifecycle events of all containers, in order.
    private final ContainerListener listener;
    private final ImageStore images;
    /// Stores the containers' settings and OCI specifications in containerd.
    private final ContainerRecords records;
    /// Transfers data through all containers' stdin, stdout and stderr pipes.
    private final StreamPump pump;
    /// Executes the containers' starts, stops and removals.
    private final Lifecycle lifecycle;
    /// The subscription to containerd's exit and OOM events.
    private final ContainerdEvents containerdEvents;
    /// Creates a new container's record, files and writable layer.
    private final ContainerCreator creation;
    /// Gives access to the file systems of containers and images, as for `docker cp`.
    private final ContainerFiles files;
    /// Renames containers, and updates their limits and host files.
    private final PlanChanges changes;
    /// The in-memory state of all containers, by ID and name.
    private final TrackedContainers tracked = new TrackedContainers();
    /// Starts and tracks `docker exec` processes.
    private final Executions executions;
    /// Runs the containers' periodic health checks.
    private final HealthChecks health;
    /// The host's cgroup version, capabilities and AppArmor support.
    private final HostFeatures host;
    /// Mounts and unmounts the containers' volumes.
    private final VolumeMounts volumes;
    /// Stops the tasks that must not run after this node has lost the leader.
    private final TaskFences fences;

    /// The duration metrics of container actions such as create and start.
    private final ActionTimes times = new ActionTimes("changes", "commit", "create", "delete", "start");
    /// Delivers container events to the listener on one thread, in order.
    private final EventQueue eventQueue = new EventQueue();

    private Containers(Containerd containerd, ContainersSettings settings, ContainerListener listener)
            throws IOException {
        this.containerd = containerd;
        this.settings = settings;
        this.listener = listener;
        this.images = new ImageStore(containerd, settings.data());
        this.records = new ContainerRecords(containerd, settings);
        this.host = HostFeatures.read(AppArmor.load());
        Cgroups.prepareParent(host, settings.cgroup());
        this.pump = new StreamPump();
        this.volumes = new VolumeMounts(settings, new LayerFiles(containerd));
        this.fences = new TaskFences(settings, this::list);
        var tasks = new ContainerTasks(containerd, settings, records, pump, fences);
        this.lifecycle = new Lifecycle(settings, records, tasks, volumes, tracked, this::publish);
        this.files =
                new ContainerFiles(containerd, tracked, new RootFiles(containerd, settings), volumes, images, times);
        this.creation = new ContainerCreator(containerd, settings, host, records, lifecycle, pump, volumes);
        this.executions = new Executions(containerd, settings, records, pump, host);
        this.health = new HealthChecks(tracked, executions, this::publish);
        this.changes = new PlanChanges(containerd, records, tracked, host, settings.defaults());
        var reconciliation = new Reconciliation(containerd, tasks, tracked, executions, this::publish);
        reconciliation.recover(settings, records, creation, volumes);
        lifecycle.keptLogs.start();
        health.resume();
        fences.resume();
        this.containerdEvents = new ContainerdEvents(containerd, reconciliation);
        var warmUp = new ContainerWarmUp(settings, pump, host);
        Thread.ofVirtual().name("containers-rehearsal").start(warmUp::run);
    }

    /// Starts managing the containers of a containerd, without stopping or starting any container.
    ///
    /// @param listener the receiver of all events from now on, beginning with exits that no daemon has seen
    public static Containers open(Containerd containerd, ContainersSettings settings, ContainerListener listener)
            throws IOException {
        return new Containers(containerd, settings, listener);
    }

    /// Installs the supervisor that connects networks and supplies restart and removal policies, and applies the
    /// policies to stopped containers. Call this once, before the first user request.
    public void supervise(Supervisor supervisor) {
        lifecycle.useSupervisor(supervisor);
        for (var container : tracked.all()) {
            container.life.post(() -> new LifeEvent.Supervised(lifecycle.policy(container)));
        }
    }

    /// Suspends all restart policies and automatic removals, which the next daemon then applies.
    public void stopSupervising() {
        tracked.all().forEach(container -> container.life.post(LifeEvent.Unsupervised::new));
    }

    /// Queues a container event for the health checks and the listener, with the container's current state.
    private void publish(ContainerEvent event) {
        Optional<Container> subject =
                event instanceof ContainerEvent.Removed removed ? Optional.of(removed.container()) : find(event.id());
        subject.ifPresent(container -> runOnListenerThread(() -> {
            health.onEvent(event);
            listener.onEvent(event, container);
        }));
    }

    /// Queues a short task for the listener's thread, after all events so far. Blocks while the listener lags far
    /// behind.
    public void runOnListenerThread(Runnable task) {
        eventQueue.add(task);
    }

    /// Returns the duration metrics of container actions such as create and start, including the containers of
    /// tasks.
    public ActionTimes actionTimes() {
        return times;
    }

    /// Returns the number of health checks run since the daemon started.
    public long healthCheckCount() {
        return health.probeCount();
    }

    /// Returns the number of failed health checks since the daemon started.
    public long failedHealthCheckCount() {
        return health.failureCount();
    }

    /// Creates a detector for a hanging containerd or shim, for use by the single thread that checks this host.
    public RuntimeWatch runtimeWatch() {
        return new RuntimeWatch(containerd, tracked);
    }

    /// Returns the component that stops fenced tasks, which must not run after this node has lost the leader.
    public TaskFences fences() {
        return fences;
    }

    /// Returns the access to the files of containers and images.
    public ContainerFiles files() {
        return files;
    }

    /// Returns the store that retains the logs of removed tasks.
    public KeptLogs keptLogs() {
        return lifecycle.keptLogs;
    }

    /// Returns the forwarders that send containers' logs to log drivers.
    public Forwarders forwarders() {
        return lifecycle.forwarders;
    }

    /// Chooses the containerd shim that a new task shares with other tasks, and returns the shim group's name. The
    /// choice depends on the task's stack and slot.
    public String sharedShim(String stack, int slot) {
        return containerd.shims().assignGroup(stack, slot);
    }

    /// Returns the path of containerd's socket, which monitoring agents query directly.
    public Path containerdSocket() {
        return containerd.socket();
    }

    /// Returns the daemon's defaults for settings that a container's plan omits.
    public ContainerDefaults defaults() {
        return settings.defaults();
    }

    /// Returns this host's image store.
    public ImageStore images() {
        return images;
    }

    /// Opens a named set of blobs that are protected from containerd's garbage collection, also across restarts.
    public KeptBlobs openKeptBlobs(String name) throws ContainersException {
        return new KeptBlobs(containerd, name, settings.data());
    }

    /// The reservation of a container name, which no other container can take until the reservation is closed.
    public interface ReservedName extends AutoCloseable {
        /// Returns the reserved container name.
        String name();

        /// Frees the name, unless the container has been created.
        @Override
        void close();
    }

    /// Reserves the first free name for a container that is about to be created.
    ///
    /// @param names an endless sequence of candidate names
    public ReservedName reserveName(String id, Iterator<String> names) {
        String name = tracked.claimAny(names, id);
        return new ReservedName() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public void close() {
                if (tracked.find(id).isEmpty()) {
                    tracked.releaseName(name, id);
                }
            }
        };
    }

    /// Creates a container without starting a process.
    ///
    /// @throws ContainersException if the image is not in the store, the name is taken, or the plan is invalid
    public Container create(ContainerPlan plan) throws IOException {
        Stopwatch begin = Stopwatch.start();
        var image = images.find(plan.image())
                .orElseThrow(() -> ContainersException.missing("No such image: " + plan.image()));
        tracked.claim(plan.name(), plan.id());
        try {
            var container = creation.create(plan, image);
            container.life.post(() -> new LifeEvent.Created(lifecycle.policy(container)));
            tracked.add(container);
            publish(new ContainerEvent.Created(container.view(), Instant.now()));
            times.recordDuration("create", begin);
            return container.view();
        } catch (IOException failed) {
            tracked.releaseName(plan.name(), plan.id());
            throw failed;
        }
    }

    /// Starts a container, and blocks until the process runs.
    ///
    /// @return false if the container was already running or waiting for a restart
    /// @throws IOException also if [Supervisor#connect] fails
    public boolean start(String id) throws IOException {
        Stopwatch begin = Stopwatch.start();
        boolean started = submit(id, new LifeRequest.Start()).await();
        if (started) {
            times.recordDuration("start", begin);
        }
        return started;
    }

    /// Queues a request, such as start or stop, for a container, and returns the future response.
    private Reply submit(String id, LifeRequest request) throws ContainersException {
        return tracked.require(id).life.submit(request);
    }

    /// Sends a container the stop signal, then SIGKILL after the grace period. No restart follows. The stop
    /// continues if the caller is interrupted.
    ///
    /// @param signal the signal in the format of [Signals#parse]; if empty, the plan's signal, then the image's,
    ///     then `TERM`
    /// @param grace the time before SIGKILL; negative to wait without limit
    /// @return false if the container was neither running nor waiting for a restart
    public boolean stop(String id, Optional<String> signal, Duration grace) throws IOException {
        return submit(id, new LifeRequest.Stop(stopSignal(id, signal), grace)).awaitUnlessInterrupted();
    }

    /// Stops a container like [#stop], and starts the container again. The exit in between triggers no automatic
    /// removal.
    ///
    /// @throws ContainersException CONFLICT if a later request has stopped, killed or removed the container before
    ///     the start
    public void restart(String id, Optional<String> signal, Duration grace) throws IOException {
        boolean _ = submit(id, new LifeRequest.Restart(stopSignal(id, signal), grace))
                .await();
    }

    /// Returns the number of the requested signal, or else of the container's configured stop signal, or else of
    /// SIGTERM.
    private int stopSignal(String id, Optional<String> requestedSignal) throws ContainersException {
        return Signals.parse(
                requestedSignal.isPresent()
                        ? requestedSignal.get()
                        : configuredStopSignal(id).orElse("TERM"));
    }

    /// Returns the container's `--stop-signal`, or else the image's `STOPSIGNAL`.
    private Optional<String> configuredStopSignal(String id) throws ContainersException {
        ContainerPlan plan = tracked.require(id).plan();
        if (plan.process().stopSignal().isPresent()) {
            return plan.process().stopSignal();
        }
        return images.findIntact(plan.image())
                .map(image -> image.configuration().process().stopSignal())
                .filter(name -> !name.isEmpty());
    }

    /// Stops a container like [#stop], because the host shuts down. This does not count as a user's stop, so the
    /// next daemon applies the restart policy.
    public void stopForHostShutdown(String id, Duration grace) throws IOException {
        boolean _ = submit(id, new LifeRequest.EndWithHost(stopSignal(id, Optional.empty()), grace))
                .await();
    }

    /// Sends a signal to the container's main process; after SIGKILL, waits for the exit.
    ///
    /// As in Docker 28, SIGKILL and the configured stop signal suppress the restart after the next exit. Without a
    /// configured stop signal, every signal does.
    public void kill(String id, int signal) throws IOException {
        boolean stops = signal == Signals.KILL
                || configuredStopSignal(id).isEmpty()
                || signal == stopSignal(id, Optional.empty());
        boolean _ = submit(id, new LifeRequest.Kill(signal, stops)).await();
    }

    /// Registers a wait for a container's exit or removal, without blocking. Later requests queue behind the wait,
    /// so no exit caused by those requests is missed.
    public Reply watch(String id, WaitCondition condition) throws ContainersException {
        return submit(id, new LifeRequest.Wait(condition));
    }

    /// Blocks until the container is not running.
    ///
    /// @return the container's exit code
    public int await(String id) throws IOException, InterruptedException {
        try (Reply end = watch(id, WaitCondition.NOT_RUNNING)) {
            return end.exitCode();
        }
    }

    /// Freezes all processes of a container.
    public void pause(String id) throws IOException {
        boolean _ = submit(id, new LifeRequest.Pause()).await();
    }

    /// Makes [#exec] wait instead of failing while the daemon briefly pauses a container without a user's request.
    /// The effect lasts until the returned lock is closed.
    ///
    /// @return empty if the container is gone
    public Optional<HeldLock> announceBriefPause(String id) throws InterruptedException {
        Optional<TrackedContainer> found = tracked.find(id);
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(HeldLock.lockInterruptibly(found.get().briefPause.writeLock()));
    }

    /// Starts a watchdog that thaws the given containers if the daemon dies or hangs before the result is closed.
    public PauseGuard guardBriefPause(List<String> ids) throws IOException {
        return new PauseGuard(
                ids.stream()
                        .flatMap(id -> tracked.find(id).stream())
                        .map(container ->
                                Freezer.of(settings.cgroup(container.plan())).directory())
                        .toList(),
                PauseGuard.HEARTBEAT_TIMEOUT);
    }

    /// Waits until the daemon has ended any internal pause of a container; see [#announceBriefPause]. Returns the
    /// container's current state, or the given state if the container is gone.
    public Container awaitBriefPauseEnd(Container container) {
        Optional<TrackedContainer> found = tracked.find(container.id());
        if (found.isEmpty()) {
            return container;
        }
        try (var _ = HeldLock.lock(found.get().briefPause.readLock())) {
            return found.get().view();
        }
    }

    /// Unpauses all processes of a paused container.
    public void resume(String id) throws IOException {
        boolean _ = submit(id, new LifeRequest.Unpause()).await();
    }

    /// Removes a container with its log and files. Anonymous volumes stay, unless the container is set to
    /// automatic removal.
    ///
    /// @param force whether to kill a running container; otherwise a running or restarting container causes
    ///     CONFLICT
    public void remove(String id, boolean force) throws IOException {
        remove(id, new LifeRequest.Remove(force, false));
    }

    /// Removes a container like [#remove], together with the anonymous volumes.
    public void removeWithVolumes(String id, boolean force) throws IOException {
        remove(id, new LifeRequest.Remove(force, true));
    }

    /// Removes a container, blocks until done, and records the duration metric.
    private void remove(String id, LifeRequest.Remove request) throws IOException {
        Stopwatch begin = Stopwatch.start();
        boolean _ = submit(id, request).await();
        times.recordDuration("delete", begin);
    }

    /// Detects which block I/O weights the kernel supports.
    public Cgroups.DiskWeights diskWeights() throws IOException {
        return Cgroups.diskWeights(host, settings.cgroup());
    }

    /// Returns whether containers get Panal's AppArmor profile by default.
    public boolean hasAppArmor() {
        return host.confines();
    }

    /// Reports containers that run unconfined on a host with AppArmor.
    public List<Condition> findAppArmorConditions() {
        return AppArmor.findConditions(list(), host);
    }

    /// Returns the name of a container's AppArmor profile; an empty string without a profile.
    public String appArmorOf(ContainerPlan plan) {
        return RuntimeSpecification.appArmorProfile(plan.host(), host).orElse("");
    }

    /// Returns all containers of this host, oldest first.
    public List<Container> list() {
        return tracked.all().stream()
                .map(TrackedContainer::view)
                .sorted(Comparator.comparing(Container::createdAt).thenComparing(Container::id))
                .toList();
    }

    /// Returns the container with the given full ID, if any. A prefix or a name does not match.
    public Optional<Container> find(String id) {
        return tracked.find(id).map(TrackedContainer::view);
    }

    /// Runs work under the container's lifecycle lock, so that no start, exit or plan change overlaps. Waits for a
    /// step in progress first.
    ///
    /// @param work the work, which may change the plan but must not wait for another request about the container
    public <T> T runLocked(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return tracked.require(id).runLocked(work);
    }

    /// Returns the container with the given name, if any.
    ///
    /// @param name the name without a leading slash
    public Optional<Container> findByName(String name) {
        return tracked.findByName(name).map(TrackedContainer::view);
    }

    /// Renames a container and frees the previous name. Fails if the new name is taken.
    public void rename(String id, String name) throws IOException {
        changes.rename(id, name);
    }

    /// Changes a container's resource limits, with immediate effect on a running container.
    public void updateLimits(String id, ContainerLimits limits) throws IOException {
        changes.updateLimits(id, limits);
    }

    /// Replaces the Engine API request that is stored with a container, and reloads the restart policy.
    public void updateOrigin(String id, ContainerOrigin origin) throws IOException {
        var container = tracked.require(id);
        changes.updateOrigin(id, origin);
        container.life.post(() -> new LifeEvent.PolicySet(lifecycle.policy(container)));
    }

    /// Rewrites the container's `/etc/hosts`, `/etc/resolv.conf` and `/etc/hostname`. The container sees the
    /// change at once.
    public void updateHostFiles(String id, NamesPlan names) throws IOException {
        changes.updateHostFiles(id, names);
    }

    /// Updates the container's `/etc/resolv.conf` from the host's, unless a user has edited the container's.
    public void refreshResolvers(String id) throws IOException {
        changes.refreshResolvers(id);
    }

    /// Streams a container's log to a receiver. Returns at the end of the log or, with [LogQuery#follow], once the
    /// container is not running. An interrupt causes an exception.
    public void logs(String id, LogQuery query, LogReceiver receiver) throws IOException {
        tracked.require(id).output.read(query, receiver);
    }

    /// Returns the host path at which an image is mounted for a running container.
    public Path imageMountPath(MountPlan.Image image, String id) {
        return ImageMounts.mountPoint(image, settings.directory(id));
    }

    /// Returns the path of a container's JSON log file.
    public Path logPath(String id) {
        return settings.directory(id).resolve(id + "-json.log");
    }

    /// Returns the size in bytes of a container's log, including the uncompressed rotated files.
    public long logBytes(String id) {
        long bytes = logPath(id).toFile().length();
        for (int age = 1; Files.exists(Path.of(logPath(id) + "." + age)); age++) {
            bytes += Path.of(logPath(id) + "." + age).toFile().length();
        }
        return bytes;
    }

    /// Attaches a client to a container's streams, even before the container starts.
    public Attachment attach(String id) throws IOException {
        return new Attachment(tracked.require(id));
    }

    /// Sets the size of a container's terminal.
    public void resize(String id, int columns, int rows) throws IOException {
        var request = ResizePtyRequest.newBuilder()
                .setContainerId(tracked.requireRunning(id).id())
                .setWidth(columns)
                .setHeight(rows)
                .build();
        var _ = Containerd.call(() -> containerd.tasks().resizePty(request));
    }

    /// Checks that a user account exists in a running container. Does nothing for a stopped container.
    ///
    /// @throws ContainersException if the user does not exist
    public void requireUser(String id, String user) throws IOException {
        if (tracked.require(id).state() instanceof ContainerState.Running running) {
            Accounts.Identity _ = Accounts.readFromProcess(running.pid()).resolve(user, List.of());
        }
    }

    /// Starts an additional process in a running container, as `docker exec` does.
    public Execution exec(String id, ExecPlan plan) throws IOException {
        var container = tracked.require(id);
        try (var _ = HeldLock.lock(container.briefPause.readLock())) {
            return exec(container, plan);
        }
    }

    /// Resolves the exec's user in the running container, and starts the process.
    private Execution exec(TrackedContainer container, ExecPlan plan) throws IOException {
        String id = container.id();
        if (!(container.state() instanceof ContainerState.Running running)) {
            throw TrackedContainers.notRunning(id);
        }
        if (plan.user().isEmpty()) {
            return container.startExec(() -> executions.start(id, plan, Optional.empty()));
        }
        var groups = container.plan().host().security().groups();
        var user = Accounts.readFromProcess(running.pid()).resolve(plan.user().get(), groups);
        return container.startExec(() -> executions.start(id, plan, Optional.of(user)));
    }

    /// Returns the host PIDs of a running container's processes.
    public List<Integer> pids(String id) throws IOException {
        var request = ListPidsRequest.newBuilder()
                .setContainerId(tracked.requireRunning(id).id())
                .build();
        var pids = new ArrayList<Integer>();
        for (var process :
                Containerd.call(() -> containerd.tasks().listPids(request)).getProcessesList()) {
            pids.add(process.getPid());
        }
        return List.copyOf(pids);
    }

    /// Returns a running container's current CPU, memory, PID and block I/O usage.
    public Statistics statistics(String id) throws IOException {
        return Statistics.of(
                containerd, id, settings.cgroup(tracked.requireRunning(id).plan()));
    }

    /// Returns a container's cgroup, as an absolute path below the cgroup root.
    public String cgroup(Container container) {
        return settings.cgroup(container.plan());
    }

    /// Stops managing the containers, which keep running.
    @Override
    public void close() {
        containerdEvents.close();
        tracked.all().forEach(container -> container.life.close());
        health.close();
        fences.close();
        pump.close();
        lifecycle.keptLogs.close();
        lifecycle.forwarders.close();
        eventQueue.close();
        Cgroups.removeEmpty(settings.cgroup());
    }
}
