package io.panal.core.health;

import io.panal.api.model.AddressReport;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.reason.AddressText;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.StoredSentences;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Derives the status and problems of a moving (floating) IP address from the nodes' reports. Only reports from
/// the address's VRRP group count.
final class AddressProblems {
    /// The delay before reporting that no node has a moving address, or that a node has an error. Exceeds
    /// keepalived's startup and a failover.
    private static final Duration GRACE = Duration.ofSeconds(10);

    /// The nodes' heartbeat interval if the swarm sets none.
    private static final Duration DEFAULT_HEARTBEAT = Duration.ofSeconds(5);

    /// The moving address being diagnosed.
    private final MovingAddress address;
    /// The swarm's settings, which supply the heartbeat interval and the time of the last change.
    private final Cluster cluster;
    /// The nodes in the moving address's VRRP group, including currently ineligible nodes.
    private final List<Node> vrrpGroup;
    /// The nodes that are eligible to take the moving address, whether up or down.
    private final List<Node> candidates;
    /// The nodes that are eligible to take the moving address, and are not down.
    private final List<Node> liveCandidates;
    /// The nodes that currently have the moving address, newest last; normally exactly one.
    private final List<Node> holders;

    /// A fault of a moving address, reported after a grace period.
    ///
    /// @param condition the condition, whose cause does not name the address yet
    /// @param witnesses the nodes that must stay unchanged for `grace` before the fault is reported
    /// @param culprit the node whose own problem explains the fault
    private record Fault(Finding condition, List<Node> witnesses, Duration grace, Optional<Node> culprit) {}

    AddressProblems(MovingAddress address, View view) {
        this.address = address;
        cluster = view.cluster().orElseThrow();
        vrrpGroup = AddressCandidates.group(address, view);
        candidates = AddressCandidates.of(address, view);
        liveCandidates = candidates.stream().filter(node -> !node.isDown()).toList();
        holders = findHolders();
    }

    /// Returns the current problems of all moving addresses in the swarm.
    static List<Problem> of(Observation observation) {
        return observation.view().movingAddresses().stream()
                .flatMap(address -> new AddressProblems(address, observation.view()).problems(observation).stream())
                .toList();
    }

    /// Returns the nodes that currently have the moving address, with the most recent holder last.
    ///
    /// The result may be a node whose daemon is down. That node is assumed to keep the address while another node
    /// stays in VRRP's backup state, which shows that advertisements still arrive.
    private List<Node> findHolders() {
        List<Node> claiming = vrrpGroup.stream()
                .filter(node -> reportedState(node).heldSince().isPresent())
                .sorted(Comparator.comparing(
                        node -> reportedState(node).heldSince().orElseThrow()))
                .toList();
        List<Node> ready = claiming.stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
        if (!ready.isEmpty()
                || liveCandidates.stream().noneMatch(node -> reportedState(node).isReady())) {
            return ready;
        }
        return Stream.concat(claiming.reversed().stream(), vrrpGroup.stream().filter(Node::isDown))
                .limit(1)
                .toList();
    }

    /// Returns a node's last reported VRRP state for the moving address; not ready if unreported.
    private AddressReport.State reportedState(Node node) {
        return node.addressReport()
                .stateOf(address.address())
                .orElseGet(() -> new AddressReport.State(address.address(), Optional.empty(), false, ""));
    }

    /// Summarizes the moving address for the API: current node, eligible nodes and faults.
    AddressStatus status() {
        Optional<Node> holder = holders.reversed().stream().findFirst();
        boolean isStarting = liveCandidates.stream()
                .map(this::reportedState)
                .anyMatch(state -> !state.isReady() && state.error().isEmpty());
        String faults = faults().stream()
                .map(fault -> fault.condition().cause().sentence())
                .collect(Collectors.joining("; "));
        String healthyStatus = isStarting ? "starting" : "ok";
        return new AddressStatus(
                address.address(),
                holder.map(Node::hostname).orElse(""),
                holder.flatMap(node -> reportedState(node).heldSince()),
                liveCandidates.stream().map(Node::hostname).sorted().toList(),
                address.constraints(),
                address.hook(),
                !isStarting
                        && holders.size() == 1
                        && reportedState(holders.getFirst()).isReady(),
                faults.isEmpty() ? healthyStatus : faults);
    }

