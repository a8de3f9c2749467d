package io.panal.web.play;

import io.panal.machines.model.MachineName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What is known about the swarms of a playground session, and which of them the map and the dashboard show.
///
/// The shown swarm stays while one of its managers exists, even a manager that is off or has no majority.
///
/// @param machines what each machine has last said about itself
/// @param responding the swarms for which a manager has responded in the last poll
/// @param selected the shown swarm, as last read
/// @param changeCount how often the shown swarm has ended, or has been replaced by another
record SessionSwarms(
        Map<MachineName, Standing> machines, List<Swarm> responding, Optional<Swarm> selected, int changeCount) {
    /// The knowledge before the first poll.
    static final SessionSwarms NONE = new SessionSwarms(Map.of(), List.of(), Optional.empty(), 0);

    SessionSwarms {
        machines = Map.copyOf(machines);
        responding = List.copyOf(responding);
    }

    /// What a machine says about itself.
    ///
    /// @param role `manager` or `worker`; empty outside a swarm
    /// @param nodeId the ID of the machine's node; empty outside a swarm
    /// @param ports the ports that the machine's containers publish
    record Standing(String role, String nodeId, Set<Integer> ports) {
        /// The standing of a machine of which nothing is known.
        static final Standing UNKNOWN = new Standing("", "", Set.of());

        Standing {
            ports = Set.copyOf(ports);
        }

        boolean isManager() {
            return role.equals("manager");
        }
    }

    /// An entry of a swarm's list of nodes.
    record Node(String id, String hostname, String role) {
        Standing standing() {
            return new Standing(role, id, Set.of());
        }
    }

    /// A swarm, as one of its managers has listed it.
    ///
    /// @param manager the machine that has responded
    /// @param nodes all nodes, also those that have left and are still listed
    /// @param leaderId the ID of the leader's node; empty if the list names none
    /// @param ports the ports that the services publish
    record Swarm(MachineName manager, List<Node> nodes, String leaderId, Set<Integer> ports) {
        Swarm {
            nodes = List.copyOf(nodes);
            ports = Set.copyOf(ports);
        }

        boolean contains(Standing machine) {
            return nodes.stream().anyMatch(node -> node.id().equals(machine.nodeId()));
        }

        /// Returns whether both are readings of one swarm. A node's ID is new in each swarm that it joins.
        boolean isSameAs(Swarm other) {
            return nodes.stream().map(Node::standing).anyMatch(other::contains);
        }
    }

    /// Returns the knowledge after a poll.
    ///
    /// @param standings the standings of the machines that have responded; the others keep their last ones
    SessionSwarms afterPoll(Map<MachineName, Standing> standings, List<Swarm> swarms) {
        var all = new HashMap<>(machines);
        all.putAll(standings);
        Optional<Swarm> next = selected.flatMap(
                        old -> swarms.stream().filter(old::isSameAs).findFirst())
                .or(() -> selected.filter(
                        old -> all.values().stream().anyMatch(machine -> machine.isManager() && old.contains(machine))))
                .or(() -> swarms.stream().findFirst())
                .or(() -> selected.filter(old -> all.values().stream().anyMatch(old::contains)));
        return new SessionSwarms(all, swarms, selected, changeCount).withShown(next);
    }

    /// Returns a copy that shows another swarm, or a newer reading of the same.
    SessionSwarms withShown(Optional<Swarm> next) {
        boolean isChange =
                selected.filter(old -> next.filter(old::isSameAs).isEmpty()).isPresent();
        return new SessionSwarms(machines, responding, next, changeCount + (isChange ? 1 : 0));
    }

    /// Returns the knowledge after a machine's removal.
    SessionSwarms without(MachineName removed) {
        var left = new HashMap<>(machines);
        left.remove(removed);
        List<Swarm> swarms = responding.stream()
                .filter(swarm -> !swarm.manager().equals(removed))
                .toList();
        return new SessionSwarms(left, swarms, selected, changeCount).afterPoll(Map.of(), swarms);
    }

    /// Returns what a machine has last said about itself or, if it has never responded, what a manager says.
    Standing standingOf(MachineName name) {
        return Optional.ofNullable(machines.get(name))
                .or(() -> responding.stream()
                        .flatMap(swarm -> swarm.nodes().stream())
                        .filter(node -> node.hostname().equals(name.text()))
                        .map(Node::standing)
                        .findFirst())
                .orElse(Standing.UNKNOWN);
    }

    /// Returns `manager`, `worker`, or an empty string outside a swarm.
    String roleOf(MachineName name) {
        return standingOf(name).role();
    }

    /// Returns a machine's swarm, if a manager has responded for it in the last poll.
    Optional<Swarm> respondingSwarmOf(MachineName name) {
        return responding.stream()
                .filter(swarm -> swarm.contains(standingOf(name)))
                .findFirst();
    }

    boolean isLeader(MachineName name) {
        return respondingSwarmOf(name)
                .filter(swarm -> swarm.leaderId().equals(standingOf(name).nodeId()))
                .isPresent();
    }

    /// Returns whether the machine belongs to the shown swarm.
    boolean isShown(MachineName name) {
        return selected.filter(swarm -> swarm.contains(standingOf(name))).isPresent();
    }

    /// Returns whether the machine manages the shown swarm; while none is shown, whether it may manage any.
    boolean isShownManager(MachineName name) {
        boolean isManager = standingOf(name).isManager();
        return selected.isEmpty() ? isManager || !machines.containsKey(name) : isManager && isShown(name);
    }

    /// Returns the sorted ports of a machine's containers and of its swarm's services. Without a majority nobody
    /// lists the services, but their ports still respond.
    List<Integer> portsOf(MachineName name) {
        Stream<Integer> ofServices =
                respondingSwarmOf(name).or(() -> selected.filter(swarm -> swarm.contains(standingOf(name)))).stream()
                        .flatMap(swarm -> swarm.ports().stream());
        return Stream.concat(standingOf(name).ports().stream(), ofServices)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the manager that has responded for the shown swarm in the last poll.
    Optional<MachineName> manager() {
        return selected.filter(responding::contains).map(Swarm::manager);
    }

    /// Returns one manager of each responding swarm that is not shown.
    List<MachineName> otherManagers() {
        return responding.stream()
                .filter(swarm -> selected.filter(swarm::isSameAs).isEmpty())
                .map(Swarm::manager)
                .sorted(Comparator.comparing(MachineName::text))
                .toList();
    }
}
