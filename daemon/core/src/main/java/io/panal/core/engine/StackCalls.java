package io.panal.core.engine;

import io.panal.api.model.Deployment;
import io.panal.api.model.ReleaseSource;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.reason.EnvironmentText;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Query;
import io.panal.api.text.Printable;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.PresentSecrets;
import io.panal.core.store.StackHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Handles the `/panal/stacks` routes: a stack's release history and rollback. Responses expose no part of a spec
/// except the image.
final class StackCalls {
    private StackCalls() {}

    /// The response body that lists a stack's releases (recorded deployments), newest first.
    ///
    /// @param rollbackTarget the number of the release to which a rollback returns by default; 0 if there is none
    /// @param atRollbackTarget whether the services have the specs of that release already
    record HistoryResponse(String stack, List<ReleaseJson> releases, int rollbackTarget, boolean atRollbackTarget) {}

    /// The response body of a stack rollback.
    ///
    /// @param returnsTo the number of the restored release
    /// @param skipped a sentence for each release that the default choice has skipped
    record RollbackResponse(int returnsTo, List<String> skipped, List<String> warnings) {}

    /// A release (a recorded deployment of a stack) in the history response.
    ///
    /// @param by the user who deployed the release
    /// @param images the image of each service, by service name
    /// @param changed the services that were added, changed or removed since the preceding release
    /// @param differing the services that a return to this release would add, change or remove
    /// @param replicas the present and the recorded count of each service that a return would scale
    /// @param open whether the leader still polls the release
    /// @param abandoned whether somebody has rolled the stack back from the release
    /// @param service the name of the service that the cause is about; empty if there is none
    record ReleaseJson(
            int number,
            Instant createdAt,
            String by,
            int returnsTo,
            String verdict,
            String cause,
            Map<String, String> images,
            List<String> changed,
            List<String> differing,
            Map<String, List<Long>> replicas,
            boolean open,
            boolean abandoned,
            String service,
            Optional<StackRecord.Symptom> symptom,
            Optional<ReleaseSource> source) {}

    /// Responds with a stack's recorded deployments, newest first.
    static ApiResult listReleases(RequestContext context, String stack) {
        StackHistory history = requireVisibleHistory(context, stack);
        List<ReleaseJson> releases = new ArrayList<>();
        Map<String, ServiceSpec> previous = Map.of();
        for (StackRelease release : history.releases().reversed()) {
            Map<String, ServiceSpec> specs = new TreeMap<>();
            history.members(release).forEach(member -> specs.put(member.spec().name(), member.spec()));
            releases.addFirst(toJson(release, history, specs, previous));
            previous = specs;
        }
        Optional<StackRelease> target = history.defaultRollbackTarget();
        return HttpResult.json(
                200,
                new HistoryResponse(
                        stack,
                        releases,
                        target.map(StackRelease::number).orElse(0),
                        target.filter(history::hasSpecsOf).isPresent()));
    }

    /// Summarizes a stack's recorded deployment: outcome, images, and the services changed since the previous
    /// deployment.
    private static ReleaseJson toJson(
            StackRelease release,
            StackHistory history,
            Map<String, ServiceSpec> specs,
            Map<String, ServiceSpec> previous) {
        Map<String, String> images = new TreeMap<>();
        specs.forEach((name, spec) ->
                images.put(name, Printable.line(spec.taskTemplate().image(), 400)));
        Map<String, ServiceSpec> current = new TreeMap<>();
        history.view()
                .servicesOfStack(history.stack())
                .forEach(service ->
                        current.put(service.spec().name(), service.spec().withScaledCount(1)));
        Map<String, List<Long>> replicas = new TreeMap<>();
        specs.forEach((name, spec) -> {
            ServiceSpec running = current.get(name);
            if (running != null && running.replicas() != spec.replicas()) {
                replicas.put(name, List.of(running.replicas(), spec.replicas()));
            }
        });
        Outcome outcome = release.judgement();
        return new ReleaseJson(
                release.number(),
                release.origin().at(),
                release.origin().caller(),
                release.origin().returnsTo(),
                outcome.verdict().word(),
                outcome.service().isEmpty() ? "" : outcome.service() + ": " + outcome.cause(),
                images,
                listDifferences(specs, previous),
                listDifferences(specs, current),
                replicas,
                outcome.isOpen(),
                history.isAbandoned(release),
                outcome.service(),
                outcome.symptom(),
                release.origin().source());
    }

