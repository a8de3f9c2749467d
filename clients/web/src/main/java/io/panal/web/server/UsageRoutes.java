package io.panal.web.server;

import io.panal.api.request.Operation;
import io.panal.client.deploy.StackSettings;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ReleasesView;
import io.panal.client.view.ScalingView;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.cluster.ReasonJson;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The HTTP endpoints for CPU and memory usage, scaling load, request statistics, releases and previews, open to
/// read-only users too. The response is an empty object if the manager has no such data.
record UsageRoutes(ClusterAccess access) implements RouteGroup {
    /// The period whose requests a stack's page shows.
    private static final Duration REQUESTS_PERIOD = Duration.ofDays(7);

    @Override
    public void register(Router router) {
        router.on("GET", access.path() + "/usage", this::respondWithUsage);
        router.on("GET", access.path() + "/traffic/{service}", this::respondWithTraffic);
        router.on("GET", access.path() + "/requests/{stack}", this::respondWithRequests);
        router.on("GET", access.path() + "/previews", call -> respond(call, StackSettings::readPreviews));
        router.on("GET", access.path() + "/releases/{stack}", this::respondWithReleases);
        router.on("GET", access.path() + "/scaling/{service}", this::respondWithScaling);
    }

    /// Responds with CPU and memory usage, optionally filtered by node, service or stack.
    private void respondWithUsage(Call call) throws IOException {
        RequestPath path = RequestPath.of(Operation.SYSTEM_USAGE);
        for (String kind : List.of("node", "service", "stack")) {
            path = path.with(kind, call.query().text(kind));
        }
        forwardToManager(call, path);
    }

    /// Responds with the request statistics of a service's HTTPS routes.
    private void respondWithTraffic(Call call) throws IOException {
        RequestPath path = RequestPath.of(Operation.ROUTE_TRAFFIC).with("service", call.name("service"));
        respond(
                call,
                engine -> Map.of(
                        "Routes",
                        engine.list(path).stream().map(JsonObject::map).toList()));
    }

    /// Responds with a week of a stack's requests by release or, with the parameter `hourly`, by hour. The paths
    /// are left out, because they may contain tokens.
    private void respondWithRequests(Call call) throws IOException {
        RequestPath path = RequestPath.of(Operation.ROUTE_TOP)
                .with("stack", call.name("stack"))
                .with("since", Instant.now().minus(REQUESTS_PERIOD).getEpochSecond())
                .with("hourly", call.query().isSet("hourly"));
        respond(call, engine -> engine.get(path).put("Paths", List.of()).map());
    }

    /// Responds with a stack's releases, and the reason of each cause.
    private void respondWithReleases(Call call) throws IOException {
        respond(call, engine -> {
            ReleasesView history =
                    new ReleasesView(engine.get(RequestPath.of(Operation.STACK_RELEASES, call.name("stack"))));
            history.releases().forEach(release -> release.put("CauseReason", ReasonJson.of(release.cause())));
            return history.map();
        });
    }

    /// Responds with a service's load, and the reason of each step of its scaling.
    private void respondWithScaling(Call call) throws IOException {
        respond(call, engine -> {
            ScalingView status =
                    new ScalingView(engine.get(RequestPath.of(Operation.SERVICE_SCALING, call.name("service"))));
            status.steps().forEach(step -> step.put("Why", ReasonJson.of(step.reason())));
            return status.put("HoldReason", ReasonJson.of(status.hold())).map();
        });
    }

    /// Fetches an API path from a manager, and relays the JSON to the browser.
    private void forwardToManager(Call call, RequestPath path) throws IOException {
        respond(call, engine -> engine.get(path).map());
    }

    /// A callback that fetches a response body from a manager.
    private interface EngineQuery {
        /// Queries the manager, and returns the object to send as JSON.
        Object fetch(EngineClient engine) throws IOException;
    }

    /// Runs a query against a manager, and responds with the JSON result, or with an empty object after status
    /// 404.
    private void respond(Call call, EngineQuery query) throws IOException {
        DaemonAddress manager = access.manager(call);
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            JsonRecords.respond(call.exchange(), 200, query.fetch(engine));
        } catch (RefusedException refused) {
            if (!refused.isNotFound()) {
                throw new HttpRefusal(refused.status(), String.valueOf(refused.getMessage()));
            }
            JsonRecords.respond(call.exchange(), 200, Map.of());
        }
    }
}