    /// Returns the problems to report for a moving address. A fault is reported only after a grace period. Also
    /// reports if workers could get the secret of the failover webhook.
    private List<Problem> problems(Observation observation) {
        var object = new Problem.Subject("address", address.address(), address.address());
        List<Problem> found = new ArrayList<>();
        if (address.exposesHook()) {
            found.add(Problem.of(object, describeExposedHook(observation)));
        }
        for (Fault fault : faults()) {
            Instant since = fault.witnesses().stream()
                    .map(node -> node.meta().updatedAt())
                    .reduce(cluster.meta().updatedAt(), BinaryOperator.maxBy(Comparator.naturalOrder()));
            if (fault.grace().isZero() || observation.hasLasted(since, fault.grace())) {
                Reason cause = AddressText.OF_ADDRESS.with(
                        address.address(), fault.condition().cause());
                found.add(
                        Problem.of(object, fault.condition().withCause(cause).withSince(observation.toWallClock(since)))
                                .withRootCause(fault.culprit()));
            }
        }
        return found;
    }

    /// Reports that workers can receive the secret of a moving address's failover webhook.
    ///
    /// Affects addresses created by Panal 0.3.0. An upgrade keeps workers eligible, because the address might
    /// otherwise lose its node.
    private Finding describeExposedHook(Observation observation) {
        List<Node> workers =
                candidates.stream().filter(node -> !node.isManager()).toList();
        return new Finding(
                Kind.NETWORKS,
                "hook",
                workers.isEmpty() ? Condition.Severity.NOTE : Condition.Severity.WARNING,
                observation.toWallClock(cluster.meta().updatedAt()),
                AddressText.OF_ADDRESS.with(
                        address.address(),
                        workers.isEmpty()
                                ? AddressText.HOOK_MAY_BE_EXPOSED.with()
                                : AddressText.HOOK_EXPOSED.with(names(workers))),
                AddressText.ADD_ADDRESS_AGAIN.with());
    }

    /// Lists everything wrong with the moving address, such as no active node, several active nodes, or blocked
    /// ports.
    private List<Fault> faults() {
        List<Fault> found = new ArrayList<>();
        Optional<Node> lost = candidates.stream().filter(Node::isDown).findFirst();
        if (holders.isEmpty()) {
            Finding none = liveCandidates.isEmpty()
                    ? Finding.critical(Kind.NETWORKS, AddressText.NO_CANDIDATE.with(), addCandidateRemedy(lost))
                    : Finding.critical(
                            Kind.NETWORKS,
                            AddressText.NO_HOLDER_AMONG.with(names(liveCandidates)),
                            AddressText.READ_ADDRESS_LOG.with(address.address()));
            found.add(new Fault(
                    none.withSubject("holder"),
                    candidates,
                    liveCandidates.isEmpty() ? Duration.ZERO : GRACE,
                    liveCandidates.isEmpty() ? lost : Optional.empty()));
        }
        if (holders.size() > 1) {
            Finding several = Finding.critical(
                    Kind.NETWORKS,
                    AddressText.SEVERAL_HOLDERS.with(holders.size(), names(holders)),
                    AddressText.ALLOW_VRRP.with());
            // A holder that has lost its power counts as ready until its heartbeats are missed.
            Duration heartbeat = cluster.spec()
                    .dispatcher()
                    .heartbeatPeriod()
                    .filter(Duration::isPositive)
                    .orElse(DEFAULT_HEARTBEAT);
            found.add(new Fault(several.withSubject("holders"), holders, heartbeat.multipliedBy(4), Optional.empty()));
        }
        liveCandidates.stream()
                .filter(node -> !reportedState(node).error().isEmpty())
                .map(this::nodeErrorFault)
                .forEach(found::add);
        liveCandidates.stream().flatMap(this::blockedPorts).forEach(found::add);
        // Several holders see each other's MACs.
        if (holders.size() == 1) {
            findAddressConflict(holders.getFirst()).ifPresent(found::add);
        }
        if (liveCandidates.size() == 1) {
            Finding single = Finding.warning(
                    Kind.NETWORKS, AddressText.SINGLE_CANDIDATE.with(names(liveCandidates)), addCandidateRemedy(lost));
            found.add(new Fault(single.withSubject("candidates"), vrrpGroup, Duration.ZERO, lost));
        }
        return found;
    }