    /// Returns the names of the services that only one side has, or whose specs differ.
    private static List<String> listDifferences(Map<String, ServiceSpec> one, Map<String, ServiceSpec> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(one.get(name), other.get(name)))
                .toList();
    }

    /// Asks the leader to restore the requested deployment of a stack, or by default an earlier successful
    /// deployment.
    static ApiResult rollBack(RequestContext context, String stack) {
        StackHistory history = requireVisibleHistory(context, stack);
        StackRelease target = requireRollbackTarget(context, history);
        int number = target.number();
        ReleaseSource restored = target.origin().source().orElse(ReleaseSource.NONE);
        ReleaseSource source = restored.withMessage(context.query().text("message"));
        Deployment deployment =
                new Deployment(context.freshName().get(), List.of(), List.of(), true).withSource(dropIfEmpty(source));
        List<String> skipped = context.query().text("release").isEmpty() ? describeSkipped(history, number) : List.of();
        // Without a newer secret the command needs no new field, and so works during an upgrade.
        boolean keepsSecrets = !context.query().isSet("secrets")
                && history.members(target).stream()
                        .anyMatch(member -> !PresentSecrets.of(member, history).isEmpty());
        return new ApiResult.Submit(
                new Command.RollBackStack(stack, number, deployment, keepsSecrets),
                done -> HttpResult.json(200, new RollbackResponse(number, skipped, done.warnings())));
    }

    /// Returns the release that the parameter `release` names, or by default an earlier successful one.
    static StackRelease requireRollbackTarget(RequestContext context, StackHistory history) {
        String requested = context.query().text("release");
        Optional<StackRelease> target = requested.isEmpty()
                ? history.defaultRollbackTarget()
                : history.releases().stream()
                        .filter(release -> requested.equals(Integer.toString(release.number())))
                        .findFirst();
        return target.orElseThrow(() -> new ApiRefusal(
                404,
                requested.isEmpty()
                        ? ServiceCheckText.STACK_LACKS_EARLIER_RELEASE.format(history.stack())
                        : EnvironmentText.STACK_LACKS_RELEASE.format(history.stack(), requested)));
    }

    /// Says for each release between the newest and `target` why a default rollback does not return to it.
    private static List<String> describeSkipped(StackHistory history, int target) {
        return history.releases().stream()
                .skip(1)
                .filter(release -> release.number() > target)
                .map(release -> {
                    String reason = history.isAbandoned(release)
                            ? "somebody has rolled back from it"
                            : "a later one is the same";
                    return "Skipping release %d: %s"
                            .formatted(
                                    release.number(),
                                    release.hasSucceeded()
                                            ? reason
                                            : release.judgement().verdict().word());
                })
                .toList();
    }

    /// Parses the query parameters in which `panal stack deploy` sends the release's commit and message.
    static Optional<ReleaseSource> parseSource(RequestContext context) {
        Query query = context.query();
        return dropIfEmpty(new ReleaseSource(
                query.text("commit"), query.text("subject"), query.isSet("dirty"), query.text("message")));
    }

    private static Optional<ReleaseSource> dropIfEmpty(ReleaseSource source) {
        return source.equals(ReleaseSource.NONE) ? Optional.empty() : Optional.of(source);
    }

    /// Returns a stack's deployment history; throws a 404 error if the history is empty or hidden from the user.
    static StackHistory requireVisibleHistory(RequestContext context, String stack) {
        var history = new StackHistory(stack, context.view());
        if (history.releases().isEmpty()
                || context.visibility()
                        .filter(user -> !user.rights().canView(stack))
                        .isPresent()) {
            throw new ApiRefusal(404, RequestText.NO_RECORDED_RELEASE.format(stack));
        }
        return history;
    }
}
