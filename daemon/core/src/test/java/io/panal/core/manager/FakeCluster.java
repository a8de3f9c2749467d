package io.panal.core.manager;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Voters;
import io.panal.core.decision.DecisionTexts;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.store.Batch;
import io.panal.core.store.LogEntries;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A test cluster that runs the real [Manager] with fake nodes and an in-memory Raft log, in virtual time on a
/// single thread.
final class FakeCluster {
    static final Id<Node> MANAGER = new Id<>("node0");

    /// The simulated outcome of the next proposed batch. `UNHEARD` commits the batch without notifying the leader.
    enum CommitOutcome {
        COMMITTED,
        LOST,
        UNHEARD
    }

    CommitOutcome nextCommitOutcome = CommitOutcome.COMMITTED;
    /// The reason for which the log refuses every batch; empty while it accepts them.
    String refusal = "";

    int batchChangesMax = Integer.MAX_VALUE;
    int entryBytesMax = LogEntries.BYTES_MAX;
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    Manager manager = new Manager();

    /// The membership report that each node sends when reconnecting; empty for no report.
    Optional<Membership.Report> membershipReport = Optional.empty();

    View view = View.EMPTY;
    Map<Id<Service>, String> quarantined = Map.of();
    Optional<Standstill> standstill = Optional.empty();
    Map<RouteTraffic.Key, RouteHistory> traffic = Map.of();
    Consumer<Quarantine.Fault> onContainedFault = fault -> {
        throw new AssertionError(fault.subject(), fault.cause());
    };
    final SortedMap<Id<Node>, FakeNode> nodes = new TreeMap<>();
    final List<Batch> log = new ArrayList<>();
    final List<ManagerEffect> effects = new ArrayList<>();
    Consumer<View> onCommit = _ -> {};
    private final Deque<ManagerEvent> events = new ArrayDeque<>();
    private final SortedMap<Long, Response> responses = new TreeMap<>();
    private long requestCount;
    private long termCount;
    private long sessionCount;
    private long serviceCount;

    /// Creates a cluster with a single manager, which is the leader and also runs tasks.
    ///
    /// @param workers the number of nodes in addition to the manager
    static FakeCluster of(int workers) {
        return of(workers, new Manager());
    }

    static FakeCluster of(int workers, Manager manager) {
        FakeCluster cluster = new FakeCluster();
        cluster.manager = manager;
        cluster.startNewTerm();
        cluster.submit(new Command.CreateCluster(
                new Cluster(
                        new Id<>("cluster"),
                        Meta.UNSTAMPED,
                        Cluster.ClusterSpec.DEFAULT,
                        new Cluster.RootCa(
                                "",
                                "",
                                new Cluster.JoinTokens("w", "m"),
                                new Node.TlsInfo("", "", ""),
                                Optional.empty(),
                                ""),
                        new Cluster.Addressing(List.of(), 24, 4789),
                        Optional.empty()),
                Node.create(MANAGER, Node.Role.MANAGER, "192.168.0.1").withManagerAddress("192.168.0.1:2377")));
        cluster.connectNode(MANAGER, "192.168.0.1", Map.of());
        for (int i = 1; i <= workers; i++) {
            Id<Node> id = new Id<>("node" + i);
            cluster.submit(new Command.AdmitNode(id, Node.Role.WORKER, "192.168.0." + (i + 1), Optional.empty()));
            cluster.connectNode(id, "192.168.0." + (i + 1), Map.of());
        }
        cluster.settle();
        return cluster;
    }

    void startNewTerm() {
        termCount++;
        deliver(new ManagerEvent.MembersSeen(Voters.of(List.of(MANAGER))));
        deliver(new ManagerEvent.Led(termCount, view, MANAGER, 42 + termCount));
    }

    /// Simulates a leader failover. The new leader has only the committed state, and all nodes that are up
    /// reconnect.
    void changeLeader() {
        settle();
        manager = new Manager();
        startNewTerm();
        for (FakeNode node : List.copyOf(nodes.values())) {
            if (node.isUp) {
                reconnect(node);
            }
        }
    }

