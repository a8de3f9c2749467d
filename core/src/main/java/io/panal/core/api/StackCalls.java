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

/// `/panal/stacks`: the releases of a stack. No response has more of a spec than its image.
final class StackCalls {
    private StackCalls() {}

    record HistoryResponse(String stack, List<ReleaseJson> releases) {}

    record RollbackResponse(int returnsTo, List<String> warnings) {}

    /// @param changed the services that differ from the release before it, or are gone
    record ReleaseJson(
            int number,
            Instant createdAt,
            String by,
            int returnsTo,
            String verdict,
            String cause,
            Map<String, String> images,
            List<String> changed) {}

    static ApiResult listReleases(RequestContext ask, String stack) {
        StackHistory history = requireVisibleHistory(ask, stack);
        List<ReleaseJson> shown = new ArrayList<>();
        Map<String, ServiceSpec> previous = Map.of();
        for (StackRelease release : history.releases().reversed()) {
            Map<String, ServiceSpec> specs = new TreeMap<>();
            history.members(release).forEach(member -> specs.put(member.spec().name(), member.spec()));
            shown.addFirst(toJson(release, specs, previous));
            previous = specs;
        }
        return HttpResult.json(200, new HistoryResponse(stack, shown));
    }

    private static ReleaseJson toJson(
            StackRelease release, Map<String, ServiceSpec> specs, Map<String, ServiceSpec> previous) {
        Map<String, String> images = new TreeMap<>();
        specs.forEach((name, spec) ->
                images.put(name, Printable.line(spec.taskTemplate().image(), 400)));
        Outcome judgement = release.judgement();
        return new ReleaseJson(
                release.number(),
                release.origin().at(),
                release.origin().caller(),
                release.origin().returnsTo(),
                judgement.verdict().word(),
                judgement.service().isEmpty() ? "" : judgement.service() + ": " + judgement.cause(),
                images,
                Stream.concat(specs.keySet().stream(), previous.keySet().stream())
                        .distinct()
                        .filter(name -> !Objects.equals(specs.get(name), previous.get(name)))
                        .toList());
    }

    static ApiResult rollBack(RequestContext ask, String stack) {
        StackHistory history = requireVisibleHistory(ask, stack);
        String requested = ask.query().text("release");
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
                        stack, number, new Deployment(ask.freshName().get(), List.of(), List.of(), true)),
                done -> HttpResult.json(200, new RollbackResponse(number, done.warnings())));
    }

    private static StackHistory requireVisibleHistory(RequestContext ask, String stack) {
        var history = new StackHistory(stack, ask.view());
        if (history.releases().isEmpty()
                || ask.visibility().filter(user -> !user.rights().canView(stack)).isPresent()) {
            throw new ApiRefusal(404, "stack %s has no recorded release".formatted(stack));
        }
        return history;
    }
}
