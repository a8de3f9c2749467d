package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Stored;
import io.panal.api.model.User;
import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.api.request.Query;
import io.panal.core.access.Stacks;
import io.panal.core.access.Visibility;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.manager.DryRun;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `POST /panal/stacks/check`: passes a deployment's requests through their real handlers and the leader's
/// checks, on a [DryRun]. Each request sees the changes of the accepted ones.
final class StackCheck {
    /// The routes with which a deployment can be refused.
    private static final List<Operation> OPERATIONS = List.of(
            Operation.NETWORK_CREATE,
            Operation.SECRET_CREATE,
            Operation.SECRET_UPDATE,
            Operation.CONFIG_CREATE,
            Operation.CONFIG_UPDATE,
            Operation.SERVICE_CREATE,
            Operation.SERVICE_UPDATE,
            Operation.SERVICE_REMOVE);
    /// Limits how often refused requests are retried, and thereby the work.
    private static final int PASSES_MAX = 10;

    /// One request of the deployment.
    ///
    /// @param subject the name of the step, which later requests use in place of a new secret's or config's ID
    /// @param target the method, a space, and the path with its query
    private record Step(String subject, String target, JsonNode body) {}

    /// The reason why the swarm would refuse a step.
    record Refusal(String subject, String message) {}

    private final RequestContext context;
    private final ClusterApi api;
    private final DryRun dryRun;
    /// The IDs of the objects of the accepted steps, by subject.
    private final Map<String, String> ids = new TreeMap<>();

    private StackCheck(RequestContext context, ClusterApi api, Instant now) {
        this.context = context;
        this.api = api;
        this.dryRun = new DryRun(context.view(), now);
    }

    /// Responds with the `Refusals` of the `Steps` in the request's body.
    static ApiResult respond(RequestContext context, ClusterApi api) {
        List<Step> steps = Codec.JSON
                .parse(context.request().body().getBytes(StandardCharsets.UTF_8))
                .path("Steps")
                .valueStream()
                .map(step -> new Step(
                        step.path("Subject").asString(""), step.path("Target").asString(""), step.path("Body")))
                .toList();
        return new ApiResult.Costly(now -> new StackCheck(context, api, now).applyAll(steps));
    }

    /// Retries refused steps while others succeed, as a deployment does: one service may free a port for another.
    private HttpResult applyAll(List<Step> steps) {
        List<Step> pending = steps;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            List<Step> refused = new ArrayList<>();
            List<Refusal> refusals = new ArrayList<>();
            for (Step step : pending) {
                HttpResult result = apply(step);
                if (result.status() >= 400) {
                    refused.add(step);
                    refusals.add(new Refusal(
                            step.subject(),
                            result.body().orElseThrow().path("message").asString("")));
                }
            }
            if (refused.size() == pending.size()) {
                return HttpResult.json(200, Map.of("Refusals", pass % 2 == 0 ? refusals : refusals.reversed()));
            }
            pending = refused.reversed();
        }
        return HttpResult.error(413, RequestText.CHANGES_TOO_ENTANGLED.format());
    }

    /// Returns the response that one request would get.
    private HttpResult apply(Step step) {
        String[] parts = step.target().split("\\?", 2);
        Optional<Operation> found = OPERATIONS.stream()
                .filter(known -> known.match(parts[0]).isPresent())
                .findFirst();
        if (found.isEmpty()) {
            return HttpResult.error(400, "a deployment has no such request");
        }
        Operation operation = found.get();
        View view = dryRun.view();
        String name = operation.match(parts[0]).orElseThrow();
        Optional<Visibility> visibility =
                context.visibility().map(user -> new Visibility(user.user(), user.rights(), view));
        // No gate has authorized this path, and the handler of an update would compare a secret's content.
        Optional<Stored<?>> object = Lookup.find(operation.subject(), name, view)
                .filter(stored ->
                        visibility.stream().allMatch(user -> user.rights().canDeploy(Stacks.of(stored, view))));
        if (object.isEmpty() && !name.isEmpty()) {
            return HttpResult.error(404, name + " not found");
        }
        // The first value of a parameter counts. Without a deployment's ID, no release is recorded.
        String query = "deployment=&version=%d&%s"
                .formatted(
                        object.map(stored -> stored.meta().version().index()).orElse(0L),
                        parts.length > 1 ? parts[1] : "");
        var request = new ApiRequest(
                operation.method(), operation.path(name), Query.parse(query), resolveIds(step.body()), "");
        return switch (api.handle(request, view, context.standing(), visibility)) {
            case ApiResult.Submit submit -> {
                Response response = dryRun.apply(attributeToCaller(submit.command()));
                if (response instanceof Response.Done done) {
                    ids.put(step.subject(), done.id());
                }
                yield submit.toHttpResult(response);
            }
            case HttpResult result -> result;
            case ApiResult.ForHost _,
                    ApiResult.Costly _,
                    ApiResult.Timed _,
                    ApiResult.Probed _,
                    ApiResult.StreamedList _ -> HttpResult.empty(200);
        };
    }

    /// Returns a body in which the references to new secrets and configs have these objects' IDs.
    private String resolveIds(JsonNode body) {
        for (String field : List.of("SecretID", "ConfigID")) {
            for (JsonNode reference : body.findParents(field)) {
                String id = ids.get(reference.path(field).asString(""));
                if (id != null) {
                    ((ObjectNode) reference).put(field, id);
                }
            }
        }
        return body.toString();
    }

    /// Returns the command as the leader would receive it from this user.
    private Command attributeToCaller(Command command) {
        if (context.visibility().isEmpty()) {
            return command;
        }
        User user = context.visibility().get().user();
        var author = new Deployment.Author(user.name(), true);
        return new Command.OfUser(
                user.id(),
                switch (command) {
                    case Command.CreateService create ->
                        create.withDeployment(create.deployment().orElseThrow().withAuthor(author));
                    case Command.UpdateService update ->
                        update.withDeployment(update.deployment().orElseThrow().withAuthor(author));
                    case Command other -> other;
                });
    }
}
