package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Cluster;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.User;
import io.panal.api.model.Volume;
import io.panal.api.model.Voters;
import io.panal.api.request.Query;
import io.panal.core.access.Visibility;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Batch;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import tools.jackson.databind.node.JsonNodeFactory;

/// Runs a real [Manager] in virtual time with three fake nodes that only send reports, and measures the cost of
/// each event. The cost is in allocated bytes, which track CPU time closely and are independent of the host's
/// load.
final class MeteredLeader {
    static final long HEAP_BYTES = 256 << 20;
    /// The approximate CPU time per allocated byte, in nanoseconds, for code from the C1 JIT compiler.
    private static final int NANOS_PER_BYTE = 6;

    private static final List<Id<Node>> NODES = List.of(new Id<>("node1"), new Id<>("node2"), new Id<>("node3"));

    /// The allocated bytes and CPU time that the leader spent on an event.
    ///
    /// @param cause the last request before the event
    record Cost(long bytes, Duration cpu, String event, String cause) {}

    final List<Cost> costs = new ArrayList<>();
    View view = View.EMPTY;

    private final ClusterApi api = new ClusterApi(this::newId, null);
    private final Deque<ManagerEvent> events = new ArrayDeque<>();
    private final Map<Id<Node>, LastOrders> sessions = new TreeMap<>();
    private final Map<Long, Response> responses = new TreeMap<>();
    private Manager manager;
    private Instant now;
    private Instant heartbeatAt;
    private String cause = "";
    private long ids;

    MeteredLeader() {
        this(Instant.parse("2026-01-01T00:00:00Z"));
    }

    MeteredLeader(Instant start) {
        now = start;
        heartbeatAt = start;
        startLeader();
        var ca = new Cluster.RootCa(
                "", "", new Cluster.JoinTokens("w", "m"), new Node.TlsInfo("", "", ""), Optional.empty(), "");
        submit(new Command.CreateCluster(
                new Cluster(
                        new Id<>("cluster"),
                        Meta.UNSTAMPED,
                        Cluster.ClusterSpec.DEFAULT,
                        ca,
                        new Cluster.Addressing(List.of(), 24, 4789),
                        Optional.empty()),
                Node.create(NODES.getFirst(), Node.Role.MANAGER, "192.0.2.1").withManagerAddress("192.0.2.1:2377")));
        NODES.stream()
                .skip(1)
                .forEach(node ->
                        submit(new Command.AdmitNode(node, Node.Role.MANAGER, addressOf(node), Optional.empty())));
        NODES.forEach(node -> connect(node, HEAP_BYTES));
    }

    private static String addressOf(Id<Node> node) {
        return node.value().replace("node", "192.0.2.");
    }

    private String newId() {
        return "%25s"
                .formatted(Long.toUnsignedString(new SplittableRandom(++ids).nextLong(), 36)
                        .repeat(3))
                .substring(1, 26);
    }

