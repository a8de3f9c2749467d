package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.store.View;
import io.panal.gate.AuditLog;
import io.panal.gate.Gate;
import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.network.local.LocalNetworks;
import io.panal.node.engine.cluster.ClusterCalls;
import io.panal.node.engine.cluster.DeployerImages;
import io.panal.node.engine.cluster.ManagerDigests;
import io.panal.node.engine.cluster.MovedTags;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies how [ClusterCalls] submits requests to the leader: leadership confirmation, generated service names
/// and audit logging.
class ClusterCallsTest {
    private static final Id<Node> SELF = new Id<>("self");

    @TempDir
    private Path directory;

    /// A fake leader that returns the same response to every command, and records the calls in `steps`.
    private static class StubLeader extends NoSwarm {
        private final List<String> steps = new CopyOnWriteArrayList<>();
        private final boolean isBusy;
        private final Response response;

        StubLeader(boolean isBusy, Response response) {
            this.isBusy = isBusy;
            this.response = response;
        }

        @Override
        public SwarmStanding standing() {
            return new SwarmStanding.Manager(SELF, Optional.of(SELF));
        }

        @Override
        public Optional<View> viewOfBusyLeader() {
            return isBusy ? Optional.of(View.EMPTY) : Optional.empty();
        }

        @Override
        public View view() {
            steps.add("proof");
            return View.EMPTY;
        }

        @Override
        public Response submit(Command command) {
            steps.add("command");
            return response;
        }
    }

    /// Verifies that a busy leader submits a create command without first confirming the leadership, and does not
    /// submit the command twice. A second command would have another ID and perhaps another name, and could create
    /// the object twice.
    @ParameterizedTest(name = "busy {0}, {1} {2} is {3}: {5}")
    @CsvSource(delimiter = '|', textBlock = """
            true  | /services/create   | ''      | done    | 201 | command
            false | /services/create   | ''      | done    | 201 | proof command
            true  | /services/create   | ''      | refused | 409 | command
            true  | /services/create   | ''      | unknown | 500 | command
            true  | /services/create   | missing | done    | 404 | proof
            true  | /services/x/update | ''      | done    | 404 | proof
            """)
    void aBusyLeaderCreatesWithoutConfirmingItsLeadershipFirst(
            boolean isBusy, String path, String network, String outcome, int status, String steps) throws Exception {
        var leader = new StubLeader(
                isBusy,
                switch (outcome) {
                    case "done" -> new Response.Done("id", 1, List.of());
                    case "refused" -> new Response.Conflict("the name is in use");
                    default -> Responses.NO_LEADER;
                });
        String body = """
                {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}, "Networks": [%s]}}
                """.formatted(network.isEmpty() ? "" : "{\"Target\": \"%s\"}".formatted(network));

        assertThat(post(leader, path + "?version=1", body)).isEqualTo(status);
        assertThat(String.join(" ", leader.steps)).isEqualTo(steps);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aServiceWhoseGeneratedNameWasTakenMeanwhileGetsAnother(boolean isBusy) throws Exception {
        var isFirst = new AtomicBoolean(true);
        var leader = new StubLeader(isBusy, new Response.Done("id", 1, List.of())) {
            @Override
            public Response submit(Command command) {
                return isFirst.getAndSet(false) && command instanceof Command.CreateService create
                        ? new Response.NameTaken("service %s already exists"
                                .formatted(create.spec().name()))
                        : super.submit(command);
            }
        };

        String body = "{\"TaskTemplate\": {\"ContainerSpec\": {\"Image\": \"nginx\"}}}";
        assertThat(post(leader, "/services/create", body)).isEqualTo(201);
        assertThat(isFirst).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNameFieldOfAServiceIsCaseInsensitive(boolean isBusy) throws Exception {
        List<String> names = new CopyOnWriteArrayList<>();
        var leader = new StubLeader(isBusy, new Response.Done("id", 1, List.of())) {
            @Override
            public Response submit(Command command) {
                names.add(((Command.CreateService) command).spec().name());
                return super.submit(command);
            }
        };

        String body = "{\"name\": \"low\", \"tasktemplate\": {\"containerspec\": {\"image\": \"nginx\"}}}";
        assertThat(post(leader, "/services/create", body)).isEqualTo(201);
        assertThat(names).containsExactly("low");
    }

    /// Verifies that a rejected update of a secret is audited as failed. Otherwise a user could guess a secret's
    /// value while the audit log showed only successes.
    @Test
    void theAuditLogRecordsAFailedUpdateOfASecretAsFailed() throws Exception {
        var leader = new StubLeader(false, new Response.Done("id", 1, List.of())) {
            @Override
            public Optional<View> localView() {
                return Optional.of(View.EMPTY);
            }
        };

        assertThat(post(leader, "/secrets/key/update?version=1", "{\"Name\": \"key\", \"Data\": \"Z3Vlc3M=\"}"))
                .isEqualTo(404);

        assertThat(Files.readAllLines(directory.resolve("refused.log")).getLast())
                .contains("\"secret.update\"", "\"failed\"")
                .doesNotContain("\"ok\"");
    }

    private int post(Swarm swarm, String target, String body) throws IOException, InterruptedException {
        var calls = new ClusterCalls(
                swarm,
                LocalNetworks.withoutDataplane(directory),
                new MovedTags((name, _) -> {
                    throw new IOException("no registry has " + name);
                }),
                new ManagerDigests(_ -> Optional.empty(), (name, _) -> {
                    throw new IOException("no registry has " + name);
                }),
                new DeployerImages(_ -> Optional.empty(), _ -> false, (name, _) -> {
                    throw new IOException("no registry has " + name);
                }));
        var router = new Router(Router::notFound);
        calls.routes(router);
        var gate = new Gate(swarm, new AuditLog(directory));
        try (var server = new HttpServer(
                        exchange -> router.handle(exchange, gate::admitAdministrator),
                        ClientLimits.standard(),
                        Map.of());
                var client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            InetSocketAddress address = server.listenTcp(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + target))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }
}
