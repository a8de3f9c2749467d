package io.panal.containers.lifecycle;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.containerd.tasks.GetRequest;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.OrphanedShims;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Detects a hanging containerd or shim. Only the shim can report a container's exit, so this class compares the
/// running containers with the kernel's processes. Not thread-safe.
public final class RuntimeWatch {
    private static final System.Logger LOG = System.getLogger(RuntimeWatch.class.getName());

    /// The timeout of the state query after which a shim counts as unresponsive.
    private static final int RESPONSE_SECONDS = 3;
    /// The time for which an exited container's shim may stay unresponsive before being killed. The delay spares a
    /// merely slow shim, because killing loses the exit code.
    private static final Duration KILL_DELAY = Duration.ofSeconds(12);

    /// The time for which the report about a hung containerd shim remains after the shim was killed.
    private static final Duration RETENTION = Duration.ofSeconds(15);

    private final Containerd containerd;
    /// The containers whose shims are checked for hangs.
    private final TrackedContainers tracked;
    /// The time for which each shim has been unresponsive, by container ID.
    private final Map<String, Stopwatch> unresponsiveSince = new HashMap<>();
    /// The warnings about hung shims that were killed, each with the time at which the warning expires.
    private final Map<Condition, Deadline> killedShimReports = new LinkedHashMap<>();

    /// A container whose shim may hang, with the kernel's status of the main process.
    private record Suspect(Container container, ProcessStatus process) {}

    RuntimeWatch(Containerd containerd, TrackedContainers tracked) {
        this.containerd = containerd;
        this.tracked = tracked;
    }

    /// Returns the conditions for a hanging containerd or hanging shims, and kills an unresponsive shim whose
    /// container has exited. Takes some seconds if something hangs.
    public List<Condition> check() {
        if (!containerd.isHealthy()) {
            return List.of(Condition.critical(
                    Kind.RUNTIME,
                    RuntimeText.CONTAINERD_SILENT.format(),
                    Remedy.KILL_CONTAINERD.text(containerd.socket().resolveSibling("containerd.pid"))));
        }
        killedShimReports.values().removeIf(Deadline::isOver);
        List<Condition> found = new ArrayList<>(killedShimReports.keySet());
        List<Suspect> suspects = new ArrayList<>();
        for (TrackedContainer container : tracked.all()) {
            findSuspect(container.view()).ifPresent(suspects::add);
            if (container.life.isClosed() && tracked.find(container.id()).isPresent()) {
                found.add(containerWarning(
                        container.view(), RuntimeText.CONTAINER_UNMANAGED, RuntimeText.RESTART_AND_REPORT.format()));
            }
        }
        Map<String, Suspect> hanging = suspects.isEmpty() ? Map.of() : findUnresponsive(suspects);
        unresponsiveSince.keySet().retainAll(hanging.keySet());
        hanging.values().forEach(suspect -> found.add(reportOrKillShim(suspect)));
        return found;
    }

    /// Screens a running container for a hung shim: the process has exited unreported, or the shim is stopped or
    /// was unresponsive before. Reading `/proc` costs far less than querying each shim.
    private Optional<Suspect> findSuspect(Container container) {
        if (!(container.state() instanceof ContainerState.Running running)) {
            return Optional.empty();
        }
        return ProcessStatus.of(running.pid())
                .filter(process -> process.hasEnded()
                        || unresponsiveSince.containsKey(container.id())
                        || ProcessStatus.of(process.parent())
                                .filter(ProcessStatus::isHeld)
                                .isPresent())
                .map(process -> new Suspect(container, process));
    }

    /// Returns the containers among `suspects` whose containerd shim does not respond, by container ID. Queries
    /// the shims in parallel.
    private Map<String, Suspect> findUnresponsive(List<Suspect> suspects) {
        Map<String, Suspect> hanging = new ConcurrentHashMap<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Suspect suspect : suspects) {
                scope.execute(() -> {
                    if (!isShimResponding(suspect.container().id())) {
                        hanging.put(suspect.container().id(), suspect);
                    }
                });
            }
        }
        return hanging;
    }

    /// Returns whether a container's shim responds to a state query. containerd waits two seconds, and then fails
    /// or reports an unknown state.
    private boolean isShimResponding(String id) {
        var request = GetRequest.newBuilder().setContainerId(id).build();
        try {
            return Containerd.call(() -> containerd
                                    .tasks()
                                    .withDeadlineAfter(RESPONSE_SECONDS, TimeUnit.SECONDS)
                                    .get(request))
                            .getProcess()
                            .getPid()
                    != 0;
        } catch (ContainersException refused) {
            return refused.reason() == ContainersException.Reason.MISSING;
        }
    }

    /// Returns a warning about an unresponsive shim. Kills the shim after 12 s if the container's process has
    /// exited.
    private Condition reportOrKillShim(Suspect suspect) {
        Container container = suspect.container();
        Optional<ProcessHandle> shim = ProcessHandle.of(suspect.process().parent())
                .filter(parent ->
                        OrphanedShims.containerIdOf(parent, containerd.socket()).isPresent());
        boolean isOverdue = unresponsiveSince
                .computeIfAbsent(container.id(), _ -> Stopwatch.start())
                .hasReached(KILL_DELAY);
        if (isOverdue && suspect.process().hasEnded() && shim.isPresent()) {
            LOG.log(WARNING, () -> "killed the silent shim of a container that has ended id=" + container.id());
            shim.get().destroyForcibly();
            Condition ended = containerWarning(container, RuntimeText.SHIM_HUNG, Remedy.SHIM_KILLED.text());
            killedShimReports.put(ended, Deadline.after(RETENTION));
            return ended;
        }
        return containerWarning(
                container,
                RuntimeText.SHIM_SILENT,
                shim.map(process -> Remedy.KILL_SHIM.text(process.pid())).orElse(Remedy.END_SHIM.text()));
    }

    /// Creates a runtime warning about one container.
    ///
    /// @param cause a kind that takes the container's name
    private static Condition containerWarning(Container container, ReasonKind cause, String remedy) {
        return Condition.warning(Kind.RUNTIME, cause.format(container.plan().name()), remedy)
                .withSubject(container.id());
    }
}
