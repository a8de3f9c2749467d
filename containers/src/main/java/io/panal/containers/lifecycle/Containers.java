package io.panal.containers.lifecycle;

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
import io.panal.containers.store.ImageDocuments;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.KeptBlobs;
import io.panal.containers.store.LayerFiles;
import io.panal.containers.store.StoredImage;
import io.panal.core.model.Condition;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.PrivateRoot;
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

/// Creates, starts, stops and removes the containers on this host. Start at [#create] and [#start].
///
/// Safe for concurrent use. Each call blocks until it is done, so call it from a virtual thread. It also manages
/// the containers that an earlier daemon created.
public final class Containers implements AutoCloseable {
    private final Containerd containerd;
    private final ContainersSettings settings;
    private final ContainerListener listener;
    private final ImageStore images;
    private final ContainerRecords records;
    private final StreamPump pump;
    private final Lifecycle lifecycle;
    private final ContainerdEvents containerdEvents;
    private final ContainerCreator creation;
    private final RootFiles files;
    private final PlanChanges changes;
    private final TrackedContainers tracked = new TrackedContainers();
    private final Executions executions;
    private final HealthChecks health;
    private final HostFeatures host;
    private final VolumeMounts volumes;
    private final TaskFences fences;
    private final ActionTimes times = new ActionTimes("changes", "commit", "create", "delete", "start");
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
        this.files = new RootFiles(containerd, settings);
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

    /// Starts managing the containers of this containerd. This neither stops nor starts any container.
    ///
    /// @param listener receives all events from now on, beginning with the ends of containers that no daemon has
    ///     seen
    public static Containers open(Containerd containerd, ContainersSettings settings, ContainerListener listener)
            throws IOException {
        return new Containers(containerd, settings, listener);
    }

    /// From now on, containers are connected, restarted and removed as the supervisor says. This also applies the
    /// policies to the containers that do not run. Call it once, before the first request of a user.
    public void supervise(Supervisor supervisor) {
        lifecycle.useSupervisor(supervisor);
        for (var container : tracked.all()) {
            container.life.post(() -> new LifeEvent.Supervised(lifecycle.policy(container)));
        }
    }

    /// Leaves restarts and automatic removals to the next daemon.
    public void stopSupervising() {
        tracked.all().forEach(container -> container.life.post(LifeEvent.Unsupervised::new));
    }

    private void publish(ContainerEvent event) {
        Optional<Container> subject =
                event instanceof ContainerEvent.Removed removed ? Optional.of(removed.container()) : find(event.id());
        subject.ifPresent(container -> runOnListenerThread(() -> {
            health.onEvent(event);
            listener.onEvent(event, container);
        }));
    }

    /// Runs a short task on the listener's thread, after all events so far. Waits while the listener is far behind.
    public void runOnListenerThread(Runnable task) {
        eventQueue.add(task);
    }

    /// Durations of actions on containers, including those of tasks.
    public ActionTimes actionTimes() {
        return times;
    }

    /// Number of health checks that have run.
    public long healthCheckCount() {
        return health.probeCount();
    }

    public long failedHealthCheckCount() {
        return health.failureCount();
    }

    /// For the one thread that checks this host.
    public RuntimeWatch runtimeWatch() {
        return new RuntimeWatch(containerd, tracked);
    }

    public TaskFences fences() {
        return fences;
    }

    public KeptLogs keptLogs() {
        return lifecycle.keptLogs;
    }

    public Forwarders forwarders() {
        return lifecycle.forwarders;
    }

    /// The name of a group of tasks that share a shim, for a new one in this stack and slot.
    public String sharedShim(String stack, int slot) {
        return containerd.shims().assignGroup(stack, slot);
    }

    /// Where containerd listens; monitoring agents ask it directly.
    public Path containerdSocket() {
        return containerd.socket();
    }

    /// Values for what a container's plan leaves open.
    public ContainerDefaults defaults() {
        return settings.defaults();
    }

    /// The images on this host.
    public ImageStore images() {
        return images;
    }

    /// The blobs that a user of this class stores under its own name. They survive restarts.
    public KeptBlobs openKeptBlobs(String name) throws ContainersException {
        return new KeptBlobs(containerd, name, settings.data());
    }

