package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Constraint;
import io.panal.api.request.SyntaxErrors;
import io.panal.core.access.Deployer;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.manager.mounts.DataLocation;
import io.panal.core.manager.mounts.MountReview;
import io.panal.core.manager.mounts.Proposal;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `POST /panal/mounts/check`: responds with the [Objection]s to a change of services, and changes nothing.
///
/// The body's `Services` need only their names, modes, images, mounts and constraints. With `stack`, they are that
/// stack's file, and `prune` removes the others. With `rollback`, they are earlier versions; with both, the release
/// that `POST /panal/stacks/{name}/rollback` would choose takes their place.
final class MountCheck {
    private MountCheck() {}

    /// Returns the questions for the nodes, and the response that follows from theirs.
    static ApiResult respond(RequestContext context) {
        Optional<Deployer> deployer = context.visibility().map(user -> new Deployer(user.user(), context.view()));
        var review = new MountReview(
                parse(context, deployer),
                location -> deployer.stream()
                        .allMatch(user ->
                                location.kind() == DataLocation.Kind.VOLUME && user.ownsVolume(location.name())),
                context.view());
        return new ApiResult.Probed(
                review.probes(), responses -> HttpResult.json(200, Map.of("Objections", review.assess(responses))));
    }

    private static Proposal parse(RequestContext context, Optional<Deployer> deployer) {
        View view = context.view();
        String stack = context.query().text("stack");
        boolean isRollback = context.query().isSet("rollback");
        if (stack.isEmpty()) {
            List<ServiceSpec> specs = parseServices(context);
            List<Service> present = specs.stream()
                    .flatMap(spec -> view.serviceNamed(spec.name()).stream())
                    .filter(service ->
                            deployer.flatMap(user -> user.refusalToUse(service)).isEmpty())
                    .toList();
            return new Proposal(
                    isRollback ? Proposal.Origin.ROLLBACK : Proposal.Origin.OPTIONS, "", present, specs, false);
        }
        deployer.flatMap(user -> user.refusalOfStack(stack)).ifPresent(reason -> {
            throw new ApiRefusal(403, reason);
        });
        List<Service> present = List.copyOf(view.servicesOfStack(stack));
        if (!isRollback) {
            return new Proposal(
                    Proposal.Origin.FILE,
                    stack,
                    present,
                    parseServices(context),
                    context.query().isSet("prune"));
        }
        StackHistory history = StackCalls.requireVisibleHistory(context, stack);
        List<ServiceSpec> specs = history.members(StackCalls.requireRollbackTarget(context, history)).stream()
                .map(StackRecord.Member::spec)
                .toList();
        // A service that only the undone release has added finds its data again at the next deployment.
        return new Proposal(Proposal.Origin.ROLLBACK, stack, present, specs, false);
    }

    private static List<ServiceSpec> parseServices(RequestContext context) {
        SyntaxErrors.find(context.request().body()).ifPresent(wrong -> {
            throw new ApiRefusal(400, wrong);
        });
        JsonNode body = Codec.JSON.parse(context.request().body().getBytes(StandardCharsets.UTF_8));
        return body.path("Services").valueStream().map(MountCheck::parseService).toList();
    }

    private static ServiceSpec parseService(JsonNode service) {
        if (!(service instanceof ObjectNode tree)) {
            throw new ApiRefusal(400, "each of Services must be a service's spec");
        }
        ServiceSpec spec = ServiceSpecJson.read(tree);
        for (JsonNode constraint : tree.path("TaskTemplate").path("Placement").path("Constraints")) {
            try {
                Constraint _ = Constraint.parse(constraint.asString(""));
            } catch (Constraint.Malformed malformed) {
                throw ApiRefusal.invalid(String.valueOf(malformed.getMessage()));
            }
        }
        return spec;
    }
}
