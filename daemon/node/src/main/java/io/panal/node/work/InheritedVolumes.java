package io.panal.node.work;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.VolumeUse;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.InheritanceMark;
import io.panal.containers.specification.InheritanceMark.State;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.node.host.ContainerVolumes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Passes the anonymous volumes of a service's task on to its next task on this node, and tells the agent which
/// of them have files.
///
/// The volumes of the service's oldest running container are the current ones, so a failed start-first update
/// displaces nothing. A volume that only has the image's files is not passed on, so a new image's files appear.
public final class InheritedVolumes implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(InheritedVolumes.class.getName());
    /// The interval at which the running tasks' volumes are checked for their first file.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /// How many times longer than a volume's check the pause before its next check is.
    private static final int PAUSE_PER_CHECK = 500;
    /// The most that a file's ctime lags behind the clock.
    private static final Duration CTIME_LAG = Duration.ofMillis(20);

    private final Containers containers;
    private final ContainerVolumes volumes;
    /// Receives the tasks' volumes.
    private final Consumer<AgentEvent> agent;
    /// The marked volumes of this node, by name.
    private final Map<String, Marked> marked = new ConcurrentHashMap<>();
    /// The names of the volumes that are known to have files.
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    /// The `System.nanoTime` of the next check, for each volume that had no files.
    private final Map<String, Long> nextChecks = new ConcurrentHashMap<>();
    /// The volumes that a task's named volumes were filled from, so that the leader does not miss them.
    private final Map<Id<Task>, List<AnonymousVolume>> copied = new ConcurrentHashMap<>();
    /// Wakes the watcher after new orders.
    private final Semaphore wakeUps = new Semaphore(0);

    private final Thread watcher = LastingThreads.virtual("anonymous-volumes").unstarted(this::watch);
    /// The orders of the tasks that pass their volumes on.
    private volatile Map<Id<Task>, Assignment> heirs = Map.of();
    /// The services that may still need their volumes; empty until the first orders arrive.
    private volatile Optional<Set<Id<Service>>> services = Optional.empty();

    /// A volume with its mark.
    private record Marked(Volumes.Volume volume, InheritanceMark mark) {}

    InheritedVolumes(Containers containers, ContainerVolumes volumes, Consumer<AgentEvent> agent) {
        this.containers = containers;
        this.volumes = volumes;
        this.agent = agent;
    }

    /// Reads the marks of this node's volumes, and begins to watch them.
    void start() throws IOException {
        for (Volumes.Volume volume : volumes.list()) {
            try {
                InheritanceMark.read(volume).ifPresent(mark -> marked.put(volume.name(), new Marked(volume, mark)));
            } catch (IOException damaged) {
                LOG.log(WARNING, () -> "set aside a volume reason=" + damaged.getMessage());
            }
        }
        volumes.setNeededServices(this::isNeeded);
        watcher.start();
    }

    /// Notes which tasks and services keep their volumes. Does not block.
    public void onOrders(Assignments orders) {
        Map<Id<Task>, Assignment> next = orders.tasks().stream()
                .filter(order -> order.inheritance().isPresent())
                .collect(Collectors.toMap(Assignment::task, order -> order));
        Set<Id<Service>> needed = new HashSet<>(orders.homedServices());
        next.values().forEach(order -> needed.add(order.service().id()));
        heirs = next;
        if (!services.equals(Optional.of(needed))) {
            services = Optional.of(needed);
            wakeUps.release();
        }
    }

    private boolean isNeeded(Id<Service> service) {
        return services.map(needed -> needed.contains(service)).orElse(true);
    }

    /// Returns the names of the volumes that a new task takes over, by mount target. First copies those into the
    /// task's new named volumes that take their place.
    ///
    /// @param mounts the task's mounts, with templates expanded
    Map<String, String> choose(Assignment order, List<ContainerSpec.Mount> mounts) throws IOException {
        if (order.inheritance().isEmpty()) {
            return Map.of();
        }
        List<Container> running = claim(order.service().id());
        // The agent needs the names to keep the new task from starting beside a running one.
        running.forEach(container -> report(container, true));
        List<Marked> candidates = markedOf(order.service().id()).stream()
                .filter(found -> found.mark().isInheritable()
                        && found.mark().generation()
                                >= order.inheritance().get().generation()
                        && found.mark().hasFiles(found.volume()))
                .toList();
        if (running.isEmpty()) {
            fillNamedVolumes(order.task(), candidates, mounts);
        } else if (candidates.stream()
                .allMatch(found -> AnonymousVolume.isScratch(found.mark().path()))) {
            return Map.of();
        }
        Map<String, String> names = new TreeMap<>();
        candidates.forEach(
                found -> names.put(found.mark().path(), found.volume().name()));
        return names;
    }

    /// Copies the current volumes into the empty named volumes that a task mounts at or above their paths.
    private void fillNamedVolumes(Id<Task> task, List<Marked> candidates, List<ContainerSpec.Mount> mounts)
            throws IOException {
        var seeds = new VolumeSeeds(containers, volumes, mounts);
        for (ContainerSpec.Mount mount : mounts) {
            List<Marked> sources = candidates.stream()
                    .filter(found -> found.mark().state() == State.CURRENT
                            && seeds.covers(mount, found.mark().path()))
                    .toList();
            Map<String, Path> directories = new TreeMap<>();
            sources.forEach(
                    found -> directories.put(found.mark().path(), found.volume().data()));
            if (!sources.isEmpty() && seeds.fill(mount, directories)) {
                List<AnonymousVolume> all = new ArrayList<>(copied.getOrDefault(task, List.of()));
                for (Marked source : sources) {
                    changeState(source, State.COPIED);
                    all.add(new AnonymousVolume(
                            source.volume().name(), source.mark().path(), false));
                }
                copied.put(task, all);
            }
        }
    }

    /// Marks the volumes of a task's new container, and reports them.
    void onCreated(Assignment order, Container container) throws IOException {
        if (order.inheritance().isEmpty()) {
            return;
        }
        if (hasAnonymousMount(container)) {
            mark(container, order, Instant.now());
            if (claim(order.service().id()).isEmpty()) {
                makeCurrent(container);
            }
        }
        report(container, false);
    }

    /// Reports the last state of an ended task's volumes, and makes those of a task that still runs the current
    /// ones.
    void onExited(Id<Task> task) {
        Optional<Assignment> order = Optional.ofNullable(heirs.get(task));
        if (order.isEmpty()) {
            return;
        }
        try {
            List<Container> _ = claim(order.get().service().id());
        } catch (IOException failed) {
            LOG.log(WARNING, "could not mark the task's anonymous volumes task=" + task, failed);
        }
        findContainers().stream()
                .filter(container -> ownerOf(container).task().equals(task))
                .forEach(container -> report(container, true));
    }

    /// Drops what is known of a removed task.
    void onRemoved(Id<Task> task) {
        copied.remove(task);
    }

    /// Marks and checks the volumes of the running tasks, until interrupted.
    private void watch() {
        Interrupts.runOrReturn(() -> {
            while (true) {
                boolean _ = wakeUps.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
                try {
                    poll();
                } catch (IOException failed) {
                    LOG.log(WARNING, () -> "could not update the anonymous volumes reason=" + failed.getMessage());
                    Thread.sleep(Duration.ofSeconds(30));
                }
            }
        });
    }

    private void poll() throws IOException {
        Map<Id<Service>, List<Container>> byService = findContainers().stream()
                .collect(Collectors.groupingBy(container -> ownerOf(container).service()));
        for (var service : byService.entrySet()) {
            claim(service.getKey(), service.getValue()).forEach(container -> report(container, false));
        }
        for (Marked found : List.copyOf(marked.values())) {
            String name = found.volume().name();
            if (!isNeeded(found.mark().service())
                    && AnonymousVolume.isScratch(found.mark().path())
                    && containers.list().stream()
                            .noneMatch(container -> Volumes.isUsedBy(
                                    container, found.volume().data().toString()))) {
                volumes.remove(name);
            }
            if (!InheritanceMark.exists(found.volume().data())) {
                marked.remove(name);
                written.remove(name);
                nextChecks.remove(name);
            }
        }
    }

    /// Returns the containers with anonymous volumes whose tasks pass them on, oldest first.
    private List<Container> findContainers() {
        Map<Id<Task>, Assignment> orders = heirs;
        return orders.isEmpty()
                ? List.of()
                : containers.list().stream()
                        .filter(container -> container.isOfTask()
                                && orders.containsKey(ownerOf(container).task())
                                && hasAnonymousMount(container))
                        .sorted(Comparator.comparing(Container::createdAt))
                        .toList();
    }

    private List<Container> claim(Id<Service> service) throws IOException {
        return claim(
                service,
                findContainers().stream()
                        .filter(container -> ownerOf(container).service().equals(service))
                        .toList());
    }

    /// Makes the volumes of a service's oldest running container the current ones. That container has no marks yet
    /// if it was one of several replicas, or if release 0.4.0 has created it.
    ///
    /// @return the service's running containers
    private synchronized List<Container> claim(Id<Service> service, List<Container> found) throws IOException {
        List<Container> running = found.stream()
                .flatMap(container -> containers.find(container.id()).stream())
                .filter(container -> container.state().isRunning())
                .toList();
        Optional<Container> holder = running.stream().findFirst();
        if (holder.isEmpty() && markedOf(service).isEmpty()) {
            holder = found.reversed().stream()
                    .filter(container -> container.state() instanceof ContainerState.Exited)
                    .findFirst();
        }
        Optional<Assignment> order =
                holder.map(container -> heirs.get(ownerOf(container).task()));
        if (order.isPresent()) {
            mark(holder.get(), order.get(), estimateFillEnd(holder.get()));
            makeCurrent(holder.get());
        }
        return running;
    }

    /// Returns a time before any program has written to the volumes of a container that has been started.
    private static Instant estimateFillEnd(Container container) {
        Instant start = switch (container.state()) {
            case ContainerState.Running running -> running.startedAt();
            case ContainerState.Exited exited -> exited.startedAt();
            case ContainerState.Created _ -> container.createdAt();
        };
        boolean hasHooks = !ownerOf(container).hooks().preStart().isEmpty();
        return hasHooks ? container.createdAt() : start.minus(CTIME_LAG);
    }

    /// Marks those anonymous volumes of a container that have no mark yet, and may be passed on.
    private synchronized void mark(Container container, Assignment order, Instant filledAt) throws IOException {
        for (MountPlan.Volume mount : anonymousMounts(container)) {
            String path = ContainerVolumes.normalizeTarget(mount.target());
            Optional<Volumes.Volume> volume =
                    marked.containsKey(nameOf(mount)) ? Optional.empty() : volumes.find(nameOf(mount));
            if (volume.isEmpty()
                    || !volume.get().options().isEmpty()
                    || !VolumeUse.allowsPinning(volume.get().labels())) {
                continue;
            }
            List<String> mountPoints = container.plan().mounts().stream()
                    .map(other -> ContainerVolumes.normalizeTarget(other.target()))
                    .filter(target -> target.startsWith(path + "/"))
                    .toList();
            long generation = order.inheritance().orElseThrow().generation();
            var mark = new InheritanceMark(
                    order.service().id(), path, generation, State.SUPERSEDED, filledAt, mountPoints);
            mark.write(volume.get());
            marked.put(volume.get().name(), new Marked(volume.get(), mark));
        }
    }

    /// Makes a container's marked volumes the ones that the service's next task takes over.
    private synchronized void makeCurrent(Container container) throws IOException {
        for (Marked current : markedOf(container)) {
            if (current.mark().state() == State.CURRENT) {
                continue;
            }
            for (Marked other : markedOf(current.mark().service())) {
                boolean isRival = other.mark().path().equals(current.mark().path()) && !other.equals(current);
                if (isRival && other.mark().generation() < current.mark().generation()) {
                    changeState(other, State.DISCARDED);
                } else if (isRival && other.mark().isInheritable()) {
                    changeState(other, State.SUPERSEDED);
                }
            }
            changeState(current, State.CURRENT);
        }
    }

    private synchronized void changeState(Marked found, State state) throws IOException {
        InheritanceMark next = found.mark().withState(state);
        if (!next.equals(found.mark())) {
            next.write(found.volume());
            marked.put(found.volume().name(), new Marked(found.volume(), next));
        }
    }

    /// Checks which of a container's volumes have files, and tells the agent.
    ///
    /// @param isUrgent whether to check even a large volume that was checked recently
    private void report(Container container, boolean isUrgent) {
        List<Marked> mounted = markedOf(container);
        for (Marked found : mounted) {
            String name = found.volume().name();
            long begin = System.nanoTime();
            if (written.contains(name) || (!isUrgent && nextChecks.getOrDefault(name, begin) - begin > 0)) {
                continue;
            }
            if (found.mark().hasFiles(found.volume())) {
                written.add(name);
            }
            nextChecks.put(name, begin + PAUSE_PER_CHECK * (System.nanoTime() - begin));
        }
        post(ownerOf(container).task(), mounted);
    }

    /// Tells the agent about a task's volumes. Synchronized, so that no older result overtakes a newer one.
    private synchronized void post(Id<Task> task, List<Marked> mounted) {
        List<AnonymousVolume> all = new ArrayList<>(copied.getOrDefault(task, List.of()));
        for (Marked found : mounted) {
            String name = found.volume().name();
            all.add(new AnonymousVolume(name, found.mark().path(), written.contains(name)));
        }
        if (!all.isEmpty()) {
            agent.accept(new AgentEvent.VolumesInspected(task, all));
        }
    }

    private List<Marked> markedOf(Id<Service> service) {
        return marked.values().stream()
                .filter(found -> found.mark().service().equals(service)
                        && InheritanceMark.exists(found.volume().data()))
                .toList();
    }

    private List<Marked> markedOf(Container container) {
        return anonymousMounts(container).stream()
                .flatMap(mount -> Optional.ofNullable(marked.get(nameOf(mount))).stream())
                .toList();
    }

    private static boolean hasAnonymousMount(Container container) {
        return !anonymousMounts(container).isEmpty();
    }

    private static List<MountPlan.Volume> anonymousMounts(Container container) {
        return container.plan().mounts().stream()
                .filter(mount -> mount instanceof MountPlan.Volume volume && volume.anonymous())
                .map(MountPlan.Volume.class::cast)
                .toList();
    }

    private static String nameOf(MountPlan.Volume mount) {
        return Volumes.nameOf(Path.of(mount.source()));
    }

    private static Owner.OfTask ownerOf(Container container) {
        return container.plan().origin().task().orElseThrow();
    }

    /// Stops watching. Without orders, no marked volume may be pruned.
    @Override
    public void close() {
        services = Optional.empty();
        watcher.interrupt();
    }
}
