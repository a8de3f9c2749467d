package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Service;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.MemberText;
import io.panal.api.reason.Reason;
import io.panal.core.manager.orchestrator.BudgetWaits;
import io.panal.core.manager.orchestrator.BudgetWaits.DisruptionKind;
import io.panal.core.manager.orchestrator.BudgetWaits.Wait;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.Members;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports two risks of services with a disruption budget (a limit on unavailable replicas): a long-blocked
/// update, drain or similar operation, and a majority of the replicas on one node.
final class MemberProblems {
    /// The time for which an unavailable replica may block an update or similar operation before a warning.
    private static final Duration GRACE = Duration.ofSeconds(30);
    /// The time for which a starting replica may block an update or drain before a warning. The replica may first
    /// have to copy all data.
    private static final Duration START_GRACE = Duration.ofMinutes(5);

    private MemberProblems() {}

    /// Returns the problems of services that limit the number of unavailable replicas (a disruption budget).
    /// Reports an update or drain that the limit has blocked for long, and a majority of replicas on one node.
    static List<Problem> of(Observation observation) {
        return observation.view().services().all().stream()
                .filter(service -> service.spec().maxUnavailable().isPresent())
                .flatMap(service -> Stream.concat(
                        findLongBudgetWait(service, observation).stream(),
                        findMajorityOnOneNode(service, observation).stream()))
                .toList();
    }

    /// Reports an operation, such as an update or drain, that the service's limit on unavailable replicas has
    /// blocked for too long.
    private static Optional<Problem> findLongBudgetWait(Service service, Observation observation) {
        return BudgetWaits.at(observation.now().plus(observation.ahead()), service, observation.view()).stream()
                .filter(wait -> isLasting(wait, service, observation))
                .min(Comparator.comparing(Wait::kind))
                .map(wait -> problem(wait, service, observation));
    }

    /// Returns whether a service's disruption budget has blocked an update, drain or similar operation long enough
    /// to warn.
    ///
    /// Backups wait for each other by design; an overdue backup is reported for the volume. A drain that waits for
    /// a lasting outage gets no grace period, because the user is about to switch the node off.
    private static boolean isLasting(Wait wait, Service service, Observation observation) {
        return wait.awaited().isTransient()
                ? wait.kind() != DisruptionKind.BACKUP
                        && observation.hasLasted(
                                waitStart(wait, service), START_GRACE.plus(DisruptionBudget.monitorPeriod(service)))
                : wait.kind() == DisruptionKind.DRAIN || observation.hasLasted(waitStart(wait, service), GRACE);
    }

    /// Returns the time since which an unavailable replica has blocked an update or similar operation. A change to
    /// the service resets this time.
    private static Instant waitStart(Wait wait, Service service) {
        return Collections.max(
                List.of(wait.since(), wait.awaited().since(), service.meta().updatedAt()));
    }

    /// Builds the warning that a service's limit on unavailable replicas blocks an update or similar operation.
    private static Problem problem(Wait wait, Service service, Observation observation) {
        String name = service.spec().name();
        int raised = service.spec().maxUnavailable().orElseThrow() + 1;
        int members = Members.of(service, observation.view()).size();
        Reason condition =
                2 * raised >= members ? MemberText.NEEDS_NO_MAJORITY.with() : MemberText.MAY_LOSE_ONE_MORE.with();
        Reason otherwise = wait.kind() == DisruptionKind.BACKUP
                ? MemberText.DUMP_NEEDS_NO_PAUSE.with(Label.BACKUP_DUMP)
                : MemberText.RAISE_BUDGET.with(condition, Label.MAX_UNAVAILABLE, raised, name);
        Finding warning = Finding.warning(
                Condition.Kind.SERVICES,
                CommonText.OF_SERVICE.with(name, wait.sentence()),
                (wait.kind() == DisruptionKind.DRAIN ? MemberText.LEAVE_DRAINED_NODE : MemberText.BRING_TASK_BACK)
                        .with()
                        .and(otherwise));
        return Problem.of(
                        Problem.Subject.of(service),
                        warning.withSubject("budget").withSince(observation.toWallClock(waitStart(wait, service))))
                .withRootCause(wait.awaited().node().filter(NodeProblems::isUnexpectedlyDown));
    }

    /// Reports a service with most replicas on one node, whose loss would break the application's quorum.
    private static Optional<Problem> findMajorityOnOneNode(Service service, Observation observation) {
        View view = observation.view();
        long replicas = service.spec().replicas();
        var crowded = Members.countByNode(service, view).entrySet().stream()
                .filter(node -> replicas > 1 && 2L * node.getValue() > replicas)
                .findFirst();
        if (crowded.isEmpty() || service.rebalanceUnderWay().isPresent()) {
            return Optional.empty();
        }
        String name = service.spec().name();
        Reason cause = MemberText.MAJORITY_ON_ONE_NODE.with(
                name,
                crowded.get().getValue(),
                replicas,
                VolumeWaits.hostname(crowded.get().getKey(), view));
        Reason remedy = MemberText.REBALANCE_MEMBERS.with(name);
        Instant since = Members.of(service, view).values().stream()
                .filter(task -> task.nodeId().equals(Optional.of(crowded.get().getKey())))
                .map(task -> task.meta().createdAt())
                .max(Comparator.naturalOrder())
                .orElse(service.meta().updatedAt());
        Finding condition = view.nodes().size() == 1
                ? Finding.note(Condition.Kind.SERVICES, cause, remedy)
                : Finding.warning(Condition.Kind.SERVICES, cause, remedy);
        return Optional.of(Problem.of(
                        Problem.Subject.of(service),
                        condition.withSubject("majority").withSince(observation.toWallClock(since)))
                .withActions(RemedyAction.REBALANCE_SERVICE));
    }
}
