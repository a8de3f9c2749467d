package io.panal.core.manager.scheduler;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Standby;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.MemberText;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides whether the leader may voluntarily stop a task now, without exceeding the service's limit of
/// unavailable replicas (members). See `Label.MAX_UNAVAILABLE`.
///
/// An instance covers one cluster state, plus the disruptions that [#tryDisrupt] has granted since. Each step
/// needs a new instance.
public final class DisruptionBudget {
    /// The delay before retrying a task stop that the budget has denied.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The service whose unavailable replicas are limited.
    private final Service service;
    /// The snapshot of the cluster state in which unavailable replicas are counted.
    private final View view;
    /// Tests whether the leader can reach a node. Replicas on unreachable nodes count as unavailable.
    private final Predicate<Id<Node>> isNodeResponsive;
    /// Tests whether a task's start time is too recent for the task to count as available.
    private final Predicate<Instant> isInMonitorPeriod;
    /// The service's unavailable replicas, by [Task#slotName]. Computed lazily, because the computation reads all
    /// tasks of the service.
    private final Map<String, UnavailableMember> unavailable = new TreeMap<>();

    /// Is true once the unavailable replicas have been computed, which happens on first use.
    private boolean isCounted;

    /// A replica (member) that counts as unavailable for the disruption budget.
    ///
    /// @param phrase the member's name and the reason, such as `etcd.3, whose node two is down`
    /// @param isTransient whether the member should recover without intervention
    /// @param node the node on which the member runs or belongs
    public record UnavailableMember(String phrase, Instant since, boolean isTransient, Optional<Node> node) {}

    private DisruptionBudget(
            Service service, View view, Predicate<Id<Node>> isNodeResponsive, Predicate<Instant> isInMonitorPeriod) {
        this.service = service;
        this.view = view;
        this.isNodeResponsive = isNodeResponsive;
        this.isInMonitorPeriod = isInMonitorPeriod;
    }

    /// Creates a service's disruption budget for the current turn, including uncommitted changes. Replicas on
    /// unresponsive nodes count as unavailable.
    public static DisruptionBudget of(Service service, Turn turn) {
        return new DisruptionBudget(
                service,
                turn.view(),
                turn::isReachable,
                start -> turn.adjustForClockJumps(start)
                        .plus(monitorPeriod(service))
                        .isAfter(turn.now()));
    }

    /// Creates a service's disruption budget from the cluster state alone, for callers outside the reconciliation
    /// loop.
    ///
    /// @param now the current time, on the clock of the state's timestamps
    public static DisruptionBudget at(Instant now, Service service, View view) {
        return new DisruptionBudget(
                service,
                view,
                _ -> true,
                start -> start.plus(monitorPeriod(service)).isAfter(now));
    }

    /// Returns when to try again to stop a task, after the service's limit on unavailable replicas has prevented
    /// the stop.
    public static Instant retryAt(Turn turn) {
        return turn.now().plus(POLL_INTERVAL);
    }

