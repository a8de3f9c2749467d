package io.panal.web.server;

import io.panal.http.Call;
import io.panal.http.Router;
import io.panal.web.cluster.EngineProxy;
import java.io.IOException;

/// The calls of the dashboard's pages. The playground has the same ones for each session.
record DashboardRoutes(ClusterAccess access) implements RouteGroup {
    @Override
    public void add(Router router) {
        for (String method : EngineProxy.METHODS) {
            router.on(method, access.path() + "/engine/{path...}", this::engine);
        }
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
