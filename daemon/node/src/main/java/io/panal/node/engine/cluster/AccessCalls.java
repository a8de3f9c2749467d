package io.panal.node.engine.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.api.codec.Codec;
import io.panal.api.model.Credential;
import io.panal.api.model.Node;
import io.panal.api.model.User;
import io.panal.api.request.Query;
import io.panal.consensus.link.ByteStream;
import io.panal.core.access.LockedServices;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.Filters;
import io.panal.core.engine.UserCalls;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import io.panal.gate.AuditLine;
import io.panal.gate.AuditLog;
import io.panal.gate.Caller;
import io.panal.gate.UserPort;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.ParsedResponse;
import io.panal.http.Router;
import io.panal.kernel.system.ParallelQueries;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.Times;
import io.panal.node.swarm.NodeAddresses;
import io.panal.node.swarm.NodeEngines;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import tools.jackson.databind.node.ObjectNode;

/// Handles the endpoints for the caller's identity, the users' API port and CA, and the managers' audit logs.
/// Docker has no such endpoints.
public record AccessCalls(Swarm swarm, NodeEngines engines, UserPort port, AuditLog audit) {
    /// The time limit for collecting the audit logs of all managers.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// The maximum number of audit log lines per query.
    private static final int LINES_MAX = 5_000;
    /// The size limit for another manager's audit log response.
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    /// The response to an audit log query.
    ///
    /// @param problems the reasons why lines may be missing
    private record Lines(List<AuditLine> lines, List<String> problems) {}

    /// Registers `/panal/whoami`, `/panal/users/open`, and the endpoints under `/panal/user-ca` and
    /// `/panal/audit`.
    public void routes(Router router) {
        router.on("GET", "/panal/whoami", AccessCalls::whoami)
                .on("POST", "/panal/users/open", this::openUserPort)
                .on("GET", "/panal/user-ca", this::respondWithUserCa)
                .on("POST", "/panal/user-ca/rotate", this::rotateUserCa)
                .on("GET", "/panal/audit", this::collectAuditLogs)
                .on(
                        "GET",
                        "/panal/audit/own",
                        call -> JsonBodies.respondJson(call, 200, readLocalAuditLog(call.query())));
    }

    /// Responds with the caller's name and permissions. The parameter `locked` adds the [LockedServices].
    private static void whoami(Call call) throws IOException {
        Caller caller = Caller.current();
        JsonBodies.respondJson(
                call,
                200,
                caller.user()
                        .<Object>map(user -> describe(user, caller, call.query()))
                        .orElseGet(() -> Map.of("Name", caller.name(), "Rights", Map.of("Admin", true))));
    }

    /// Serializes the calling user, with the key of `panal login` if the request has come with that key.
    private static ObjectNode describe(User user, Caller caller, Query query) {
        ObjectNode json = UserCalls.toJson(user);
        if (query.isSet("locked")) {
            json.set(
                    "Locked",
                    Codec.JSON.tree(LockedServices.find(user, caller.view().orElseThrow())));
        }
        caller.keyFingerprint()
                .flatMap(fingerprint -> caller.view()
                        .orElseThrow()
                        .signIns()
                        .credentialsOf(user.id())
                        .find(Credential.EnrolledKey.class, fingerprint))
                .ifPresent(key -> json.set("Key", Codec.JSON.tree(new User.Key(key.lookupKey(), key.expiresAt()))));
        return json;
    }

    /// Enables the managers' TLS port for remote users. The `host` parameter adds a name under which clients reach
    /// the port.
    ///
    /// Responds with the CA certificate and the address that a Docker context needs.
    private void openUserPort(Call call) throws IOException {
        List<String> hosts = call.query().first("host").filter(host -> !host.isEmpty()).stream()
                .toList();
        if (!hosts.stream()
                .allMatch(host ->
                        host.matches("[a-zA-Z0-9][a-zA-Z0-9.-]{0,252}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*"))) {
            throw new HttpRefusal(400, "%s is no host name or IP address".formatted(hosts.getFirst()));
        }
        if (swarm.view()
                .userCa()
                .filter(known -> known.hosts().containsAll(hosts))
                .isEmpty()) {
            var outcome = submitUserCa(hosts, Optional.empty());
            if (outcome.status() != 200) {
                JsonBodies.respond(call, outcome);
                return;
            }
        }
        Optional<String> problem = port.reconcile() ? port.problem() : Optional.of("this node is no longer a manager");
        if (problem.isPresent()) {
            throw new HttpRefusal(503, problem.get());
        }
        JsonBodies.respondJson(
                call,
                200,
                Map.of(
                        "Certificate",
                        userCaCertificate(),
                        "Host",
                        "tcp://"
                                + new NodeAddresses.HostPort(
                                        hosts.isEmpty() ? swarm.membership().nodeAddress() : hosts.getFirst(),
                                        User.PORT)));
    }

    /// Generates a CA for the users' API port, and submits the CA and the host names to the leader.
    ///
    /// @param replaced the certificate to replace in a rotation; see [Command.PutUserAuthority]
    private ApiResult.HttpResult submitUserCa(List<String> hosts, Optional<String> replaced) throws IOException {
        var command = new Command.PutUserAuthority(UserPort.createCa(hosts), replaced);
        return new ApiResult.Submit(command, _ -> new ApiResult.HttpResult(200, Optional.empty()))
                .toHttpResult(swarm.submit(command));
    }

