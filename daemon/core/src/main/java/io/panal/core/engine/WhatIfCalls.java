package io.panal.core.engine;

import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.reason.ForecastText;
import io.panal.core.whatif.Consequence;
import io.panal.core.whatif.Forecast;
import java.util.List;
import java.util.Optional;

/// Handles `GET /panal/nodes/{id}/what-if`, which forecasts the effects of losing a node. The parameter `drain`
/// forecasts a drain instead, `brief` omits the notes, and `explain` adds the kinds of the sentences.
final class WhatIfCalls {
    /// The response body with the predicted consequences of losing or draining a node.
    ///
    /// @param partial whether the forecast covers only the stacks that the user may see
    record ForecastResponse(
            String id, String hostname, boolean survives, boolean partial, List<Consequence> consequences) {}

    private WhatIfCalls() {}

    /// Responds with the predicted consequences of losing or draining the named node.
    static ApiResult forecast(RequestContext context, String name) {
        Node node = Lookup.node(context.view(), name);
        boolean isDrain = context.query().isSet("drain");
        boolean isBrief = context.query().isSet("brief");
        boolean isExplained = context.query().isSet("explain");
        return new ApiResult.Costly(now -> {
            var forecast = new Forecast(Forecast.of(node, isDrain, context.view(), now).consequences().stream()
                    .filter(consequence -> !isBrief || consequence.severity() != Severity.NOTE)
                    .flatMap(consequence -> filterForUser(consequence, context).stream())
                    .map(consequence -> isExplained ? consequence : consequence.withoutExplanation())
                    .toList());
            return ApiResult.HttpResult.json(
                    200,
                    new ForecastResponse(
                            node.id().value(),
                            Problem.Subject.of(node).name(),
                            forecast.survives(),
                            context.visibility().isPresent(),
                            forecast.consequences()));
        });
    }

    /// Redacts a predicted consequence of a node's loss for the requesting user; empty if hidden. Consequences for
    /// managers and moving addresses stay visible, because every user may list both.
    private static Optional<Consequence> filterForUser(Consequence consequence, RequestContext context) {
        if (context.visibility().isEmpty()) {
            return Optional.of(consequence);
        }
        Problem.Subject object = consequence.object();
        if (List.of("service", "volume").contains(object.type())) {
            return context.view()
                    .find(object.type(), object.id())
                    .filter(context::isVisible)
                    .map(_ -> consequence);
        }
        return consequence.kind() == Consequence.Kind.REGISTRY_LOST
                ? Optional.empty()
                : Optional.of(
                        consequence.cure().isEmpty()
                                ? consequence
                                : consequence.withRemedy(ForecastText.ASK_ADMINISTRATOR.with()));
    }
}
