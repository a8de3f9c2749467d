package io.panal.core.manager.control;

import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.Optional;

/// Validates and applies the commands that create and remove swarm networks.
final class NetworkControl {
    private NetworkControl() {}

    /// Validates and stores a new swarm network. The subnet is allocated in a later step.
    static Response create(Command.CreateNetwork command, Turn turn) {
        Optional<Response> refusal = NetworkChecks.validate(command.spec(), turn.view());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        turn.put(Network.create(command.id(), command.spec()));
        return Responses.success(command.id());
    }

    /// Removes a network, unless the network is predefined or in use by a service or a standalone container.
    ///
    /// Tasks that are still stopping do not block the removal, so that `docker stack rm` can remove everything at
    /// once. The network is then only marked as removed, and each task keeps the addresses until the task has
    /// ended.
    static Response remove(Command.RemoveNetwork command, Turn turn) {
        Optional<Network> found = turn.view().networks().find(command.id()).filter(network -> !network.departing());
        if (found.isEmpty()) {
            return Responses.notFound("network", command.id());
        }
        Network network = found.get();
        if (network.isPredefined()) {
            return Responses.failedPrecondition("%s is a pre-defined network and cannot be removed"
                    .formatted(network.spec().name()));
        }
        Optional<Service> user = turn.view().servicesIn(network).stream()
                .filter(service -> uses(service, command.id(), turn.view()))
                .findFirst();
        if (user.isPresent()) {
            return NetworkChecks.inUse(network, user.get().id());
        }
        Optional<Guest> guest = turn.view().guestsIn(command.id()).stream().findFirst();
        if (guest.isPresent()) {
            return Responses.failedPrecondition("network %s is in use by task %s"
                    .formatted(network.id(), guest.get().id()));
        }
        if (turn.view().tasksIn(command.id()).isEmpty()) {
            turn.delete(Kind.NETWORK, command.id());
        } else {
            turn.put(network.markRemoved());
        }
        return Responses.success(command.id());
    }

    /// Returns whether a service's tasks must join a network, including the implicit ingress network.
    private static boolean uses(Service service, Id<Network> network, View view) {
        return Attachments.desiredBy(service, view).contains(network);
    }
}
