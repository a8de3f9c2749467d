package io.panal.node.health;

import static java.lang.System.Logger.Level.DEBUG;

import io.panal.api.model.AddressReport;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.consensus.log.Member;
import io.panal.containers.watch.CpuWatch;
import io.panal.containers.watch.DiskWatch;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.health.ConditionHistory;
import io.panal.core.health.LostLeader;
import io.panal.core.health.Problems;
import io.panal.core.health.TrafficStatus;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.Candidacy;
import io.panal.core.member.NodeFacts;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.Halt;
import io.panal.manager.runtime.HealthLink;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.ManagerRuntime;
import io.panal.network.dataplane.PeerProbes;
import io.panal.node.swarm.NodeDescription;
import io.panal.node.swarm.Swarm;
import io.panal.node.swarm.SwarmNode;
import io.panal.proxy.keepalived.MovingAddresses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Builds this node's health diagnosis from the host's conditions, the node's swarm membership and the leader's
/// list of problems.
public final class NodeHealth implements HealthLink, Diagnosis.Source, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeHealth.class.getName());

    /// The timeout of a request to the leader, which is longer than an election.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration TEST_ALERT_TIMEOUT = Duration.ofSeconds(40);
    /// The time for which an internal operation may hang before the daemon exits. Operations whose duration
    /// depends on the host's data are exempt.
    private static final Duration FATAL_STALL = Duration.ofMinutes(10);

    /// Manages the moving addresses on this node.
    private final MovingAddresses addresses;
    /// Terminates the daemon with the given reason.
    private final Consumer<String> onFatalError;
    /// Tracks how long swarm membership faults, such as a lost leader, have lasted.
    private final ConditionHistory membershipHistory = new ConditionHistory();
    /// The monotonic clock for measuring how long a fault has lasted.
    private final Stopwatch uptime = Stopwatch.start();
    /// The host's health monitors; empty before [#start].
    private volatile Optional<Monitors> running = Optional.empty();
    /// The latest information about peer nodes and the clock offset from the leader.
    private volatile Surroundings surroundings = Surroundings.NONE;

    /// Supplies the Engine API's health warnings, such as an unwritable audit log.
    private volatile Supplier<List<Condition>> engineConditions = List::of;
    /// The callback for a possible change of the swarm's user accounts.
    private volatile Runnable usersChanged = () -> {};

    /// The node and the host monitors, which exist only after [NodeHealth#start].
    private record Monitors(SwarmNode node, HostChecks checks, DiskWatch disks, CpuWatch cpus) {}

    /// Creates the health service, which checks nothing before [#start].
    ///
    /// @param onFatalError the callback that terminates the process, with the reason
    public NodeHealth(MovingAddresses addresses, Consumer<String> onFatalError) {
        this.addresses = addresses;
        this.onFatalError = onFatalError;
    }

    /// Starts the periodic health checks of the host, and the handling of this node's moving addresses.
    public void start(WatchedHost host, SwarmNode node) {
        host.proxy().watchSwarmContact(node::session, () -> surroundings);
        var directories = host.options().directories();
        var disks = new DiskWatch(host.containers(), directories.data(), directories.run());
        var cpus = new CpuWatch(host.containers(), directories.cgroupParent());
        var all = host.checks(node, () -> surroundings, disks, cpus);
        all.put(Kind.DAEMON, () -> engineConditions.get());
        var checks = new HostChecks(all, node::reportConditions);
        running = Optional.of(new Monitors(node, checks, disks, cpus));
        checks.start();
        addresses.start(() -> node.session() == NodeFacts.Session.OPEN, () -> surroundings, node::reportConditions);
    }

    @Override
    public AddressReport addresses() {
        return addresses.report();
    }

    @Override
    public void onNodeRemoved() {
        addresses.submitOrders(List.of(), false);
    }

    /// Includes the Engine API's problems in this node's health checks. This is a separate step because the engine
    /// is created after the checks have started.
    ///
    /// @param onUsersChanged the callback for when the users in a manager's state may have changed; must not block
    public void watchEngine(Supplier<List<Condition>> conditions, Runnable onUsersChanged) {
        engineConditions = conditions;
        usersChanged = onUsersChanged;
    }

    @Override
    public List<Condition> conditions() {
        List<Condition> found = new ArrayList<>();
        List<StallMonitor.Stall> late = StallMonitor.findStalls();
        running.ifPresent(started -> {
            started.disks().findStall().ifPresent(found::add);
            found.addAll(started.checks().conditions());
            if (!late.isEmpty() && found.stream().map(Condition::subject).noneMatch(Condition.STALL::equals)) {
                started.cpus().causeOfDelays().ifPresent(found::add);
            }
        });
        late.forEach(work -> found.add(conditionOf(work)));
        return found;
    }

    /// Converts a stalled operation of the daemon to a critical health condition. Terminates the daemon if the
    /// stall has exceeded [#FATAL_STALL].
    private Condition conditionOf(StallMonitor.Stall late) {
        if (late.longest().compareTo(FATAL_STALL) > 0
                && !List.of("membership", "checks").contains(late.worker())) {
            onFatalError.accept("%s: %s has taken %s".formatted(late.worker(), late.operation(), late.longest()));
        }
        long seconds = late.limit().toSeconds();
        Condition found = switch (late.worker()) {
            case ManagerRuntime.ACTOR_WORKER ->
                Condition.critical(
                        Kind.LEADER, RuntimeText.TURN_SLOW.format(seconds), RuntimeText.SPEED_UP_LEADER.format());
            case ManagerRuntime.COMMIT_WORKER ->
                Condition.critical(
                        Kind.LEADER, RuntimeText.COMMIT_SLOW.format(seconds), RuntimeText.CHECK_MANAGER_DISKS.format());
            default ->
                Condition.critical(
                        Kind.DAEMON,
                        RuntimeText.DAEMON_SLOW.format(late.operation(), seconds, late.worker()),
                        Remedy.CHECK_LOAD.text());
        };
        return found.withSubject(late.worker()).withSince(late.since());
    }

    @Override
    public void onSurroundingsChanged(Surroundings next) {
        surroundings = next;
        running.ifPresent(started -> started.checks().requestCheck());
    }

    @Override
    public void onManagerStarted(ManagerRole role) {
        var leader = new LeaderHealth(role, this::conditions);
        role.setHealthResponder(request -> HealthRequest.respond(request, leader::reply));
        Runnable follow = () -> {
            leader.startMissingSenders();
            if (role.view().hasUsers()) {
                usersChanged.run();
            }
        };
        role.onLeaderChange(follow);
        Runnable _ = role.state().watch((_, _, _) -> follow.run());
    }

    @Override
    public Diagnosis diagnose(boolean isFresh, boolean withConditions) throws IOException, InterruptedException {
        Monitors started = running.orElseThrow();
        if (isFresh) {
            started.checks().checkAndWait();
        }
        SwarmStanding _ = started.node().standing();
        var self = new Problem.Subject("node", started.node().membership().nodeId(), NodeDescription.hostname());
        Optional<ManagerRole> votingRole = votingManager(started.node());
        Optional<HealthRequest.Reply> swarmProblems =
                votingRole.isEmpty() ? Optional.empty() : fetchSwarmProblems(votingRole.get(), withConditions);
        List<Condition> roleConditions = List.of();
        if (swarmProblems.isEmpty()) {
            roleConditions = membershipConditions(
                    started.node(),
                    votingRole.isPresent() && votingManager(started.node()).isPresent()
                            ? votingRole
                            : Optional.empty());
        }
        synchronized (membershipHistory) {
            roleConditions = membershipHistory.update(roleConditions, Instant.now(), uptime.elapsed());
        }
        return swarmProblems.isPresent()
                ? new Diagnosis(
                        "swarm",
                        self,
                        Problems.withLocalConditions(swarmProblems.get().problems(), self, conditions()),
                        swarmProblems.get().conditions())
                : new Diagnosis(
                        "node",
                        self,
                        Problems.ofNode(
                                self,
                                Stream.concat(conditions().stream(), roleConditions.stream())
                                        .toList()),
                        List.of());
    }

    /// Returns the node's manager role if the node is a voting Raft member.
    private static Optional<ManagerRole> votingManager(SwarmNode node) {
        return node.manager().filter(role -> role.memberStatus() == NodeFacts.Member.LISTED);
    }

    /// Requests the swarm's problems from the leader, with retries; empty if there is no leader or no response in
    /// time.
    private static Optional<HealthRequest.Reply> fetchSwarmProblems(ManagerRole role, boolean withConditions)
            throws InterruptedException {
        for (Deadline end = Deadline.after(LEADER_TIMEOUT); !end.isOver(); Thread.sleep(100)) {
            try {
                return new HealthRequest.ListProblems(withConditions)
                        .sendTo(request -> role.queryLeaderHealth(request, end.remaining()));
            } catch (IOException lost) {
                LOG.log(DEBUG, () -> "the leader did not list the problems reason=" + lost.getMessage());
            }
        }
        return Optional.empty();
    }

    /// Explains why this node cannot report the swarm's health, such as a lost leader or a locked swarm. Returns
    /// an empty list if the node's role normally has no such report.
    private static List<Condition> membershipConditions(SwarmNode node, Optional<ManagerRole> voter) {
        if (voter.isPresent()) {
            ManagerRole role = voter.get();
            return List.of(role.leader()
                    .flatMap(role.view().nodes()::find)
                    .map(leader -> Condition.critical(
                            Kind.LEADER,
                            RuntimeText.LEADER_SILENT.format(leader.hostname()),
                            RuntimeText.RUN_DOCTOR_THERE.format()))
                    .orElseGet(() -> diagnoseLostLeader(role)));
        }
        Swarm.Membership membership = node.membership();
        Optional<Halt> halt = node.manager().flatMap(ManagerRole::halt);
        if (halt.filter(stop -> stop.cause() == Halt.Cause.FULL_DISK).isPresent()) {
            return List.of(Condition.critical(
                    Kind.MEMBERSHIP,
                    RuntimeText.NO_VOTE.format(halt.get().reason()),
                    RuntimeText.REPAIR_THAT_DISK.format()));
        }
        Optional<String> reason = switch (membership.state()) {
            case "error", "locked" -> Optional.of(membership.error());
            case "pending" -> Optional.of(RuntimeText.NOT_ADMITTED.format());
            default -> node.problem();
        };
        String remedy = membership.state().equals("locked")
                ? CommonText.RUN.format("docker swarm unlock")
                : RuntimeText.SEE_MEMBERSHIP.format();
        return reason.map(cause -> List.of(Condition.critical(Kind.MEMBERSHIP, cause, remedy)))
                .orElse(List.of());
    }

    /// Probes the other managers in parallel, and returns a condition that explains why there is no leader.
    private static Condition diagnoseLostLeader(ManagerRole role) {
        View view = role.view();
        Map<String, Candidacy.ProbeResult> managers = new ConcurrentSkipListMap<>();

        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Member member : role.consensus().members()) {
                String address = member.address();
                String name = view.nodes()
                        .find(new Id<>(member.nodeId()))
                        .map(node -> "%s (%s)".formatted(node.hostname(), address))
                        .orElse(address);
                int colon = address.lastIndexOf(':');
                if (!member.id().equals(role.consensus().self().id())) {
                    scope.execute(() -> managers.put(
                            name,
                            PeerProbes.probeTcpPort(
                                    address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))));
                }
            }
        }
        return LostLeader.of(managers);
    }

    @Override
    public byte[] scaling(Id<Service> service) throws IOException, InterruptedException {
        return askLeader(new HealthRequest.ShowScaling(service), LEADER_TIMEOUT)
                .scaling()
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<TrafficStatus> traffic(String service) throws IOException, InterruptedException {
        return askLeader(new HealthRequest.ShowTraffic(service), LEADER_TIMEOUT).traffic();
    }

    /// Sends a health request to the leader, or fails with 503 without a leader.
    private HealthRequest.Reply askLeader(HealthRequest question, Duration timeout)
            throws IOException, InterruptedException {
        SwarmNode node = running.orElseThrow().node();
        View _ = node.view();
        Optional<ManagerRole> role = node.manager();
        Optional<HealthRequest.Reply> reply = role.isEmpty()
                ? Optional.empty()
                : question.sendTo(request -> role.get().queryLeaderHealth(request, timeout));
        return reply.orElseThrow(() -> new HttpRefusal(503, Responses.NO_LEADER.why()));
    }

    @Override
    public void testAlert(String receiver) throws IOException, InterruptedException {
        String error = askLeader(new HealthRequest.TestReceiver(receiver), TEST_ALERT_TIMEOUT)
                .error();
        if (!error.isEmpty()) {
            throw new HttpRefusal(502, error);
        }
    }

    @Override
    public void close() {
        running.ifPresent(started -> started.checks().close());
    }
}
