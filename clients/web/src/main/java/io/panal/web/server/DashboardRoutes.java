package io.panal.web.server;

import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.ForecastView;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.cluster.EngineProxy;
import io.panal.web.cluster.PinnedVolumes;
import io.panal.web.cluster.ProblemsResponse;
import io.panal.web.cluster.ReasonJson;
import io.panal.web.cluster.RoutesResponse;
import io.panal.web.cluster.ServiceDetails;
import io.panal.web.http.JsonRecords;
import io.panal.web.logs.MergedLogs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The HTTP endpoints behind the dashboard's pages. The playground serves the same endpoints for each session.
record DashboardRoutes(ClusterAccess access) implements RouteGroup {
    /// The period for which the dashboard shows the leader's log of automatic decisions.
    private static final Duration DECISIONS_PERIOD = Duration.ofDays(7);

    /// The maximum number of entries per category to fetch from the leader's decision log. An open dashboard polls
    /// the log every few seconds.
    private static final int CATEGORY_DECISIONS_MAX = 100;

    /// Limits a sentence whose kind the page asks for.
    private static final int SENTENCE_CHARACTERS_MAX = 4000;

    /// The body of a request for a sentence's kind.
    private record ReasonRequest(Optional<String> sentence) {}

    @Override
    public void register(Router router) {
        for (String method : EngineProxy.METHODS) {
            router.on(method, access.path() + "/engine/{path...}", this::proxyToManager);
        }
        router.on("GET", access.path() + "/logs", call -> MergedLogs.respond(call.exchange(), access.manager(call)));
        router.on("GET", access.path() + "/services/{id}/tasks", this::respondWithTasks);
        router.on("GET", access.path() + "/services/{id}/why", this::respondWithSchedulingReasons);
        router.on("GET", access.path() + "/volumes", this::respondWithVolumes);
        router.on("GET", access.path() + "/routes", this::respondWithRoutes);
        router.on("GET", access.path() + "/problems", this::respondWithProblems);
        router.on("GET", access.path() + "/decisions", this::respondWithDecisions);
        router.on("GET", access.path() + "/nodes/{id}/what-if", this::respondWithWhatIf);
        router.on("POST", access.path() + "/reason", this::respondWithReason);
        new StackRoutes(access).register(router);
        new UsageRoutes(access).register(router);
    }

    /// Responds with the kind of a sentence, such as a refusal or warning that the Engine API has sent to the page.
    private void respondWithReason(Call call) throws IOException {
        String _ = access.identify(call);
        String sentence = JsonRecords.read(call.exchange(), ReasonRequest.class)
                .sentence()
                .filter(text -> text.length() <= SENTENCE_CHARACTERS_MAX)
                .orElseThrow(() -> new HttpRefusal(
                        400,
                        "\"sentence\" must be a text of at most %d characters".formatted(SENTENCE_CHARACTERS_MAX)));
        JsonRecords.respond(call.exchange(), 200, ReasonJson.of(sentence));
    }

    /// Responds with the task history of the service named in the URL.
    private void respondWithTasks(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ServiceDetails.tasks(access.manager(call), requireValidId(call)));
    }

    /// Responds with the swarm's volumes, including the backup and replication status.
    private void respondWithVolumes(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, PinnedVolumes.read(access.manager(call), access.isReader(call)));
    }

    /// Responds with the status of the swarm's HTTPS routes and certificates.
    private void respondWithRoutes(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, RoutesResponse.read(access.manager(call), Instant.now()));
    }

    /// Responds with the swarm's current health problems.
    private void respondWithProblems(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ProblemsResponse.read(access.manager(call), access.isReader(call)));
    }

    /// Responds with the leader's decisions of the last week; an empty list for Docker and earlier releases. Task
    /// errors are hidden from read-only users, because errors may quote commands. The parameter `stack` selects
    /// the decisions about one stack.
    private void respondWithDecisions(Call call) throws IOException {
        RequestPath path = RequestPath.of(Operation.DECISION_LIST)
                .with("since", Instant.now().minus(DECISIONS_PERIOD).getEpochSecond())
                .with("stack", call.query().text("stack"))
                .with("limit", CATEGORY_DECISIONS_MAX);
        DaemonAddress manager = access.manager(call);
        boolean isReader = access.isReader(call);
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            var decisions = engine.list(path).stream()
                    .map(decision -> isReader ? decision.put("Error", "") : decision)
                    .map(decision -> decision.put("Why", ReasonJson.of(decision.text("Reason")))
                            .put("ErrorReason", ReasonJson.of(decision.text("Error")))
                            .map())
                    .toList();
            JsonRecords.respond(call.exchange(), 200, decisions);
        } catch (RefusedException refused) {
            if (!refused.isNotFound()) {
                throw refused;
            }
            JsonRecords.respond(call.exchange(), 200, List.of());
        }
    }

    /// Responds with the forecast for the loss or drain of a node; an empty object for Docker and earlier
    /// releases, which lack the endpoint.
    private void respondWithWhatIf(Call call) throws IOException {
        RequestPath path = RequestPath.of(Operation.NODE_WHAT_IF, requireValidId(call))
                .with("drain", call.query().isSet("drain"))
                .with("explain", 1);
        DaemonAddress manager = access.manager(call);
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            ForecastView forecast = new ForecastView(engine.get(path));
            for (ForecastView.Consequence consequence : forecast.consequences()) {
                consequence.put(
                        "Explanation", ReasonJson.explain(consequence, consequence.effect(), consequence.remedy()));
            }
            JsonRecords.respond(call.exchange(), 200, forecast.map());
        } catch (RefusedException refused) {
            if (!refused.isNotFound()) {
                throw refused;
            }
            JsonRecords.respond(call.exchange(), 200, Map.of());
        }
    }

    /// Responds with whether each node would accept another task of a service, and why not.
    private void respondWithSchedulingReasons(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ServiceDetails.reasons(access.manager(call), requireValidId(call)));
    }

    /// Returns the validated `id` path parameter, so that a read-only user cannot inject another Engine API path.
    ///
    /// @throws HttpRefusal 400 if the value is not a plain id or name
    private static String requireValidId(Call call) throws HttpRefusal {
        String id = call.name("id");
        if (!id.matches("\\w[\\w.-]*")) {
            throw new HttpRefusal(400, "\"%s\" is not an id or a name".formatted(id));
        }
        return id;
    }

    /// Forwards an Engine API request to a manager. Read-only users may request only logs.
    private void proxyToManager(Call call) throws IOException {
        String target = EngineProxy.stripSegments(
                call.exchange().target(), access.path().split("/", -1).length);
        if (access.isReader(call)) {
            EngineProxy.requireLogs(call.exchange().method(), target);
        }
        EngineProxy.forward(call.exchange(), target, access.manager(call));
    }
}