    /// Returns a fault for each proxy port that is blocked by the firewall of a node eligible for the moving
    /// address. Port 80 is ignored if blocked on all such nodes, as in an HTTPS-only setup.
    private Stream<Fault> blockedPorts(Node node) {
        return reportedState(node).blockedPorts().stream()
                .filter(blocked -> blocked.isHttps()
                        || !liveCandidates.stream()
                                .allMatch(other -> reportedState(other).blocks(blocked.port())))
                .map(blocked -> {
                    Reason cause = CommonText.ON_NODE.with(node.hostname(), blocked.describe());
                    Reason remedy = AddressText.OPEN_ADDRESS_PORT.with();
                    Finding what = holders.contains(node) && blocked.isHttps()
                            ? Finding.critical(Kind.NETWORKS, cause, remedy)
                            : Finding.warning(Kind.NETWORKS, cause, remedy);
                    return new Fault(
                            what.withSubject(node.id().value() + ":" + blocked.port()),
                            List.of(node),
                            Duration.ZERO,
                            Optional.empty());
                });
    }

    /// Returns a fault if the node with the moving address has detected another host using that address.
    private Optional<Fault> findAddressConflict(Node holder) {
        Reason remedy = AddressText.RESOLVE_CONFLICT.with();
        return reportedState(holder)
                .describeConflict()
                .map(StoredSentences::recover)
                .map(cause -> Finding.critical(Kind.NETWORKS, cause, remedy).withSubject("conflict"))
                .map(what -> new Fault(what, List.of(holder), Duration.ZERO, Optional.empty()));
    }

    /// Converts a node's error about the moving address to a fault, which is critical if the node has the address.
    private Fault nodeErrorFault(Node node) {
        Reason cause =
                CommonText.ON_NODE.with(node.hostname(), reportedState(node).error());
        Reason remedy = Remedy.REMOVE_PROXY_CAUSE.with();
        Finding condition = holders.contains(node)
                ? Finding.critical(Kind.NETWORKS, cause, remedy)
                : Finding.warning(Kind.NETWORKS, cause, remedy);
        return new Fault(condition.withSubject(node.id().value()), List.of(node), GRACE, Optional.empty());
    }

    /// Returns advice on making another node available for the moving address: start, activate or add a node.
    private Reason addCandidateRemedy(Optional<Node> lost) {
        Reason addition = address.constraints().stream()
                .map(Reason::plain)
                .reduce(AddressText.BOTH_CONSTRAINTS::with)
                .map(AddressText.ADD_CONSTRAINED_CANDIDATE::with)
                .orElse(AddressText.ADD_CANDIDATE.with());
        return lost.map(node -> AddressText.START_CANDIDATE.with(node.hostname()))
                .or(() -> vrrpGroup.stream()
                        .filter(node -> !candidates.contains(node))
                        .findFirst()
                        .map(node -> CommonText.RUN.with("docker node update --availability active " + node.id())))
                .orElse(address.hook().isEmpty() ? addition : AddressText.WITH_HOOK_LABELS.with(addition));
    }

    /// Formats the nodes' hostnames as an abbreviated list for a message.
    private static Reason names(List<Node> nodes) {
        return Problems.summarizeNames(nodes.stream().map(Node::hostname).toList());
    }
}