    /// Returns the PEM certificate of the CA for the users' API port, or fails with 404.
    private String userCaCertificate() throws IOException {
        return swarm.view()
                .userCa()
                .orElseThrow(() -> new HttpRefusal(404, "this swarm has never had users, so it has no CA for them"))
                .certificate();
    }

    /// Sends the CA certificate of the users' API port as JSON.
    private void respondWithUserCa(Call call) throws IOException {
        JsonBodies.respondJson(call, 200, Map.of("Certificate", userCaCertificate()));
    }

    /// Replaces the CA of the users' API port, and responds with the new certificate.
    private void rotateUserCa(Call call) throws IOException {
        String previous = userCaCertificate();
        var outcome = submitUserCa(List.of(), Optional.of(previous));
        if (outcome.status() != 200) {
            JsonBodies.respond(call, outcome);
            return;
        }
        if (userCaCertificate().equals(previous)) {
            throw new HttpRefusal(503, "the leader's release cannot replace this CA: upgrade all managers first");
        }
        boolean _ = port.reconcile();
        respondWithUserCa(call);
    }

    /// Returns the requested number of audit log lines, 100 by default.
    private static int parseTail(Query query) throws HttpRefusal {
        String text = query.first("tail").orElse("100");
        if (!text.matches("[0-9]{1,4}") || Integer.parseInt(text) > LINES_MAX) {
            throw new HttpRefusal(
                    400, "ask for at most %d lines; --until gives those before them".formatted(LINES_MAX));
        }
        return Integer.parseInt(text);
    }

    /// Reads this node's matching lines. With the parameter `partial`, a filter for the user, stack, action or
    /// object matches any part of that field, in any case.
    private Lines readLocalAuditLog(Query query) throws IOException {
        Filters filters = Filters.of(query, List.of("user", "stack", "action", "object", "result", "from"));
        Instant since = Times.parse(query.text("since")).orElse(Instant.MIN);
        Instant until = Times.parse(query.text("until")).orElse(Instant.MAX);
        BiPredicate<String, String> matchesName =
                query.isSet("partial") ? filters::matchesPart : filters::matchesExactly;
        BiPredicate<String, String> matchesStart =
                query.isSet("partial") ? filters::matchesPart : filters::matchesPrefix;
        List<String> problems = audit.flush().stream().toList();
        return new Lines(
                audit.read(
                        line -> (filters.all("from").isEmpty()
                                        ? !line.from().equals(AuditLine.RELAYED)
                                        : filters.matchesExactly("from", line.from()))
                                && matchesName.test("user", line.user())
                                && matchesName.test("stack", line.stack())
                                && matchesStart.test("action", line.action())
                                && matchesStart.test("object", line.object())
                                && filters.matchesExactly("result", line.result())
                                && !line.time().isBefore(since)
                                && line.time().isBefore(until),
                        parseTail(query)),
                problems);
    }

    /// Responds with the merged audit logs of all managers. Works without a leader for this node's own lines.
    /// Workers are not queried, because a worker could forge any line.
    private void collectAuditLogs(Call call) throws IOException, InterruptedException {
        View view =
                swarm.localView().orElseThrow(() -> new HttpRefusal(503, "only managers keep an audit log: ask one"));
        Lines here = readLocalAuditLog(call.query());
        String self = swarm.membership().nodeId();
        String target = "/panal/audit/own"
                + call.exchange().target().substring(call.exchange().path().length());
        List<Node> nodes = view.nodes().all().stream().filter(Node::isManager).toList();
        List<AuditLine> lines = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        var responses = ParallelQueries.queryAll(
                        nodes,
                        node -> () -> node.id().value().equals(self) ? here : fetchAuditLog(node, target),
                        TIMEOUT)
                .iterator();
        for (Node node : nodes) {
            Future<Lines> response = responses.next();
            Lines nodeLines = response.state() == Future.State.SUCCESS
                    ? response.resultNow()
                    : new Lines(List.of(), List.of("it does not respond, so its lines are missing"));
            nodeLines.lines().forEach(line -> lines.add(line.withNode(node.hostname())));
            nodeLines.problems().forEach(reason -> problems.add("node %s: %s".formatted(node.hostname(), reason)));
        }
        lines.sort(Comparator.comparing(AuditLine::time));
        JsonBodies.respondJson(
                call,
                200,
                new Lines(lines.subList(Math.max(0, lines.size() - parseTail(call.query())), lines.size()), problems));
    }

    /// Requests audit log lines from another manager.
    ///
    /// @param target the HTTP path with the query string
    private Lines fetchAuditLog(Node node, String target) throws IOException, InterruptedException {
        try (ByteStream stream = engines.connect(node.id())) {
            stream.send("GET %s HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n"
                    .formatted(target)
                    .getBytes(ISO_8859_1));
            try (var response = new ParsedResponse(() -> RemoteTasks.receive(stream), "GET")) {
                if (response.status() != 200) {
                    throw new IOException("status " + response.status());
                }
                return Codec.JSON.readLimited(response.readNBytes(RESPONSE_BYTES_MAX), Lines.class);
            }
        }
    }
}
