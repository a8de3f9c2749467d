package io.panal.core.health;

import io.panal.core.access.Stacks;
import io.panal.core.manager.orchestrator.ReleaseVerdicts;
import io.panal.core.model.Condition;
import io.panal.core.model.Deployment;
import io.panal.core.model.Label;
import io.panal.core.model.Problem;
import io.panal.core.model.RemedyAction;
import io.panal.core.model.Service;
import io.panal.core.model.StackRecord.Outcome;
import io.panal.core.model.StackRecord.StackRelease;
import io.panal.core.model.StackRecord.Verdict;
import io.panal.core.store.StackHistory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Reports services whose last update was rolled back, and which therefore do not run the last deployed spec.
final class ReleaseProblems {
    private ReleaseProblems() {}

    /// Returns a warning for each service whose last update was rolled back.
    static List<Problem> of(Observation observation) {
        return observation.view().services().all().stream()
                .filter(Service::isRolledBack)
                .map(service -> of(service, observation))
                .toList();
    }

    /// Builds the warning for a rolled-back service, with the reason why the update failed.
    private static Problem of(Service service, Observation observation) {
        String name = service.spec().name();
        var history = new StackHistory(Stacks.of(service, observation.view()), observation.view());
        Optional<StackRelease> release = history.releases().stream()
                .findFirst()
                .filter(newest -> service.deployment()
                        .map(Deployment::id)
                        .equals(Optional.of(newest.origin().deployment())))
                .filter(newest -> newest.judgement().verdict() == Verdict.ROLLED_BACK);
        String reason = release.map(StackRelease::judgement)
                .filter(outcome -> outcome.service().equals(name))
                .map(Outcome::cause)
                .or(() -> ReleaseVerdicts.failureOfUpdate(service, observation.view()))
                .or(() -> service.spec().settings().find(Label.UPDATE_MAX_5XX).isPresent()
                        ? Optional.of("no task has failed, so the new ones probably responded with too many 5xx")
                        : Optional.empty())
                .map(": "::concat)
                .orElse("");
        String subject = release.map(bad -> "release %d of stack %s".formatted(bad.number(), history.stack()))
                .orElse("its update");
        boolean canReturnStack = release.isPresent()
                && history.defaultRollbackTarget()
                        .filter(target -> !history.hasSpecsOf(target))
                        .isPresent();
        String remedy = canReturnStack
                ? "deploy a corrected version, or return the whole stack with `panal stack rollback %s`"
                        .formatted(history.stack())
                : "deploy a corrected version, or keep the restored one with `panal service update %s`".formatted(name);
        Instant since = service.updateStatus()
                .flatMap(Service.UpdateStatus::startedAt)
                .orElse(service.meta().updatedAt());
        return Problem.of(
                        Problem.Subject.of(service),
                        Condition.warning(
                                        Condition.Kind.SERVICES,
                                        "service %s: %s was rolled back%s".formatted(name, subject, reason),
                                        remedy)
                                .withSubject("rollback")
                                .withSince(observation.toWallClock(since)))
                .withActions(canReturnStack ? RemedyAction.ROLL_BACK_STACK : RemedyAction.KEEP_SERVICE);
    }
}
