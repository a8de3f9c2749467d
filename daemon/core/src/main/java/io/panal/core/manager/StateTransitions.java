package io.panal.core.manager;

import io.panal.api.model.AddressReport;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Scaling;
import io.panal.api.model.Service;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.decision.AddressReason;
import io.panal.core.decision.Decision;
import io.panal.core.decision.DecisionSummary;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Derives entries for the leader's decision history by comparing the state before and after a turn, whatever made
/// the change. Covers node states, replica counts and moves of moving addresses.
final class StateTransitions {
    private StateTransitions() {}

    /// Returns the history events of a turn: nodes that went down or recovered, scaled services, and moved moving
    /// addresses.
    static List<Decision> find(Turn turn) {
        View before = turn.draft().base();
        List<Decision> decisions = new ArrayList<>();
        boolean holdersMayDiffer = false;
        for (Change change : turn.draft().changes()) {
            if (change instanceof Change.Put(Node node)) {
                Node previous = before.nodes().find(node.id()).orElse(node);
                compareNodes(previous, node).ifPresent(decisions::add);
                holdersMayDiffer |= !activeAddressStates(previous).equals(activeAddressStates(node));
            } else if (change instanceof Change.Put(Service service)) {
                before.services()
                        .find(service.id())
                        .flatMap(previous -> compareReplicas(previous, service, turn.now()))
                        .ifPresent(decisions::add);
            }
        }
        if (holdersMayDiffer) {
            for (MovingAddress address : turn.view().movingAddresses()) {
                compareHolders(address, before, turn.view()).ifPresent(decisions::add);
            }
        }
        return decisions;
    }

    /// Returns a history event if a node has gone down or recovered.
    private static Optional<Decision> compareNodes(Node previous, Node node) {
        String name = Problem.Subject.of(node).name();
        if (node.isDown() && !previous.isDown()) {
            return Optional.of(new Decision.NodeDown(name, node.status().message()));
        }
        return previous.isDown() && isReady(node) ? Optional.of(new Decision.NodeBack(name)) : Optional.empty();
    }

    /// Returns a history event if a service's replica count has changed, with the reason: autoscaling, rollback or
    /// user.
    private static Optional<Decision> compareReplicas(Service previous, Service service, Instant now) {
        long from = previous.spec().replicas();
        long to = service.spec().replicas();
        if (from == to) {
            return Optional.empty();
        }
        String reason = service.scaling().orElse(Scaling.NONE).steps().reversed().stream()
                .filter(step -> step.at().equals(now) && step.count() == to)
                .map(Scaling.Step::reason)
                .findFirst()
                .orElse(service.isRolledBack() ? ServiceCheckText.SCALED_BY_ROLLBACK.format() : Decision.USER_REQUEST);
        return Optional.of(new Decision.Scale(service, from, to, reason));
    }

    /// Returns a history event if a moving address has moved to another node. If the address was released earlier,
    /// the previous node is taken from the history.
    private static Optional<Decision> compareHolders(MovingAddress address, View before, View after) {
        String from = findHolder(address, before)
                .or(() -> before.decisions()
                        .findLatest(DecisionSummary.Category.NODE, DecisionSummary.Subject.ofAddress(address.address()))
                        .map(entry -> entry.summary().details().getOrDefault("to", "")))
                .orElse("");
        return findHolder(address, after)
                .filter(to -> !to.equals(from))
                .map(to -> new Decision.AddressMove(address.address(), from, to, explainMove(address, from, after)));
    }

    /// Returns the hostname of the ready node that most recently claimed a moving address.
    private static Optional<String> findHolder(MovingAddress address, View view) {
        return AddressCandidates.group(address, view).stream()
                .filter(node -> isReady(node) && heldSince(address, node).isPresent())
                .max(Comparator.comparing(node -> heldSince(address, node).orElseThrow()))
                .map(Node::hostname);
    }

    /// Infers why a moving address has left the node with the hostname `from`.
    private static AddressReason explainMove(MovingAddress address, String from, View view) {
        if (from.isEmpty()) {
            return AddressReason.NO_HOLDER;
        }
        Optional<Node> holder = view.nodes().all().stream()
                .filter(node -> node.hostname().equals(from) && !node.isDown())
                .findFirst();
        if (holder.isEmpty()) {
            return AddressReason.HOLDER_DOWN;
        }
        if (holder.get().spec().availability() == Node.Availability.DRAIN) {
            return AddressReason.DRAIN;
        }
        return heldSince(address, holder.get()).isPresent() ? AddressReason.HOLDER_SILENT : AddressReason.RELEASED;
    }

    /// Returns when a node took over a moving address; empty if the node does not report having the address.
    private static Optional<Instant> heldSince(MovingAddress address, Node node) {
        return node.addressReport().stateOf(address.address()).flatMap(AddressReport.State::heldSince);
    }

    /// Returns a node's reported VRRP states for moving addresses; empty unless the node is ready.
    private static List<AddressReport.State> activeAddressStates(Node node) {
        return isReady(node) ? node.addressReport().states() : List.of();
    }

    private static boolean isReady(Node node) {
        return node.status().state() == Node.State.READY;
    }
}