    /// A name that no other container can take until this is closed.
    public interface ReservedName extends AutoCloseable {
        String name();

        /// Frees the name, unless the container has been created.
        @Override
        void close();
    }

    /// Reserves the first free name for a container that is about to be created.
    ///
    /// @param names an endless sequence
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

    /// Creates a container without starting it. Its image must be in the store.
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

    /// Starts a container, and returns when its process runs.
    ///
    /// @return false if it was already running, or waits for a restart
    /// @throws IOException also that of [Supervisor#connect]
    public boolean start(String id) throws IOException {
        Stopwatch begin = Stopwatch.start();
        boolean started = submit(id, new LifeRequest.Start()).await();
        if (started) {
            times.recordDuration("start", begin);
        }
        return started;
    }

    private Reply submit(String id, LifeRequest request) throws ContainersException {
        return tracked.require(id).life.submit(request);
    }

    /// Sends a signal to a container, and kills it if it has not ended after the grace period. No restart
    /// follows. The stop goes on if the caller is interrupted.
    ///
    /// @param signal the signal in the form of [Signals#parse]; if empty, that of the container's plan, then that
    ///     of its image, then `TERM`
    /// @param grace negative to wait without limit
    /// @return false if it was neither running nor waiting for a restart
    public boolean stop(String id, Optional<String> signal, Duration grace) throws IOException {
        return submit(id, new LifeRequest.Stop(stopSignal(id, signal), grace)).awaitUnlessInterrupted();
    }

    /// Stops a container as [#stop] does, and starts it again. Its end in between does not remove it.
    ///
    /// @throws ContainersException CONFLICT if a later request has stopped, killed or removed it before its start
    public void restart(String id, Optional<String> signal, Duration grace) throws IOException {
        boolean _ =
                submit(id, new LifeRequest.Restart(stopSignal(id, signal), grace)).await();
    }

    private int stopSignal(String id, Optional<String> requestedSignal) throws ContainersException {
        return Signals.parse(requestedSignal.isPresent() ? requestedSignal.get() : configuredStopSignal(id).orElse("TERM"));
    }

    private Optional<String> configuredStopSignal(String id) throws ContainersException {
        ContainerPlan plan = tracked.require(id).plan();
        if (plan.process().stopSignal().isPresent()) {
            return plan.process().stopSignal();
        }
        return images.findIntact(plan.image())
                .map(image -> image.configuration().process().stopSignal())
                .filter(name -> !name.isEmpty());
    }

    /// Stops a container as [#stop] does, because the host shuts down. The next daemon does not regard it as
    /// stopped by a user, and starts it again if its restart policy says so.
    public void stopForHostShutdown(String id, Duration grace) throws IOException {
        boolean _ = submit(id, new LifeRequest.EndWithHost(stopSignal(id, Optional.empty()), grace))
                .await();
    }

    /// Sends a signal to the container's first process; after KILL, waits for its end.
    ///
    /// As in Docker 28, no restart follows the next end, unless the container has a stop signal of its own and this
    /// is neither that one nor KILL.
    public void kill(String id, int signal) throws IOException {
        boolean stops =
                signal == Signals.KILL || configuredStopSignal(id).isEmpty() || signal == stopSignal(id, Optional.empty());
        boolean _ = submit(id, new LifeRequest.Kill(signal, stops)).await();
    }

    /// Begins to wait. All requests that follow this call come after it, so the wait misses no end that they cause.
    public Reply watch(String id, WaitCondition condition) throws ContainersException {
        return submit(id, new LifeRequest.Wait(condition));
    }

    /// Waits until the container does not run.
    ///
    /// @return its exit code
    public int await(String id) throws IOException, InterruptedException {
        try (Reply end = watch(id, WaitCondition.NOT_RUNNING)) {
            return end.exitCode();
        }
    }

    /// Freezes all processes of a container.
    public void pause(String id) throws IOException {
        boolean _ = submit(id, new LifeRequest.Pause()).await();
    }

    /// Announces a pause that no user has asked for: until the result is closed, [#exec] waits instead of failing.
    ///
    /// @return empty if the container is gone
    public Optional<HeldLock> announceBriefPause(String id) throws InterruptedException {
        Optional<TrackedContainer> found = tracked.find(id);
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(HeldLock.lockInterruptibly(found.get().briefPause.writeLock()));
    }