    void connectNode(Id<Node> id, String address, Map<String, String> engineLabels) {
        sessionCount++;
        FakeNode node =
                new FakeNode(id, "session" + sessionCount, address, FakeNode.description("host-" + id, engineLabels));
        nodes.put(id, node);
        deliver(new ManagerEvent.SessionOpened(id, node.session, node.description, address));
    }

    /// Reconnects a node with the TLS information of a new certificate.
    void renewCertificate(Id<Node> id, Node.TlsInfo tls) {
        reconnectWithDescription(id, nodes.get(id).description.withTlsInfo(tls));
    }

    /// Sets the subnets for which a node's host has addresses or routes, and reconnects the node.
    void setHostSubnets(Id<Node> id, List<String> subnets) {
        Node.Description was = nodes.get(id).description;
        reconnectWithDescription(
                id,
                new Node.Description(
                        was.hostname(), was.platform(), was.resources(), was.engine(), was.tlsInfo(), subnets));
    }

    /// Sets the IP addresses of a node's network interfaces, and reconnects the node.
    void setHostAddresses(Id<Node> id, List<String> addresses) {
        Node.Description was = nodes.get(id).description;
        reconnectWithDescription(
                id,
                new Node.Description(
                        was.hostname(),
                        was.platform(),
                        was.resources(),
                        was.engine(),
                        was.tlsInfo(),
                        was.hostSubnets(),
                        addresses,
                        was.transferPort()));
    }

    void reconnectWithDescription(Id<Node> id, Node.Description description) {
        sessionCount++;
        FakeNode next = nodes.get(id).withSession("session" + sessionCount);
        nodes.put(id, next);
        deliver(new ManagerEvent.SessionOpened(id, next.session, description, next.address));
    }

    /// Opens a new session for the same host with the same containers, and reports the status of all tasks.
    ///
    /// @return the fake node that replaces `previous`
    FakeNode reconnect(FakeNode previous) {
        sessionCount++;
        FakeNode node = previous.withSession("session" + sessionCount);
        nodes.put(node.id, node);
        deliver(new ManagerEvent.SessionOpened(
                node.id, node.session, node.description, node.address, membershipReport));
        deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
        return node;
    }

    /// Simulates a jump of the leader's wall clock by the offset `by`, without any elapsed time.
    void jumpClock(Duration by) {
        now = now.plus(by);
        deliver(new ManagerEvent.ClockJumped(by));
    }

    /// Submits a command to the leader, and advances the time until the leader responds.
    Response submit(Command command) {
        requestCount++;
        deliver(new ManagerEvent.Asked(requestCount, command));
        for (int timeout = 0; timeout < 100 && !responses.containsKey(requestCount); timeout++) {
            now = now.plusMillis(20);
            deliver(new ManagerEvent.Woken());
        }
        Response response = responses.get(requestCount);
        if (response == null) {
            throw new IllegalStateException("no answer to " + command);
        }
        return response;
    }

    /// Delivers an event to the manager, and performs the resulting effects until no event is left.
    void deliver(ManagerEvent event) {
        deliverTogether(List.of(event));
    }

    /// Delivers all events before the outcome of any batch that they cause, and performs the resulting effects
    /// until no event is left.
    void deliverTogether(List<ManagerEvent> arrivals) {
        events.addAll(arrivals);
        while (!events.isEmpty()) {
            manager.on(events.remove(), now).forEach(this::perform);
        }
    }

    /// Submits all commands while the first command is being committed, so that the other commands share a batch.
    ///
    /// @return the responses, in the order of the commands
    List<Response> submitConcurrently(List<Command> commands) {
        long before = requestCount;
        for (Command command : commands) {
            requestCount++;
            events.add(new ManagerEvent.Asked(requestCount, command));
        }
        deliver(new ManagerEvent.Woken());
        advance(Duration.ofSeconds(1));
        return List.copyOf(responses.subMap(before + 1, requestCount + 1).values());
    }

