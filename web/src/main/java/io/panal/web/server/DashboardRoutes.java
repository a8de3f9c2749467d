package io.panal.web.server;

import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.cluster.EngineProxy;
import io.panal.web.cluster.PinnedVolumes;
import io.panal.web.cluster.ServiceDetails;
import io.panal.web.cluster.ShownProblems;
import io.panal.web.cluster.ShownRoutes;
import io.panal.web.http.JsonRecords;
import io.panal.web.logs.MergedLogs;
import java.io.IOException;
import java.time.Instant;

/// The calls of the dashboard's pages. The playground has the same ones for each session.
record DashboardRoutes(ClusterAccess access) implements RouteGroup {
    @Override
    public void add(Router router) {
        for (String method : EngineProxy.METHODS) {
            router.on(method, access.path() + "/engine/{path...}", this::engine);
        }
        router.on("GET", access.path() + "/logs", call -> MergedLogs.respond(call.exchange(), access.manager(call)));
        router.on("GET", access.path() + "/services/{id}/tasks", this::tasks);
        router.on("GET", access.path() + "/services/{id}/why", this::reasons);
        router.on("GET", access.path() + "/volumes", this::volumes);
        router.on("GET", access.path() + "/routes", this::routes);
        router.on("GET", access.path() + "/problems", this::problems);
        new StackRoutes(access).add(router);
        new UsageRoutes(access).add(router);
    }

    private void tasks(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ServiceDetails.tasks(access.manager(call), service(call)));
    }

    private void volumes(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, PinnedVolumes.read(access.manager(call), access.isReader(call)));
    }

    private void routes(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ShownRoutes.read(access.manager(call), Instant.now()));
    }

    private void problems(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ShownProblems.read(access.manager(call), access.isReader(call)));
    }

    private void reasons(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, ServiceDetails.reasons(access.manager(call), service(call)));
    }

    /// A reader must not choose another path of the engine.
    private static String service(Call call) throws HttpRefusal {
        String id = call.name("id");
        if (!id.matches("\\w[\\w.-]*")) {
            throw new HttpRefusal(400, "\"%s\" is not a service's id or name".formatted(id));
        }
        return id;
    }

    private void engine(Call call) throws IOException {
        String target =
                EngineProxy.after(call.exchange().target(), access.path().split("/", -1).length);
        if (access.isReader(call)) {
            EngineProxy.requireLogs(call.exchange().method(), target);
        }
        EngineProxy.pass(call.exchange(), target, access.manager(call));
    }
}
