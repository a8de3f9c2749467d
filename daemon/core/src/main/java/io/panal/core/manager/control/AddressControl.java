package io.panal.core.manager.control;

import io.panal.api.address.IpAddresses;
import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.model.Cluster;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.request.Constraint;
import io.panal.api.text.Printable;
import io.panal.core.access.Stacks;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.addresses.HookTemplate;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Validates and applies the commands that add and remove moving addresses.
public final class AddressControl {
    /// Limits the total length of a moving address's node constraints.
    private static final int CONSTRAINT_CHARACTERS_MAX = 4096;

    /// The first VRRP router ID to try. The ID is high because examples, and therefore most other VRRP groups, use
    /// low IDs.
    private static final int FIRST_ROUTER_ID = 211;

    private AddressControl() {}

    /// Returns an error response if a moving address cannot be added to the swarm.
    ///
    /// The manager that receives the request calls this method too, before it probes the address.
    public static Optional<Response> validateAdd(MovingAddress requested, View view) {
        String address = requested.address();
        if (!IpAddresses.normalizeUnicast(address).equals(Optional.of(address))) {
            return Optional.of(new Response.Refused(IpAddresses.invalidAddressMessage(address)));
        }
        if (view.movingAddresses().stream()
                .anyMatch(existing -> existing.address().equals(address))) {
            return Optional.of(new Response.Conflict(
                    "address %1$s exists already: to change it, run `panal address rm %1$s` first".formatted(address)));
        }
        return view.nodes().all().stream()
                .filter(node -> node.status().addr().equals(address)
                        || node.addressReport().hosts().anyMatch(address::equals))
                .findFirst()
                .map(node -> inUse(address, "node " + node.hostname()))
                .or(() -> validateSettings(requested, view)
                        .or(() -> validateHookSecret(requested.hook(), view))
                        .or(() -> checkCandidatesExist(requested, view))
                        .map(Response.Refused::new));
    }

    /// Returns the conflict response for a requested moving address that a host already uses.
    ///
    /// @param user a description of that host, such as "node server-1"
    public static Response inUse(String address, String user) {
        return new Response.Conflict(
                "address %s is in use by %s: choose one that no host has, and that no DHCP server gives away"
                        .formatted(address, user));
    }

    /// Returns an error message if a new moving address has invalid options or constraints, or the swarm has too
    /// many addresses.
    private static Optional<String> validateSettings(MovingAddress requested, View view) {
        if (requested.hookOnWorkers() && requested.hook().isEmpty()) {
            return Optional.of("--hook-on-workers needs --hook");
        }
        if (view.movingAddresses().size() >= MovingAddress.COUNT_MAX) {
            return Optional.of("a swarm has at most %d moving addresses".formatted(MovingAddress.COUNT_MAX));
        }
        if (String.join(" ", requested.constraints()).length() > CONSTRAINT_CHARACTERS_MAX) {
            return Optional.of("the constraints have more than %d characters".formatted(CONSTRAINT_CHARACTERS_MAX));
        }
        try {
            for (String expression : requested.constraints()) {
                var _ = Constraint.parse(expression);
            }
            return Optional.empty();
        } catch (Constraint.Malformed malformed) {
            return Optional.of("invalid constraint: " + malformed.getMessage());
        }
    }

    /// Returns an error message if the secret with a moving address's failover webhook is missing, malformed, or
    /// accessible to deployers.
    private static Optional<String> validateHookSecret(String name, View view) {
        if (name.isEmpty()) {
            return Optional.empty();
        }
        Optional<Secret> secret = view.secretNamed(name);
        if (secret.isEmpty()) {
            return Optional.of(
                    "the hook's secret does not exist: create it with `docker secret create NAME FILE`, and give its name");
        }
        if (!secret.get().isOfDeployer() && !Stacks.of(secret.get(), view).isEmpty()) {
            return Optional.of(
                    "secret %s belongs to a stack, whose deployers could read it: create one with `docker secret create NAME FILE`"
                            .formatted(name));
        }
        return secret.get().isOfDeployer()
                ? Optional.of("secret %s is a deployer's: create the hook's secret yourself".formatted(name))
                : HookTemplate.of(secret.get())
                        .validate()
                        .map(reason -> "secret %s describes no request: %s".formatted(name, reason));
    }

    /// Returns an error message if no running node could take the moving address.
    private static Optional<String> checkCandidatesExist(MovingAddress requested, View view) {
        if (view.nodes().all().stream()
                .allMatch(node ->
                        AddressCandidates.findSourceAddress(requested, node).isEmpty())) {
            String nodeSubnets = view.nodes().all().stream()
                    .flatMap(node -> node.addressReport().interfaces().stream())
                    .flatMap(cidr -> Subnet.parse(cidr)
                            .map(Subnet::toString)
                            .or(() -> Ipv6Subnet.parse(cidr).map(Ipv6Subnet::toString))
                            .stream())
                    .distinct()
                    .limit(8)
                    .collect(Collectors.joining(", "));
            return Optional.of(
                    "address %s is outside the nodes' subnets (%s), or no address for a host there: choose a free one inside, or give --hook if a provider routes it"
                            .formatted(requested.address(), nodeSubnets));
        }
        return AddressCandidates.of(requested, view).stream().allMatch(Node::isDown)
                ? Optional.of(
                        "no node can hold %s: each one in its subnet is down, is drained, or fails a constraint%s"
                                .formatted(
                                        requested.address(),
                                        requested.hook().isEmpty()
                                                ? ""
                                                : ", or lacks a label that the hook names. Workers count only with --hook-on-workers"))
                : Optional.empty();
    }

    /// Validates and stores a new moving address, with an unused VRRP router ID.
    static Response add(Command.AddAddress command, Turn turn) {
        MovingAddress requested = command.address().withProtectedHook();
        Optional<Response> refusal = validateAdd(requested, turn.view());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        List<MovingAddress> all = new ArrayList<>(turn.view().movingAddresses());
        int routerId = IntStream.range(0, 255)
                .mapToObj(step -> (FIRST_ROUTER_ID - 1 + step) % 255 + 1)
                .filter(id -> all.stream().noneMatch(known -> known.routerId() == id))
                .min(Comparator.comparing(command.foreignRouterIds()::contains))
                .orElseThrow();
        all.add(requested.withRouterId(routerId));
        return store(all, turn);
    }

    /// Returns a "not found" response if the swarm has no such moving address to remove.
    public static Optional<Response> checkExists(String address, View view) {
        return view.movingAddresses().stream().anyMatch(known -> known.address().equals(address))
                ? Optional.empty()
                : Optional.of(new Response.Missing("there is no moving address %s: see `panal address ls`"
                        .formatted(Printable.line(address, 64))));
    }

    /// Removes a moving address from the swarm, or responds with "not found".
    static Response remove(Command.RemoveAddress command, Turn turn) {
        List<MovingAddress> rest = turn.view().movingAddresses().stream()
                .filter(known -> !known.address().equals(command.address()))
                .toList();
        return checkExists(command.address(), turn.view()).orElseGet(() -> store(rest, turn));
    }

    /// Replaces the swarm's list of moving addresses, and returns a success response.
    private static Response store(List<MovingAddress> all, Turn turn) {
        Cluster cluster = turn.view().cluster().orElseThrow();
        turn.put(cluster.withMovingAddresses(all));
        return Responses.success(cluster.id());
    }
}
