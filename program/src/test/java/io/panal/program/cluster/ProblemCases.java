package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.SentAlerts;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.SwarmBackupState;
import io.panal.api.model.Volume;
import io.panal.api.reason.HostText;
import io.panal.api.reason.MembershipText;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.client.engine.DaemonAddress;
import io.panal.core.health.ObjectConditions;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.node.health.Diagnosis;
import io.panal.web.cluster.ProblemsResponse;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Puts a swarm in memory into a problem of each kind, and records what `panal doctor` prints and what the page gets.
///
/// `test/pages/conditions.mjs` shows each recorded response in a browser. Real machines would need many minutes.
final class ProblemCases {
    private static final Id<Node> LEADER = new Id<>("node1");
    private static final Id<Node> FAULTY = new Id<>("node3");
    private static final String SERVICE = """
            {"Name": "judged_web", "Labels": {"com.docker.stack.namespace": "judged" %s},
             "TaskTemplate": {"Placement": {"Constraints": ["node.hostname==%s"]},
              "ContainerSpec": {"Image": "busybox", "Mounts": [{"Type": "volume", "Source": "judged_data", "Target": "/data",
               "VolumeOptions": {"Labels": {"com.docker.stack.namespace": "judged"}}}]}}}""";

    /// One swarm in trouble.
    ///
    /// @param service the ID of the service `judged_web` in the response
    /// @param doctor the output of `panal doctor`
    record Case(String kind, String service, ProblemsResponse response, String doctor) {}

    private final MeteredLeader leader = new MeteredLeader(Instant.now().minus(Duration.ofHours(1)));

    private ProblemCases() {}

