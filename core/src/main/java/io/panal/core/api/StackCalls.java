package io.panal.core.api;

import io.panal.core.api.ApiResult.HttpResult;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Deployment;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.StackRecord.Outcome;
import io.panal.core.model.StackRecord.StackRelease;
import io.panal.core.store.StackHistory;
import io.panal.core.text.Printable;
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
    record HistoryResponse(String stack, List<ReleaseJson> releases) {}

    /// The response body of a stack rollback.
    ///
    /// @param returnsTo the number of the restored release
    record RollbackResponse(int returnsTo, List<String> warnings) {}

    /// A release (a recorded deployment of a stack) in the history response.
    ///
    /// @param by the user who deployed the release
    /// @param images the image of each service, by service name
    /// @param changed the services that were added, changed or removed since the preceding release
    record ReleaseJson(
            int number,
            Instant createdAt,
            String by,
            int returnsTo,
            String verdict,
            String cause,
            Map<String, String> images,
            List<String> changed) {}

    /// Responds with a stack's recorded deployments, newest first.
    static ApiResult listReleases(RequestContext context, String stack) {
        StackHistory history = requireVisibleHistory(context, stack);
        List<ReleaseJson> releases = new ArrayList<>();
        Map<String, ServiceSpec> previous = Map.of();
        for (StackRelease release : history.releases().reversed()) {
            Map<String, ServiceSpec> specs = new TreeMap<>();
            history.members(release).forEach(member -> specs.put(member.spec().name(), member.spec()));
            releases.addFirst(toJson(release, specs, previous));
            previous = specs;
        }
        return HttpResult.json(200, new HistoryResponse(stack, releases));
    }

    /// Summarizes a stack's recorded deployment: outcome, images, and the services changed since the previous
    /// deployment.
    private static ReleaseJson toJson(
            StackRelease release, Map<String, ServiceSpec> specs, Map<String, ServiceSpec> previous) {
        Map<String, String> images = new TreeMap<>();
        specs.forEach((name, spec) ->
                images.put(name, Printable.line(spec.taskTemplate().image(), 400)));
        Outcome outcome = release.judgement();
        return new ReleaseJson(
                release.number(),
                release.origin().at(),
                release.origin().caller(),
                release.origin().returnsTo(),
                outcome.verdict().word(),
                outcome.service().isEmpty() ? "" : outcome.service() + ": " + outcome.cause(),
                images,
                Stream.concat(specs.keySet().stream(), previous.keySet().stream())
                        .distinct()
                        .filter(name -> !Objects.equals(specs.get(name), previous.get(name)))
                        .toList());
    }

    /// Asks the leader to restore the requested deployment of a stack, or by default an earlier successful
    /// deployment.
    static ApiResult rollBack(RequestContext context, String stack) {
        StackHistory history = requireVisibleHistory(context, stack);
        String requested = context.query().text("release");
        Optional<StackRelease> target = requested.isEmpty()
                ? history.defaultRollbackTarget()
                : history.releases().stream()
                        .filter(release -> requested.equals(Integer.toString(release.number())))
                        .findFirst();
        String missing = requested.isEmpty() ? "earlier release that succeeded" : "release " + requested;
        int number = target.orElseThrow(() -> new ApiRefusal(
                        404,
                        "stack %1$s has no %2$s: `panal stack history %1$s` lists its releases"
                                .formatted(stack, missing)))
                .number();
        return new ApiResult.Submit(
                new Command.RollBackStack(
                        stack, number, new Deployment(context.freshName().get(), List.of(), List.of(), true)),
                done -> HttpResult.json(200, new RollbackResponse(number, done.warnings())));
    }

    /// Returns a stack's deployment history; throws a 404 error if the history is empty or hidden from the user.
    private static StackHistory requireVisibleHistory(RequestContext context, String stack) {
        var history = new StackHistory(stack, context.view());
        if (history.releases().isEmpty()
                || context.visibility()
                        .filter(user -> !user.rights().canView(stack))
                        .isPresent()) {
            throw new ApiRefusal(404, "stack %s has no recorded release".formatted(stack));
        }
        return history;
    }
}