    private boolean isTooLarge(Batch batch) {
        return batch.changes().size() > batchChangesMax || LogEntries.write(batch, view).length > entryBytesMax;
    }

    private void perform(ManagerEffect effect) {
        effects.add(effect);
        switch (effect) {
            case ManagerEffect.Propose(long _, long number, Batch batch) -> {
                if (!refusal.isEmpty()) {
                    events.add(new ManagerEvent.Abandoned(number, refusal));
                    return;
                }
                CommitOutcome current = nextCommitOutcome;
                nextCommitOutcome = CommitOutcome.COMMITTED;
                if (current == CommitOutcome.LOST || isTooLarge(batch)) {
                    events.add(
                            current == CommitOutcome.LOST
                                    ? new ManagerEvent.Abandoned(number, "lost")
                                    : new ManagerEvent.TooLarge(number));
                    return;
                }
                Batch logged = LogEntries.read(LogEntries.write(batch, view));
                log.add(logged);
                view = view.after(logged);
                onCommit.accept(view);
                events.add(
                        current == CommitOutcome.UNHEARD
                                ? new ManagerEvent.Abandoned(number, "unheard")
                                : new ManagerEvent.Committed(number, view));
            }
            case ManagerEffect.Reply(long request, Response response) -> responses.put(request, response);
            case ManagerEffect.Assign assign ->
                Optional.ofNullable(nodes.get(assign.node()))
                        .filter(node -> node.session.equals(assign.session()))
                        .ifPresent(node -> {
                            node.onOrders(assign.assignments());
                            if (node.isUp && node.acknowledges) {
                                events.add(new ManagerEvent.Connected(
                                        node.id,
                                        node.session,
                                        assign.assignments().generation()));
                            }
                        });
            case ManagerEffect.Survived(var fault) -> onContainedFault.accept(fault);
            case ManagerEffect.SetAside(var services) -> quarantined = services;
            case ManagerEffect.Stalled(var next) -> standstill = next;
            case ManagerEffect.Counted(var routes) -> traffic = routes;
            case ManagerEffect.EndSession _,
                    ManagerEffect.Grant _,
                    ManagerEffect.Decided _,
                    ManagerEffect.Measured _,
                    ManagerEffect.OfMembers _ -> {}
        }
    }

    /// Runs the nodes and the manager until the cluster is idle, including the timers that are due within a
    /// fraction of a second.
    FakeCluster settle() {
        for (int quiet = 0; quiet < 3; ) {
            boolean isQuiet = true;
            for (FakeNode node : List.copyOf(nodes.values())) {
                var reports = node.isUp ? node.step(now) : List.<io.panal.core.agent.Report>of();
                if (!reports.isEmpty()) {
                    isQuiet = false;
                    deliver(new ManagerEvent.Reported(node.id, node.session, reports));
                }
            }
            now = now.plusMillis(20);
            if (manager.wakeAt().filter(at -> !at.isAfter(now)).isPresent()) {
                deliver(new ManagerEvent.Woken());
                isQuiet = false;
            }
            // Also waits for timers that are due soon.
            isQuiet &= manager.wakeAt()
                    .filter(at -> at.isBefore(now.plusMillis(500)))
                    .isEmpty();
            quiet = isQuiet ? quiet + 1 : 0;
        }
        return this;
    }

    /// Advances the virtual time by at least `duration`, while all nodes that are up send heartbeats and lease
    /// requests.
    FakeCluster advance(Duration duration) {
        Instant end = now.plus(duration);
        while (now.isBefore(end)) {
            settle();
            now = now.plusMillis(500);
            for (FakeNode node : nodes.values()) {
                if (node.isUp) {
                    deliver(new ManagerEvent.HeartbeatReceived(node.id, node.session));
                    node.leaseRequest()
                            .ifPresent(request ->
                                    deliver(new ManagerEvent.LeasesRequested(node.id, node.session, request)));
                }
            }
            if (manager.wakeAt().filter(at -> !at.isAfter(now)).isPresent()) {
                deliver(new ManagerEvent.Woken());
            }
        }
        return settle();
    }

