package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Rebalance;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.manager.orchestrator.BudgetWaits;
import io.panal.core.manager.orchestrator.Rebalancer;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/panal/rebalance`: POST starts a rebalance, GET reports the progress of each service's last rebalance,
/// and `GET /panal/rebalance/plan` previews the moves. The `services` parameter is a comma-separated list of
/// names.
final class RebalanceCalls {
    private RebalanceCalls() {}

    /// Resolves the comma-separated `services` parameter to the IDs of the services to rebalance.
    static List<Id<Service>> requestedServices(RequestContext context) {
        return Stream.of(context.query().text("services").split(","))
                .filter(name -> !name.isEmpty())
                .map(name -> Lookup.service(context.view(), name).id())
                .toList();
    }

    /// Responds with the progress of each service's latest redistribution of tasks across nodes.
    static ApiResult list(RequestContext context) {
        List<Id<Service>> requested = requestedServices(context);
        return new ApiResult.StreamedList(context.view().services().all().stream()
                .filter(service -> requested.isEmpty() || requested.contains(service.id()))
                .flatMap(service ->
                        service
                                .rebalance()
                                .map(rebalance -> progressJson(service, rebalance, context.view()))
                                .stream()));
    }

    /// Responds with the task moves that a rebalance would make, without changing anything.
    static ApiResult previewPlan(RequestContext context) {
        return HttpResult.json(
                200, planJson(Rebalancer.propose(requestedServices(context), context.view()), context.view()));
    }

    /// Serializes a proposed rebalance: the tasks to move, and the reasons why other services stay.
    private static ObjectNode planJson(Rebalancer.Proposal proposal, View view) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ArrayNode moves = node.putArray("Moves");
        proposal.moves()
                .byService()
                .forEach((id, ofService) -> ofService.forEach(
                        move -> moves.add(moveJson(view.services().require(id), move, view))));
        ArrayNode staying = node.putArray("Staying");
        proposal.staying()
                .forEach((id, reason) -> staying.addObject()
                        .put("Service", view.services().require(id).spec().name())
                        .put("Reason", reason));
        return node.put("Partial", proposal.moves().isPartial());
    }

    /// Serializes a task's move between nodes: the task's name and both hostnames.
    private static ObjectNode moveJson(Service service, Rebalance.Move move, View view) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("Task", service.spec().name() + "." + move.slot())
                .put("From", hostname(move.from(), view))
                .put("To", hostname(move.to(), view));
    }

    /// Returns a node's hostname, or the ID if the node was removed.
    private static String hostname(Id<Node> node, View view) {
        return view.nodes().find(node).map(Node::hostname).orElse(node.value());
    }

    /// Serializes the progress of a service's rebalance, with the state of each task's move.
    private static ObjectNode progressJson(Service service, Rebalance rebalance, View view) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("Service", service.spec().name())
                .put("StartedAt", Codec.formatInstant(rebalance.startedAt()))
                .put("UnderWay", rebalance.isUnderWay())
                .put("Message", rebalance.message());
        ArrayNode moves = node.putArray("Moves");
        List<BudgetWaits.Wait> waits = BudgetWaits.of(service, view);
        for (Rebalance.Move move : rebalance.moves()) {
            Optional<Task> replacement = view.tasksIn(service.id(), move.slot(), "").stream()
                    .filter(rebalance::isCreatedSinceStart)
                    .max(Comparator.comparing(task -> task.meta().createdAt()));
            String state = replacement
                    .map(task -> moveState(task, move))
                    .orElse(rebalance.isUnderWay() ? "waiting" : "stayed");
            ObjectNode entry = moveJson(service, move, view).put("State", state);
            waits.stream()
                    .filter(wait -> wait.task().id().equals(move.task()))
                    .forEach(wait -> entry.put("WaitsFor", wait.awaited().phrase()));
            replacement.flatMap(Task::nodeId).ifPresent(actual -> entry.put("To", hostname(actual, view)));
            moves.add(entry.put(
                    "Err", replacement.map(task -> task.status().err()).orElse("")));
        }
        return node;
    }

    /// Derives the state of a task's move from the replacement task: `failed`, `starting`, `stayed` or `moved`.
    private static String moveState(Task replacement, Rebalance.Move move) {
        if (!replacement.isLive()) {
            return "failed";
        }
        if (replacement.status().state() != TaskState.RUNNING) {
            return "starting";
        }
        return replacement.nodeId().equals(Optional.of(move.from())) ? "stayed" : "moved";
    }
}