    private static long readAllocatedBytes() {
        return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    private void startLeader() {
        manager = new Manager().useCpuClock(() -> Duration.ofNanos(NANOS_PER_BYTE * readAllocatedBytes()));
        processEvent(new ManagerEvent.MembersSeen(Voters.of(NODES.subList(0, 1))));
        processEvent(new ManagerEvent.Led(++ids, view, NODES.getFirst(), ids));
    }

    /// Starts a new leader from a snapshot. The new leader reconciles all objects, and sends each node the full
    /// orders.
    void failOver() {
        cause = "failover";
        view = Snapshot.read(Snapshot.write(view));
        startLeader();
        NODES.forEach(node -> connect(node, HEAP_BYTES));
    }

    /// Simulates the loss of the last node by stopping that node's heartbeats and reports.
    void loseNode() {
        cause = "loss of a node";
        sessions.remove(NODES.getLast());
    }

    private void connect(Id<Node> node, long heapBytes) {
        sessions.put(node, new LastOrders());
        var description = new Node.Description(
                node.value(),
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(4_000_000_000L, 8L << 30, List.of()),
                new Node.Engine(Release.CURRENT, Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
        var report = new Membership.Report(node.value(), Optional.empty(), Optional.empty(), "", "")
                .withHeapBytes(heapBytes);
        processEvent(
                new ManagerEvent.SessionOpened(node, node.value(), description, addressOf(node), Optional.of(report)));
    }

    void addWorker(String name, long heapBytes) {
        Id<Node> node = new Id<>(name);
        submit(new Command.AdmitNode(node, Node.Role.WORKER, addressOf(node), Optional.empty()));
        connect(node, heapBytes);
    }

    Instant now() {
        return now;
    }

    Cost costliest() {
        return Collections.max(costs, Comparator.comparingLong(Cost::bytes));
    }

    List<String> listProblems() {
        return Problems.of(new Observation(view, NODES.getFirst(), now, Duration.ZERO, Map.of(), Map.of())).stream()
                .map(Problem::cause)
                .toList();
    }

    /// Adds a deployer for each test stack, and returns the still empty stacks.
    List<FullStack> addStacks() {
        return IntStream.range(0, FullStack.COUNT)
                .mapToObj(
                        number -> new FullStack(number, "web", addDeployer("user" + number, FullStack.rights(number))))
                .toList();
    }

    private FullStack.Api addDeployer(String name, User.Rights rights) {
        var user = new User(
                new Id<>(name), Meta.UNSTAMPED, name, rights, new User.Key(name, now.plus(Duration.ofDays(9))), false);
        assertThat(submit(new Command.PutUser(user, 0))).isInstanceOf(Response.Done.class);
        return (method, target, body) -> send(Optional.of(user), method, target, body);
    }

    FullStack.Reply send(Optional<User> user, String method, String target, String body) {
        cause = "%s %s %s %.200s".formatted(user.map(User::name).orElse("root"), method, target, body);
        String[] parts = (target + "?").split("\\?", -1);
        ApiResult result = api.handle(
                new ApiRequest(method, parts[0], Query.parse(parts[1]), body, ""),
                view,
                new SwarmStanding.Manager(NODES.getFirst(), Optional.of(NODES.getFirst())),
                user.map(caller -> new Visibility(caller, caller.rights(), view)));
        ApiResult.HttpResult response = switch (result) {
            case ApiResult.HttpResult immediate -> immediate;
            case ApiResult.StreamedList listed -> listed.collect();
            case ApiResult.Submit submit ->
                submit.toHttpResult(submit(user.map(caller -> attributeToUser(submit.command(), caller))
                        .orElse(submit.command())));
            case ApiResult.Costly _, ApiResult.Timed _, ApiResult.Probed _, ApiResult.ForHost _ ->
                ApiResult.HttpResult.error(404, "not the leader's work");
        };
        return new FullStack.Reply(response.status(), response.body().orElse(JsonNodeFactory.instance.objectNode()));
    }

    private static Command attributeToUser(Command command, User user) {
        var author = new Deployment.Author(user.name(), true);
        return new Command.OfUser(
                user.id(),
                switch (command) {
                    case Command.CreateService create ->
                        create.withDeployment(create.deployment().orElseThrow().withAuthor(author));
                    case Command.UpdateService update ->
                        update.withDeployment(update.deployment().orElseThrow().withAuthor(author));
                    case Command.RollBackStack(String stack, int release, Deployment run, boolean _) ->
                        new Command.RollBackStack(stack, release, run.withAuthor(author));
                    case Command other -> other;
                });
    }

    Response submit(Command command) {
        long request = ++ids;
        processEvent(new ManagerEvent.Asked(request, command));
        Instant deadline = now.plusSeconds(20);
        while (!responses.containsKey(request)) {
            assertThat(now).as("the response to %s", cause).isBefore(deadline);
            tick();
        }
        return responses.remove(request);
    }

    void advance(Duration duration) {
        Instant end = now.plus(duration);
        while (now.isBefore(end)) {
            tick();
        }
    }

    private void tick() {
        now = now.plusMillis(20);
        if (now.isAfter(heartbeatAt)) {
            heartbeatAt = now.plusSeconds(5);
            sessions.keySet().forEach(node -> processEvent(new ManagerEvent.HeartbeatReceived(node, node.value())));
        }
        if (manager.wakeAt().filter(at -> !at.isAfter(now)).isPresent()) {
            processEvent(new ManagerEvent.Woken());
        }
    }

    private void processEvent(ManagerEvent first) {
        events.add(first);
        while (!events.isEmpty()) {
            ManagerEvent event = events.remove();
            long bytes = readAllocatedBytes();
            long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            List<Runnable> reactions =
                    manager.on(event, now).stream().map(this::encode).toList();
            costs.add(new Cost(
                    readAllocatedBytes() - bytes,
                    Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu),
                    event.getClass().getSimpleName(),
                    cause));
            reactions.forEach(Runnable::run);
        }
    }

    /// Performs the part of an effect that the daemon runs in the leader's thread, mainly serialization, and
    /// returns the remaining work.
    private Runnable encode(ManagerEffect effect) {
        if (effect instanceof ManagerEffect.Propose(long _, long number, Batch batch)) {
            byte[] entry = Codec.BINARY.write(batch);
            return () -> {
                view = view.after(Codec.BINARY.read(entry, Batch.class));
                events.add(new ManagerEvent.Committed(number, view));
            };
        }
        if (effect instanceof ManagerEffect.Assign(Id<Node> node, String session, Assignments orders)
                && sessions.containsKey(node)) {
            byte[] _ = Codec.BINARY.write(sessions.get(node).encode(session, orders));
            return () -> reportOrdersFulfilled(node, orders);
        }
        if (effect instanceof ManagerEffect.Reply(long request, Response response)) {
            responses.put(request, response);
        } else if (effect instanceof ManagerEffect.Survived(var fault)) {
            throw new AssertionError(fault.subject() + " after " + cause, fault.cause());
        }
        return () -> {};
    }

    private void reportOrdersFulfilled(Id<Node> node, Assignments orders) {
        List<Report> reports = new ArrayList<>();
        for (Assignment order : orders.tasks()) {
            TaskState state = order.desired() == TaskState.REMOVE ? TaskState.SHUTDOWN : order.desired();
            if (view.tasks()
                    .find(order.task())
                    .filter(task -> task.status().state().compareTo(state) < 0)
                    .isPresent()) {
                reports.add(new Report(order.task(), TaskStatus.of(now, state, state.word())));
            }
        }
        events.add(new ManagerEvent.Connected(node, node.value(), orders.generation()));
        reportVolumes(node, orders);
        if (!reports.isEmpty()) {
            events.add(new ManagerEvent.Reported(node, node.value(), reports));
        }
    }

    /// Reports, on behalf of a fake node, that each volume is present and each standby replication round is
    /// complete.
    private void reportVolumes(Id<Node> node, Assignments orders) {
        List<VolumeReports.Report> reports = new ArrayList<>();
        for (VolumeOrder order : orders.volumes()) {
            if (order.role() instanceof VolumeOrder.Own ownership && ownership.state() != Volume.State.PRESENT) {
                reports.add(new VolumeReports.Report(
                        order.volume(), order.epoch(), new VolumeReports.Kept(order.epoch(), 1, "")));
            } else if (order.role() instanceof VolumeOrder.KeepStandby standby && standby.round() > 0) {
                reports.add(new VolumeReports.Report(
                        order.volume(),
                        order.epoch(),
                        new VolumeReports.RoundDone(
                                standby.standby(), standby.round(), Duration.ZERO, Duration.ZERO, "", false)));
            }
        }
        if (!reports.isEmpty()) {
            events.add(new ManagerEvent.VolumesReported(node, node.value(), new VolumeReports(reports, Map.of())));
        }
    }
}