    Response tryCreate(ServiceSpec spec) {
        return submit(createServiceCommand(spec));
    }

    Command createServiceCommand(ServiceSpec spec) {
        serviceCount++;
        return new Command.CreateService(new Id<>("service" + serviceCount), spec, "");
    }

    Id<Service> create(ServiceSpec spec) {
        Response response = tryCreate(spec);
        Id<Service> id = new Id<>("service" + serviceCount);
        if (!(response instanceof Response.Done)) {
            throw new IllegalStateException("not created: " + response);
        }
        return id;
    }

    Response update(Id<Service> id, ServiceSpec spec) {
        long version = view.services().require(id).meta().version().index();
        return submit(new Command.UpdateService(id, version, spec, false, ""));
    }

    Response updateNode(Id<Node> id, Node.Availability availability) {
        Node node = view.nodes().require(id);
        return submit(new Command.UpdateNode(
                id,
                node.meta().version().index(),
                new Node.NodeSpec(
                        node.spec().name(), node.spec().labels(), node.spec().role(), availability)));
    }

    /// Returns the log lines for the decisions of all leaders so far, in order.
    List<String> decisionLines() {
        return effects.stream()
                .filter(ManagerEffect.Decided.class::isInstance)
                .map(effect -> DecisionTexts.formatLogLine(((ManagerEffect.Decided) effect).decision()))
                .toList();
    }

    List<Task> liveTasks(Id<Service> id) {
        return view.tasksOf(id).stream().filter(Task::isLive).toList();
    }

    List<Task> runningTasks(Id<Service> id) {
        return liveTasks(id).stream()
                .filter(task -> task.status().state() == TaskState.RUNNING)
                .toList();
    }

    Service service(Id<Service> id) {
        return view.services().require(id);
    }

    /// Builds a service spec from JSON fragments.
    ///
    /// @param mode the JSON value of the field `Mode`
    /// @param extraJson the JSON fields to add after the name, mode and image: `, "UpdateConfig": {...}`
    static ServiceSpec spec(String name, String image, String mode, String extraJson) {
        String json = """
                {"Name": "%s", "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}, "Mode": %s %s}
                """.formatted(name, image, mode, extraJson);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    static ServiceSpec replicatedSpec(String name, long replicas, String image) {
        return replicatedSpec(name, replicas, image, "");
    }

    static ServiceSpec replicatedSpec(String name, long replicas, String image, String extraJson) {
        return spec(name, image, "{\"Replicated\": {\"Replicas\": %d}}".formatted(replicas), extraJson);
    }

    static ServiceSpec globalSpec(String name, String image) {
        return spec(name, image, "{\"Global\": {}}", "");
    }

    static String imageOf(Service service) {
        return service.spec()
                .taskTemplate()
                .containerSpec()
                .map(ContainerSpec::image)
                .orElse("");
    }

    static String image(Task task, View view) {
        return view.revisionOf(task)
                .spec()
                .containerSpec()
                .map(ContainerSpec::image)
                .orElse("");
    }

    void keepNoTaskHistory() {
        Cluster swarm = view.cluster().orElseThrow();
        Cluster.ClusterSpec spec = swarm.spec();
        submit(new Command.UpdateCluster(
                swarm.meta().version().index(),
                new Cluster.ClusterSpec(
                        spec.name(),
                        spec.labels(),
                        new Cluster.Orchestration(Optional.of(0L)),
                        spec.raft(),
                        spec.dispatcher(),
                        spec.caConfig(),
                        spec.taskDefaults(),
                        spec.encryptionConfig()),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty())));
    }
}
