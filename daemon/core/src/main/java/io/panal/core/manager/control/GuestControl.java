package io.panal.core.manager.control;

import io.panal.api.address.Subnet;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Attaches standalone containers (guests), which belong to no service, to swarm networks, and detaches such
/// containers.
public final class GuestControl {
    /// The maximum number of standalone containers that one node may attach to swarm networks. A container counts
    /// once per network. The limit bounds the cluster state that a compromised node can add.
    public static final int GUESTS_PER_NODE = 1000;

    /// Limits the heap for the IDs and names of one node's standalone containers. Allows about 15 typical names
    /// per container.
    private static final int BYTES_PER_NODE = 2 << 20;

    /// The estimated heap size of a string, excluding the characters.
    private static final int STRING_OVERHEAD_BYTES = 64;

    private GuestControl() {}

    /// Estimates the heap usage of a standalone container's IDs and names, to enforce the per-node memory limit.
    /// The request's size would be a poor estimate, because a short name is twenty times larger on the heap.
    private static long estimateHeapBytes(Id<Guest> id, String container, List<String> names) {
        return Stream.concat(Stream.of(id.value(), container), names.stream())
                .mapToLong(text -> STRING_OVERHEAD_BYTES + 2L * text.length())
                .sum();
    }

    /// Attaches a standalone container to a swarm network: allocates the addresses immediately, or rejects the
    /// command. An already attached container keeps the same addresses.
    static Response attach(Command.HostGuest command, Turn turn) {
        if (turn.view().nodes().find(command.node()).isEmpty()) {
            return Responses.notFound("node", command.node());
        }
        Optional<Network> found =
                Attachments.resolve(command.network(), turn.view()).filter(network -> !network.isPredefined());
        if (found.isEmpty()) {
            return new Response.Missing("network %s not found".formatted(command.network()));
        }
        Network network = found.get();
        if (!network.spec().attachable()) {
            return new Response.Denied(
                    "Could not attach to network %s: rpc error: code = PermissionDenied desc = network %s not manually attachable"
                            .formatted(command.network(), network.spec().name()));
        }
        if (network.isNodeLocal()) {
            return new Response.Denied(
                    "Could not attach to network %s: it is only for services; create a network of this host with docker network create --config-from"
                            .formatted(network.spec().name()));
        }
        Optional<Guest> before = turn.view().guestsOn(command.node()).stream()
                .filter(guest -> guest.container().equals(command.container())
                        && guest.network().equals(network.id()))
                .findFirst();
        if (turn.view()
                .guests()
                .find(command.id())
                .filter(existing -> !existing.node().equals(command.node()))
                .isPresent()) {
            return new Response.Conflict("attachment %s belongs to another node".formatted(command.id()));
        }
        if (before.isEmpty() && turn.view().guestsOn(command.node()).size() >= GUESTS_PER_NODE) {
            return new Response.Denied(
                    "this node has %d containers on networks of the swarm: remove some, or run them as a service"
                            .formatted(GUESTS_PER_NODE));
        }
        long othersBytes = turn.view().guestsOn(command.node()).stream()
                .filter(guest -> !before.equals(Optional.of(guest)))
                .mapToLong(guest -> estimateHeapBytes(
                        guest.id(), guest.container(), guest.attachment().aliases()))
                .sum();
        if (othersBytes + estimateHeapBytes(command.id(), command.container(), command.names()) > BYTES_PER_NODE) {
            return new Response.Denied(
                    "this node's containers have too many names on networks of the swarm: remove some containers, or give them fewer aliases");
        }
        Allocator allocator = new Allocator(turn);
        Optional<List<String>> addresses = before.filter(guest -> hasRequestedAddress(guest, command.address()))
                .map(guest -> guest.attachment().addresses())
                .or(() -> allocator.allocateGuest(network, command.address()));
        if (addresses.isEmpty()) {
            return allocationError(command, network, allocator);
        }
        before.ifPresent(guest -> turn.delete(Kind.GUEST, guest.id()));
        turn.put(Guest.create(
                command.id(),
                command.node(),
                command.container(),
                new Task.Attachment(
                        network.id(),
                        Allocator.usableAddresses(addresses.get(), command.disablesIpv6()),
                        command.names())));
        return Responses.success(command.id());
    }

    /// Returns whether an attached standalone container has the requested IP address; true if no address is
    /// requested.
    private static boolean hasRequestedAddress(Guest guest, String address) {
        return address.isEmpty() || guest.attachment().addresses().getFirst().startsWith(address + "/");
    }

    /// Returns the error response when a standalone container cannot get an IP address. Either the network is
    /// full, or the requested address is taken or outside the subnets.
    private static Response allocationError(Command.HostGuest command, Network network, Allocator allocator) {
        if (command.address().isEmpty()) {
            return new Response.Unavailable(allocator.networkFullMessage(network));
        }
        boolean isInside = Subnet.parseAddress(command.address()).stream()
                .anyMatch(address -> network.allocation().map(Network.Allocation::subnets).orElse(List.of()).stream()
                        .flatMap(subnet -> Subnet.parse(subnet.subnet()).stream())
                        .anyMatch(subnet -> subnet.contains(address)));
        return isInside
                ? new Response.Denied("Address already in use")
                : new Response.Refused("Invalid address %s: It does not belong to any of this network's subnets"
                        .formatted(command.address()));
    }

    /// Detaches standalone containers from swarm networks. Ignores containers that are not on the requesting node.
    static Response detach(Command.DropGuests command, Turn turn) {
        for (Id<Guest> id : command.ids()) {
            turn.view()
                    .guests()
                    .find(id)
                    .filter(guest -> guest.node().equals(command.node()))
                    .ifPresent(guest -> turn.delete(Kind.GUEST, guest.id()));
        }
        return Responses.success(command.node());
    }

    /// Deletes the network attachments of all standalone containers on a node that is gone.
    public static void detachAll(Id<Node> node, Turn turn) {
        for (Guest guest : List.copyOf(turn.view().guestsOn(node))) {
            turn.delete(Kind.GUEST, guest.id());
        }
    }
}
