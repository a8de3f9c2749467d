package io.panal.core.manager.orchestrator;

import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.reason.MemberText;
import io.panal.api.reason.ReasonKind;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.DisruptionBudget.UnavailableMember;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports which operations a service's [DisruptionBudget] is blocking, and which unavailable replica each
/// operation waits for. Reads only the cluster state.
public final class BudgetWaits {
    /// Limits the blocked operations listed per service. The list is only an overview for users, and a service may
    /// have thousands of slots.
    private static final int LISTED_MAX = 20;

    /// The kind of voluntary operation that would make a task unavailable.
    public enum DisruptionKind {
        /// Moving a task off a node that is drained or no longer suitable.
        DRAIN,
        /// Stopping a task to move the task's volume to another node.
        MOVE,
        /// Pausing a task to back up the task's volume.
        BACKUP,
        /// Moving a task to spread a service more evenly over the nodes.
        REBALANCE,
        /// Replacing a task in a rolling update or rollback.
        UPDATE
    }

    /// An operation that a disruption budget is blocking.
    ///
    /// @param task the task that the operation would stop
    /// @param subject the operation in words, such as `the drain of server-2`
    /// @param since the time at which the operation was requested; the epoch if the state has no such time
    /// @param awaited the unavailable replica that must recover first
    public record Wait(DisruptionKind kind, Task task, String subject, Instant since, UnavailableMember awaited) {
        /// Returns the message for users, such as "the drain of server-2 waits for …".
        public String sentence() {
            return MemberText.WAITS_FOR.format(subject, awaited.phrase());
        }
    }

    private BudgetWaits() {}

    /// Returns the drains, updates and other operations that are blocked by the service's limit on unavailable
    /// replicas.
    ///
    /// Needs no clock: the time of the last change to the service or a task serves as the current time. That time
    /// is recent enough, because the leader acts whenever a replica's waiting period ends.
    public static List<Wait> of(Service service, View view) {
        if (service.spec().maxUnavailable().isEmpty()) {
            return List.of();
        }
        Instant latest = Stream.concat(
                        Stream.of(service.meta()),
                        view.tasksOf(service.id()).stream().map(Task::meta))
                .map(Meta::updatedAt)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return at(latest, service, view);
    }

    /// Returns one entry for each drain, update or other operation that the service's disruption budget (limit of
    /// unavailable replicas) blocks.
    ///
    /// @param now the current time, on the clock of the state's timestamps
    public static List<Wait> at(Instant now, Service service, View view) {
        var budget = DisruptionBudget.at(now, service, view);
        var placement = new Placement(view);
        var outdated = new OutdatedTasks(view, service);
        Map<String, Wait> waits = new LinkedHashMap<>();
        for (Task task : view.tasksOf(service.id())) {
            Optional<UnavailableMember> awaited =
                    waits.size() < LISTED_MAX ? budget.findBlockingMember(task) : Optional.empty();
            List<Wait> found = new ArrayList<>();
            if (awaited.isPresent()) {
                found.addAll(volumeWaits(task, awaited.get(), view));
                drainWait(task, awaited.get(), placement, view).ifPresent(found::add);
                rebalanceWait(task, awaited.get(), service, view).ifPresent(found::add);
                if (Updater.isUnderWay(service)
                        && outdated.isOutdated(task)
                        && !UpdatePrePulls.isPending(task, service, view)) {
                    found.add(updateWait(
                            task, awaited.get(), service.updateStatus().orElseThrow()));
                }
            } else if (VolumeClaims.of(task, view).stream().anyMatch(volume -> stopsSeveral(volume, task, view))) {
                boolean _ = budget.tryDisrupt(task);
            }
            found.forEach(wait -> waits.putIfAbsent(wait.subject(), wait));
        }
        return List.copyOf(waits.values());
    }