    /// Writes a case for each kind of problem as JSON, where the browser test reads them.
    static void write() throws IOException {
        List<Case> cases = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            cases.add(new ProblemCases().record(kind));
        }
        JsonRecords.JSON.writeValue(PageServer.PAGE.resolve("../target/problem-cases.json"), cases);
    }

    private Case record(Kind kind) throws IOException {
        deploy(
                kind == Kind.ROUTES ? ", \"io.panal.https\": \"judged.example.com:80\"" : "",
                kind == Kind.SERVICES ? "none" : "node3");
        View view = causeProblem(kind);
        var observation = new Observation(view, LEADER, leader.now().plusSeconds(60), Duration.ZERO);
        List<Problem> problems = Problems.of(observation);
        assertThat(problems)
                .filteredOn(problem -> problem.severity() != Condition.Severity.NOTE)
                .extracting(Problem::kind)
                .contains(kind);
        HttpServer engine = serve(new Diagnosis(
                "swarm",
                Problem.Subject.of(view.nodes().require(LEADER)),
                problems,
                ObjectConditions.of(observation, problems)));
        try {
            String host = "tcp://127.0.0.1:" + engine.getAddress().getPort();
            ProcessResult doctor = MachineFixture.runCliInProcess(Map.of("DOCKER_HOST", host), List.of("doctor"));
            assertThat(doctor.status()).as(doctor.output()).isEqualTo(1);
            return new Case(
                    kind.word(),
                    service().id().value(),
                    ProblemsResponse.read(DaemonAddress.parse(host, Optional.empty()), false),
                    doctor.out());
        } finally {
            engine.stop(0);
        }
    }

    /// Returns the state of a swarm that has a problem of this kind. A new kind does not compile without a case.
    private View causeProblem(Kind kind) {
        return switch (kind) {
            case DAEMON -> report(kind, RuntimeText.DAEMON_SLOW.format("a turn", 5, "agent"), Remedy.CHECK_LOAD.text());
            case RUNTIME -> report(kind, RuntimeText.TASK_PAUSED.format("web"), Remedy.UNPAUSE.text("web"));
            case DISK -> report(kind, HostText.DISK_READ_ONLY.format("/var/lib/panal"), Remedy.REPAIR_DISK.text());
            case MEMORY -> report(kind, HostText.HOST_MEMORY_FULL.format(990, 1000, 20), Remedy.RESERVE_MEMORY.text());
            case PROCESSES -> report(kind, HostText.PROCESSES_FULL.format(99, 100, 90), Remedy.STOP_PROGRAMS.text());
            case CLOCK -> report(kind, RuntimeText.CLOCK_AHEAD.format("2 minutes"), Remedy.SET_CLOCK.text());
            case PORTS -> report(kind, RuntimeText.USERS_PORT_FAILS.format("Address in use"), Remedy.FREE_PORT.text());
            case NETWORKS -> report(kind, RuntimeText.NAMES_UNRESOLVED.format("timeout"), Remedy.REPAIR_NAMES.text());
            case MEMBERSHIP ->
                report(kind, MembershipText.ASKS_ABOUT_COPY.format(), RuntimeText.SEE_MEMBERSHIP.format());
            case CERTIFICATES ->
                report(kind, RuntimeText.NODE_CERTIFICATE_EXPIRES.format(leader.now()), Remedy.SEE_INFO.text());
            case PEERS ->
                report(Condition.warning(kind, NodeText.PACKETS_LOST.format("node2"), Remedy.CHECK_NETWORK.text())
                        .withSubject("node2"));
            case LEADER -> report(kind, RuntimeText.TURN_SLOW.format(3), RuntimeText.SPEED_UP_LEADER.format());
            case NODES -> {
                leader.loseNode();
                leader.advance(Duration.ofMinutes(1));
                yield change();
            }
            case QUORUM -> change(asVoter(faultyNode(), false, List.of()));
            case VOLUMES -> change(volume().withCondition(new Volume.Condition(Volume.State.MISSING, 0, "")));
            case ROUTES, SERVICES -> change();
            case LABELS -> change(withMisspelledLabel(service()));
            case BACKUP -> {
                Cluster cluster = leader.view.cluster().orElseThrow();
                var failure = new SwarmBackupState.Attempt(leader.now(), "disk full", "");
                yield change(cluster.withBackups(cluster.backups().withLast(failure)));
            }
            case ALERTS -> {
                post("/secrets/create", """
                        {"Name": "chat", "Data": "eA==", "Labels": {"io.panal.alert.format": "json"}}""");
                yield change(leader.view
                        .alertSecrets()
                        .iterator()
                        .next()
                        .withAlerts(new SentAlerts(List.of(), "status 500", Optional.empty())));
            }
        };
    }

    private void deploy(String labels, String node) {
        post("/services/create", SERVICE.formatted(labels, node));
        leader.advance(Duration.ofSeconds(20));
    }

    private void post(String path, String body) {
        FullStack.Reply reply = leader.send(Optional.empty(), "POST", path, body);
        assertThat(reply.status()).as("%s", reply.body()).isEqualTo(201);
    }

    private Service service() {
        return leader.view.serviceNamed("judged_web").orElseThrow();
    }

    private Volume volume() {
        return leader.view.volumeNamed("judged_data").orElseThrow();
    }

    private Node faultyNode() {
        return leader.view.nodes().require(FAULTY);
    }

    /// Returns the service as an earlier release may have stored it.
    private static Service withMisspelledLabel(Service service) {
        String json = new String(Codec.JSON.write(service), StandardCharsets.UTF_8)
                .replaceFirst("\"com.docker.stack.namespace\"", "\"io.panal.htps\": \"\", $0");
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), Service.class);
    }

    private View report(Kind kind, String cause, String remedy) {
        return report(Condition.warning(kind, cause, remedy));
    }

    private View report(Condition condition) {
        return change(asVoter(faultyNode(), true, List.of(condition.withSince(leader.now()))));
    }

    private static Node asVoter(Node node, boolean responds, List<Condition> conditions) {
        return node.withMembership(new Membership(
                Membership.Phase.VOTER,
                Optional.empty(),
                responds,
                Optional.empty(),
                node.membership().report().map(report -> report.withConditions(conditions))));
    }

    /// Returns the leader's state with these objects, and with votes for the managers, which have no log here.
    private View change(Stored<?>... objects) {
        Stream<Node> voters = leader.view.nodes().all().stream().map(node -> asVoter(node, !node.isDown(), List.of()));
        return put(put(leader.view, voters), Stream.of(objects));
    }

    private View put(View view, Stream<? extends Stored<?>> objects) {
        return view.after(
                new Batch(leader.now(), objects.<Change>map(Change.Put::new).toList()));
    }

    /// Starts a daemon's stand-in that responds to each request with this JSON.
    private static HttpServer serve(Diagnosis response) throws IOException {
        byte[] json = Codec.JSON.write(response);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                boolean isHead = exchange.getRequestMethod().equals("HEAD");
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, isHead ? -1 : json.length);
                exchange.getResponseBody().write(json, 0, isHead ? 0 : json.length);
            }
        });
        server.start();
        return server;
    }
}