    /// Returns how long a new task must have been ready to count as available: the monitor period of the update
    /// config. During a rollback, the rollback config's period applies only if longer, because Docker's clients
    /// fill in a default there.
    public static Duration monitorPeriod(Service service) {
        boolean isRollback = service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.ROLLBACK_STARTED)
                .isPresent();
        return Stream.concat(
                        Stream.of(service.spec().updateConfig().orElse(ServiceSpec.DEFAULT_UPDATE)),
                        isRollback ? service.spec().rollbackConfig().stream() : Stream.empty())
                .map(rules -> rules.monitor().orElse(Duration.ofSeconds(5)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Returns whether stopping the task would count against the service's limit of unavailable replicas. True if
    /// the service has such a limit, and the task should run, is ready, and is on a node that is up.
    public boolean protects(Task task) {
        return service.spec().maxUnavailable().isPresent()
                && task.isDesired()
                && task.status().isReady()
                && task.nodeId()
                        .flatMap(view.nodes()::find)
                        .filter(node -> !node.isDown())
                        .isPresent();
    }

    /// Returns the unavailable member that must recover before the task may be stopped; empty if the task may stop
    /// now.
    public Optional<UnavailableMember> findBlockingMember(Task task) {
        if (!protects(task)) {
            return Optional.empty();
        }
        int others = unavailableMembers().size() - (unavailableMembers().containsKey(task.slotName()) ? 1 : 0);
        return others < service.spec().maxUnavailable().orElseThrow()
                ? Optional.empty()
                : unavailableMembers().entrySet().stream()
                        .filter(member -> !member.getKey().equals(task.slotName()))
                        .map(Map.Entry::getValue)
                        .min(Comparator.comparing(UnavailableMember::isTransient));
    }

    /// Returns true if the budget allows stopping the task, and in that case counts the task as unavailable from
    /// now on.
    public boolean tryDisrupt(Task task) {
        if (findBlockingMember(task).isPresent()) {
            return false;
        }
        if (protects(task)) {
            unavailableMembers()
                    .put(
                            task.slotName(),
                            unavailableMember(task, MemberText.MEMBER_STOPS_TOO.format(memberName(task)), false));
        }
        return true;
    }

    /// Returns whether all replicas of the service are available.
    public boolean areAllAvailable() {
        return unavailableMembers().isEmpty();
    }

    /// Returns the unavailable replicas by slot name, including replicas not yet created. Computed on first use.
    private Map<String, UnavailableMember> unavailableMembers() {
        if (!isCounted) {
            isCounted = true;
            Map<String, Task> members = Members.of(service, view);
            members.forEach(
                    (place, task) -> findUnavailability(task).ifPresent(found -> unavailable.put(place, found)));
            long uncreated = Math.min(
                    service.spec().replicas() - members.size(),
                    service.spec().maxUnavailable().orElse(0));
            for (int i = 0; i < uncreated; i++) {
                unavailable.put(
                        "+" + i,
                        new UnavailableMember(
                                MemberText.A_NEW_TASK.format(), service.meta().updatedAt(), true, Optional.empty()));
            }
        }
        return unavailable;
    }

    /// Returns why the task's replica counts as unavailable; empty if the replica is available.
    private Optional<UnavailableMember> findUnavailability(Task task) {
        if (!protects(task)) {
            return Optional.of(explainUnready(task));
        }
        if (!isNodeResponsive.test(task.nodeId().orElseThrow())) {
            return Optional.of(unavailableMember(task, MemberText.MEMBER_SILENT.format(memberName(task)), true));
        }
        for (VolumeUse use : VolumeClaims.uses(task, view)) {
            Optional<UnavailableMember> busy =
                    view.volumeNamed(use.name()).flatMap(volume -> findVolumeDisruption(task, volume));
            if (busy.isPresent()) {
                return busy;
            }
        }
        return task.pace()
                .runningSince()
                .filter(isInMonitorPeriod)
                .map(_ -> unavailableMember(
                        task,
                        MemberText.MEMBER_MONITORED.format(
                                memberName(task), monitorPeriod(service).toSeconds()),
                        true));
    }

    /// Returns why a volume makes the task's replica unavailable: a move stops the task, or a backup or
    /// replication may pause the task. Returns empty otherwise.
    private Optional<UnavailableMember> findVolumeDisruption(Task task, Volume volume) {
        boolean isHere = volume.owner().equals(task.nodeId());
        if ((volume.isHeld() || !isHere) && VolumeClaims.of(task, view).contains(volume)) {
            return Optional.of(
                    unavailableMember(task, MemberText.MEMBER_STOPS_FOR_VOLUME.format(memberName(task)), true));
        }
        if (!isHere || !volume.mayPause()) {
            return Optional.empty();
        }
        Optional<Instant> round = volume.runningRound().map(Standby.Round::startedAt);
        UnavailableMember paused = unavailableMember(
                task,
                (round.isEmpty() ? MemberText.MEMBER_PAUSED_BY_BACKUP : MemberText.MEMBER_PAUSED_BY_STANDBY)
                        .format(memberName(task)),
                true);
        return round.or(() -> volume.backups().current().map(Volume.Run::startedAt))
                .map(since -> new UnavailableMember(paused.phrase(), since, true, paused.node()));
    }

    /// Describes why a replica is not ready, such as a down node or a crash, and whether the replica should
    /// recover unaided.
    private UnavailableMember explainUnready(Task task) {
        Optional<Node> away = nodeOf(task).filter(node -> !Filters.acceptsTasks(node));
        if (away.isPresent()) {
            String state = NodeSuitability.unavailabilityClause(away.get());
            return unavailableMember(
                    task,
                    MemberText.MEMBER_NODE_AWAY.format(
                            memberName(task), away.get().hostname(), state),
                    false);
        }
        if (CrashLoop.isLoop(task.pace().crashes()) || !task.isDesired()) {
            return new UnavailableMember(
                    MemberText.MEMBER_FAILED.format(memberName(task)), Instant.EPOCH, false, nodeOf(task));
        }
        boolean isFollowing =
                view.tasksIn(service.id(), task.origin().slot(), task.isGlobal() ? task.slotName() : "").stream()
                        .anyMatch(old -> !old.isDesired()
                                && !old.isReleased()
                                && nodeOf(old).filter(Node::isDown).isEmpty());
        return task.isAssigned()
                        || isFollowing
                        || VolumeClaims.of(task, view).stream().anyMatch(Volume::isHeld)
                ? unavailableMember(task, MemberText.MEMBER_NOT_READY.format(memberName(task)), true)
                : unavailableMember(task, MemberText.MEMBER_WITHOUT_NODE.format(memberName(task)), false);
    }

    /// Describes a replica as unavailable since the task's last change.
    private UnavailableMember unavailableMember(Task task, String phrase, boolean isTransient) {
        return new UnavailableMember(phrase, task.meta().updatedAt(), isTransient, nodeOf(task));
    }

    /// Returns the display name of a task's replica, such as `etcd.3`, or `etcd.server-2` for a global service.
    public String memberName(Task task) {
        return service.spec().name() + "."
                + (task.isGlobal() ? nodeOf(task).map(Node::hostname).orElse("") : task.slotName());
    }

    /// Returns the task's node, or for an unassigned task the node that holds the task's volume.
    private Optional<Node> nodeOf(Task task) {
        return Members.homeNode(task, view).flatMap(view.nodes()::find);
    }
}