    /// Until the result is closed, these containers do not stay frozen without a daemon that works.
    public PauseGuard guardBriefPause(List<String> ids) throws IOException {
        return new PauseGuard(
                ids.stream()
                        .flatMap(id -> tracked.find(id).stream())
                        .map(container ->
                                Freezer.of(settings.cgroup(container.plan())).directory())
                        .toList(),
                PauseGuard.HEARTBEAT_TIMEOUT);
    }

    /// A container as it is outside such a pause.
    public Container awaitBriefPauseEnd(Container container) {
        Optional<TrackedContainer> found = tracked.find(container.id());
        if (found.isEmpty()) {
            return container;
        }
        try (var _ = HeldLock.lock(found.get().briefPause.readLock())) {
            return found.get().view();
        }
    }

    /// Continues all processes of a paused container.
    public void resume(String id) throws IOException {
        boolean _ = submit(id, new LifeRequest.Unpause()).await();
    }

    /// Removes a container with its log and its files, but not its volumes, unless its policy removes it.
    ///
    /// @param force kills a running container; otherwise removing it, or one that waits for a restart, fails with
    ///     CONFLICT
    public void remove(String id, boolean force) throws IOException {
        remove(id, new LifeRequest.Remove(force, false));
    }

    /// As [#remove], and with its anonymous volumes.
    public void removeWithVolumes(String id, boolean force) throws IOException {
        remove(id, new LifeRequest.Remove(force, true));
    }

    private void remove(String id, LifeRequest.Remove request) throws IOException {
        Stopwatch begin = Stopwatch.start();
        boolean _ = submit(id, request).await();
        times.recordDuration("delete", begin);
    }

    /// Which weights for disk access the kernel supports.
    public Cgroups.DiskWeights diskWeights() throws IOException {
        return Cgroups.diskWeights(host, settings.cgroup());
    }

    /// Whether containers get Panal's AppArmor profile by default.
    public boolean hasAppArmor() {
        return host.confines();
    }

    /// Reports containers that run unconfined on a host with AppArmor.
    public List<Condition> findAppArmorConditions() {
        return AppArmor.findConditions(list(), host);
    }

    /// Name of a container's AppArmor profile; empty if it has none.
    public String appArmorOf(ContainerPlan plan) {
        return RuntimeSpecification.appArmorProfile(plan.host(), host).orElse("");
    }

    /// All containers, oldest first.
    public List<Container> list() {
        return tracked.all().stream()
                .map(TrackedContainer::view)
                .sorted(Comparator.comparing(Container::createdAt).thenComparing(Container::id))
                .toList();
    }

    /// @param id the full id
    public Optional<Container> find(String id) {
        return tracked.find(id).map(TrackedContainer::view);
    }

    /// Runs work while the container neither starts, nor ends, nor changes its plan; waits for a running step
    /// first.
    ///
    /// @param work may change the plan, but must not wait for another request about the container
    public <T> T runLocked(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return tracked.require(id).runLocked(work);
    }

    /// @param name the name without a leading slash
    public Optional<Container> findByName(String name) {
        return tracked.findByName(name).map(TrackedContainer::view);
    }

    /// Renames a container.
    public void rename(String id, String name) throws IOException {
        changes.rename(id, name);
    }

    /// Changes the limits of a container, immediately if it runs.
    public void updateLimits(String id, ContainerLimits limits) throws IOException {
        changes.updateLimits(id, limits);
    }

    /// Replaces the request that is stored with a container.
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

    /// Reads a container's log. Returns at its end, or with [LogQuery#follow] when the container does not
    /// run. An interrupt ends it with an exception.
    public void logs(String id, LogQuery query, LogReceiver receiver) throws IOException {
        tracked.require(id).output.read(query, receiver);
    }

    /// The path on this host where an image is mounted for a container while it runs.
    public Path imageMountPath(MountPlan.Image image, String id) {
        return ImageMounts.mountPoint(image, settings.directory(id));
    }

    /// The path of a container's log file.
    public Path logPath(String id) {
        return settings.directory(id).resolve(id + "-json.log");
    }

    /// The size of a container's log with its rotated files.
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