    /// Explains why a disruption budget blocks a volume's move or backup, by naming the unavailable service
    /// replica. Returns empty if nothing is blocked.
    public static Optional<String> of(Volume volume, View view) {
        if (!isReadyForCutover(volume) && waitingBackup(volume).isEmpty()) {
            return Optional.empty();
        }
        List<Task> tasks = VolumeClaims.tasksMounting(volume, view);
        return view.servicesMounting(volume.name()).stream()
                .flatMap(service -> of(service, view).stream())
                .filter(wait -> (wait.kind() == DisruptionKind.MOVE || wait.kind() == DisruptionKind.BACKUP)
                        && tasks.contains(wait.task()))
                .map(wait -> wait.awaited().phrase())
                .findFirst();
    }

    /// Returns whether a volume's pending move or backup would interrupt several replicas at once, because the
    /// task shares the volume with the service's other replicas.
    private static boolean stopsSeveral(Volume volume, Task task, View view) {
        return (isReadyForCutover(volume) || waitingBackup(volume).isPresent())
                && VolumeClaims.pinningUses(task, view).stream()
                        .anyMatch(use -> use.name().equals(volume.name()) && !use.isOfSlot());
    }

    /// Returns true if a volume move has finished the initial copy, and the tasks are not yet being stopped.
    private static boolean isReadyForCutover(Volume volume) {
        return !volume.isHeld()
                && volume.transfer()
                        .filter(move ->
                                move.backup().isEmpty() && move.progress().isDone())
                        .isPresent();
    }

    /// Returns the volume's backup if the backup must pause tasks, and is waiting for the disruption budget to
    /// allow that.
    private static Optional<Volume.Run> waitingBackup(Volume volume) {
        return volume.pausingBackup().filter(Volume.Run::awaitsBudget);
    }

    /// Returns the moves and backups of the task's volumes that are blocked until the `awaited` replica recovers.
    private static List<Wait> volumeWaits(Task task, UnavailableMember awaited, View view) {
        List<Wait> waits = new ArrayList<>();
        for (Volume volume : VolumeClaims.of(task, view)) {
            if (isReadyForCutover(volume)) {
                waits.add(new Wait(
                        DisruptionKind.MOVE, task, MemberText.THE_MOVE.format(volume.name()), Instant.EPOCH, awaited));
            }
            waitingBackup(volume)
                    .ifPresent(run -> waits.add(new Wait(
                            DisruptionKind.BACKUP,
                            task,
                            MemberText.THE_BACKUP.format(volume.name()),
                            run.startedAt(),
                            awaited)));
        }
        return waits;
    }

    /// Reports that the disruption budget delays a task's eviction from a drained or unsuitable node, because the
    /// replica `awaited` is unavailable. Returns empty if the task needs no eviction.
    private static Optional<Wait> drainWait(Task task, UnavailableMember awaited, Placement placement, View view) {
        if (!placement.isMisplaced(task)) {
            return Optional.empty();
        }
        Node node = view.nodes().require(task.nodeId().orElseThrow());
        ReasonKind subject =
                node.spec().availability() == Node.Availability.DRAIN ? MemberText.THE_DRAIN : MemberText.THE_MOVE_AWAY;
        return Optional.of(
                new Wait(DisruptionKind.DRAIN, task, subject.format(node.hostname()), Instant.EPOCH, awaited));
    }

    /// Returns a report that rebalancing cannot move this task until the unavailable replica `awaited` recovers;
    /// empty if no running rebalance would move the task.
    private static Optional<Wait> rebalanceWait(Task task, UnavailableMember awaited, Service service, View view) {
        return service.rebalanceUnderWay()
                .filter(rebalance -> VolumeClaims.of(task, view).isEmpty()
                        && rebalance.moves().stream()
                                .anyMatch(move -> move.task().equals(task.id())))
                .map(rebalance -> new Wait(
                        DisruptionKind.REBALANCE,
                        task,
                        MemberText.THE_REBALANCE.format(),
                        rebalance.startedAt(),
                        awaited));
    }

    /// Describes a rolling update or rollback as blocked until the `awaited` replica recovers.
    private static Wait updateWait(Task task, UnavailableMember awaited, Service.UpdateStatus status) {
        String subject = status.state() == Service.UpdateState.UPDATING
                ? MemberText.THE_UPDATE.format()
                : MemberText.THE_ROLLBACK.format();
        return new Wait(DisruptionKind.UPDATE, task, subject, status.startedAt().orElse(Instant.EPOCH), awaited);
    }
}
