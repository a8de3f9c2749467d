package io.panal.core.api;

import io.panal.core.model.Condition.Severity;
import io.panal.core.model.Node;
import io.panal.core.model.Problem;
import io.panal.core.whatif.Consequence;
import io.panal.core.whatif.Forecast;
import java.util.List;
import java.util.Optional;

/// `GET /panal/nodes/{id}/what-if`. With `drain` it asks about a drain, and `brief` leaves out the notes.
final class WhatIfCalls {
    /// @param partial whether it covers only the stacks that a user sees
    record ForecastResponse(String id, String hostname, boolean survives, boolean partial, List<Consequence> consequences) {}

    private WhatIfCalls() {}

    static ApiResult forecast(RequestContext context, String name) {
        Node node = Lookup.node(context.view(), name);
        boolean isDrain = context.query().isSet("drain");
        boolean isBrief = context.query().isSet("brief");
        return new ApiResult.Costly(now -> {
            var forecast = new Forecast(Forecast.of(node, isDrain, context.view(), now).consequences().stream()
                    .filter(consequence -> !isBrief || consequence.severity() != Severity.NOTE)
                    .flatMap(consequence -> filterForUser(consequence, context).stream())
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

    /// Each user may list the managers and the addresses.
    private static Optional<Consequence> filterForUser(Consequence consequence, RequestContext context) {
        if (context.visibility().isEmpty()) {
            return Optional.of(consequence);
        }
        Problem.Subject object = consequence.object();
        if (List.of("service", "volume").contains(object.type())) {
            return context.view().find(object.type(), object.id()).filter(context::isVisible).map(_ -> consequence);
        }
        return consequence.kind() == Consequence.Kind.REGISTRY_LOST
                ? Optional.empty()
                : Optional.of(
                        consequence.cure().isEmpty() ? consequence : consequence.withRemedy("ask an administrator"));
    }
}
