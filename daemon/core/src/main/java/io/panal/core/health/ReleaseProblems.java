package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Deployment;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import io.panal.api.reason.UpdateText;
import io.panal.core.access.Stacks;
import io.panal.core.manager.orchestrator.ReleaseVerdicts;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reports services whose last update was rolled back, and stacks whose newest release has failed.
final class ReleaseProblems {
    private ReleaseProblems() {}

    /// Returns a warning for each service whose last update was rolled back.
    static List<Problem> of(Observation observation) {
        return observation.view().services().all().stream()
                .filter(Service::isRolledBack)
                .map(service -> of(service, observation))
                .toList();
    }

    /// Returns a warning for each failed release whose service has no other problem.
    static List<Problem> findFailures(Observation observation, List<Problem> others) {
        View view = observation.view();
        Set<Problem.Subject> troubled = others.stream()
                .filter(problem -> problem.severity() != Condition.Severity.NOTE)
                .map(Problem::object)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        List<Problem> found = new ArrayList<>();
        for (Revision entry : view.revisions().all()) {
            Optional<StackRelease> failed =
                    entry.release().filter(release -> release.judgement().verdict() == Verdict.FAILED);
            if (failed.isPresent()) {
                var history = new StackHistory(failed.get().origin().stack(), view);
                if (history.release(failed.get().number() + 1).isEmpty()) {
                    view.serviceNamed(failed.get().judgement().service())
                            .filter(service -> Stacks.of(service, view).equals(history.stack()))
                            .filter(service -> !troubled.contains(Problem.Subject.of(service)))
                            .map(service -> describeFailure(failed.get(), service, history, observation))
                            .ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private static Problem describeFailure(
            StackRelease release, Service service, StackHistory history, Observation observation) {
        boolean canReturn = history.defaultRollbackTarget().isPresent();
        Problem problem = Problem.of(
                Problem.Subject.of(service),
                Finding.warning(
                                Condition.Kind.SERVICES,
                                UpdateText.RELEASE_FAILED.with(
                                        service.spec().name(),
                                        release.number(),
                                        history.stack(),
                                        release.judgement().cause()),
                                canReturn
                                        ? UpdateText.DEPLOY_AGAIN_OR_RETURN.with(history.stack())
                                        : UpdateText.DEPLOY_AGAIN.with())
                        .withSubject("release")
                        .withSince(observation.toWallClock(release.origin().at())));
        return canReturn ? problem.withActions(RemedyAction.ROLL_BACK_STACK) : problem;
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
        Optional<Reason> reason = release.map(StackRelease::judgement)
                .filter(outcome -> outcome.service().equals(name))
                .map(Outcome::cause)
                .or(() -> ReleaseVerdicts.failureOfUpdate(service, observation.view()))
                .map(StoredSentences::recover)
                .or(() -> service.spec().settings().find(Label.UPDATE_MAX_5XX).isPresent()
                        ? Optional.of(UpdateText.PROBABLY_5XX.with())
                        : Optional.empty());
        Reason rollback = release.map(bad -> UpdateText.RELEASE_WAS_ROLLED_BACK.with(bad.number(), history.stack()))
                .orElse(UpdateText.UPDATE_WAS_ROLLED_BACK.with());
        boolean canReturnStack = release.isPresent()
                && history.defaultRollbackTarget()
                        .filter(target -> !history.hasSpecsOf(target))
                        .isPresent();
        Reason remedy = canReturnStack
                ? UpdateText.CORRECT_OR_RETURN.with(history.stack())
                : UpdateText.CORRECT_OR_KEEP.with(name);
        Instant since = service.updateStatus()
                .flatMap(Service.UpdateStatus::startedAt)
                .orElse(service.meta().updatedAt());
        return Problem.of(
                        Problem.Subject.of(service),
                        Finding.warning(
                                        Condition.Kind.SERVICES,
                                        CommonText.OF_SERVICE.with(
                                                name,
                                                reason.map(cause -> CommonText.BECAUSE.with(rollback, cause))
                                                        .orElse(rollback)),
                                        remedy)
                                .withSubject("rollback")
                                .withSince(observation.toWallClock(since)))
                .withActions(canReturnStack ? RemedyAction.ROLL_BACK_STACK : RemedyAction.KEEP_SERVICE);
    }
}
