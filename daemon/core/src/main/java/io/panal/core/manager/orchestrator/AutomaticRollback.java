package io.panal.core.manager.orchestrator;

import io.panal.api.model.Cluster;
import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.Service.UpdateStatus;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.UpdateText;
import io.panal.core.access.Stacks;
import io.panal.core.decision.Decision;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.volume.RollbackChecks;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Returns a service whose update has failed to its previous spec, without a user's request.
///
/// @param target the service with the previous spec
record AutomaticRollback(Service service, Service target, Turn turn) {
    /// Returns the rollback of a service; empty without a previous spec whose host access is still allowed.
    static Optional<AutomaticRollback> of(Service service, Turn turn) {
        return service.previousSpec()
                .filter(previous -> isHostAccessAllowed(previous, turn.view()))
                .map(previous -> {
                    var history = new StackHistory(Stacks.of(service, turn.view()), turn.view());
                    Service restored = service.withUpdatedSpec(previous, service.revision());
                    boolean wasUnconfined = service.isConfined() && history.hasUnconfined(previous);
                    return new AutomaticRollback(service, wasUnconfined ? restored.asUnconfined() : restored, turn);
                });
    }

    private static boolean isHostAccessAllowed(ServiceSpec previous, View view) {
        NavigableSet<String> allowed = view.cluster()
                .map(Cluster::spec)
                .map(Cluster.ClusterSpec::allowedHostAccess)
                .orElse(new TreeSet<>());
        return previous.extensions()
                .taskExtensions()
                .flatMap(wishes -> wishes.refusal(allowed))
                .isEmpty();
    }

    /// Returns why the previous spec cannot return, such as a removed volume or a port that is taken by now.
    Optional<String> findRefusal() {
        return RollbackChecks.refusal(target, turn.view(), turn.unclaimed()).or(() -> turn.findRefusal(target));
    }

    /// Plans the rollback.
    ///
    /// @param reason a phrase that continues "due to"
    /// @param error the error of the failed task; may be empty
    void begin(String reason, String error, Plan.Builder plan) {
        ServiceSpec previous = service.previousSpec().orElseThrow();
        Revisions.Choice choice = Revisions.forSpec(service.id(), previous, Revisions.ImageAccess.UNCHANGED, turn);
        choice.fresh().ifPresent(plan::put);
        var status = new UpdateStatus(
                UpdateState.ROLLBACK_STARTED,
                Optional.of(turn.now()),
                Optional.empty(),
                UpdateText.UPDATE_ROLLED_BACK.format(reason) + describeWarnings());
        plan.put(target.withAutomaticRollback(previous, choice.id(), status));
        turn.decide(new Decision.Rollback(service, reason, error, Decision.Initiator.LEADER));
        plan.recheckAt(turn.now());
    }

    /// Returns the warnings about the rollback, as a suffix for the update's status message.
    private String describeWarnings() {
        Turn trial = turn.trial();
        trial.put(target);
        return RollbackChecks.warnings(List.of(service), turn.view(), trial.view()).stream()
                .map("; "::concat)
                .collect(Collectors.joining());
    }
}