    /// Checks that a user exists in a container, if the container runs.
    ///
    /// @throws ContainersException if it does not exist
    public void requireUser(String id, String user) throws IOException {
        if (tracked.require(id).state() instanceof ContainerState.Running running) {
            Accounts.Identity _ = Accounts.readFromProcess(running.pid()).resolve(user, List.of());
        }
    }

    /// Runs another process in a running container.
    public Execution exec(String id, ExecPlan plan) throws IOException {
        var container = tracked.require(id);
        try (var _ = HeldLock.lock(container.briefPause.readLock())) {
            return exec(container, plan);
        }
    }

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

    /// Reads or changes a container's files. The container's root directory is the root of the thread that runs
    /// the work, so no link leads to files of the host.
    ///
    /// @param work runs on its own thread
    public <T> T accessFiles(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FileArchive.loadClasses();
        var container = tracked.require(id);
        return volumes.withVolumesMounted(container.view(), () -> files.runInContainer(container, work));
    }

    /// The user that a container's processes run as; empty if neither plan nor image names one, which means root.
    public Optional<TarEntry.Owner> owner(String id) throws IOException {
        var container = tracked.require(id);
        var name = images.nameOf(container.image);
        var image = name.isPresent() ? images.find(name.get()) : Optional.<StoredImage>empty();
        var user = container
                .plan()
                .process()
                .user()
                .or(() -> image.map(stored -> stored.configuration().process().user()))
                .orElse("");
        if (user.isEmpty()) {
            return Optional.empty();
        }
        var accounts = container.state() instanceof ContainerState.Running running
                ? Accounts.readFromProcess(running.pid())
                : new LayerFiles(containerd).accounts(image.map(Containers::topChainId).orElse(""));
        var identity = accounts.resolve(user, List.of());
        return Optional.of(new TarEntry.Owner(identity.uid(), identity.gid()));
    }

    /// As [#accessFiles], but read-only and without volumes.
    public <T> T accessLayerFiles(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FileArchive.loadClasses();
        return files.runInLayers(tracked.require(id), work);
    }

    /// As [#accessFiles], but only with the files that a container has written over its image. The container must
    /// not run.
    public <T> T accessWritableLayer(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return PrivateRoot.run(files.writable(tracked.require(id).id()).upper(), List.of(), work);
    }

    /// As [#accessFiles], but read-only and for an image; without an image there are no files.
    public <T> T accessImageFiles(Optional<StoredImage> image, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FileArchive.loadClasses();
        return files.runInImage(image.map(Containers::topChainId).orElse(""), work);
    }

    /// The container's changes to its image, as a layer that `imageImport` protects from garbage collection.
    public ImageLayer diffToLayer(String id, ImageImport imageImport) throws IOException {
        var image = images.describe(tracked.require(id).image);
        return files.diffToLayer(id, topChainId(image), imageImport);
    }

    /// As [#diffToLayer], for a container that has ended and will be removed. The layer takes over its files.
    public ImageLayer takeChanges(String id, ImageImport imageImport) throws IOException {
        var image = images.describe(tracked.require(id).image);
        var layer = files.diffToLayer(id, topChainId(image), imageImport);
        imageImport.commitSnapshot(id, images.layers(image), layer);
        return layer;
    }

    /// The files that a container has changed in its image, ordered by path.
    public List<FileChange> changedFiles(String id) throws IOException {
        Stopwatch begin = Stopwatch.start();
        List<FileChange> changes = files.writable(tracked.require(id).id()).changes();
        times.recordDuration("changes", begin);
        return changes;
    }

    /// The size of the files that a container has written over its image.
    public long writtenBytes(String id) throws IOException {
        return files.writable(tracked.require(id)).sizeBytes();
    }

    private static String topChainId(StoredImage image) {
        var chain = ImageDocuments.chainIds(image.configuration().layers());
        return chain.isEmpty() ? "" : chain.getLast();
    }

    /// Process ids of a container's processes, as the host sees them.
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

    /// The resources that a container uses now.
    public Statistics statistics(String id) throws IOException {
        return Statistics.of(containerd, id, settings.cgroup(tracked.requireRunning(id).plan()));
    }

    /// Its control group, as an absolute path below the root.
    public String cgroup(Container container) {
        return settings.cgroup(container.plan());
    }

    /// Stops managing the containers. They continue to run.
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
