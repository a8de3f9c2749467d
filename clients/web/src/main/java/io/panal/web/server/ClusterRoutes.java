package io.panal.web.server;

import io.panal.client.engine.DaemonAddress;
import io.panal.http.Call;
import io.panal.http.Router;
import io.panal.web.cluster.EngineProxy;
import io.panal.web.play.PlaySession;
import java.io.IOException;

/// The HTTP endpoints that proxy the Engine API of a playground session's machines, and serve the session's
/// dashboard.
record ClusterRoutes(SessionAccess gate) implements RouteGroup, ClusterAccess {
    /// The URL prefix of a playground session's endpoints.
    private static final String SESSION_PATH = "/api/sessions/{key}";

    @Override
    public void register(Router router) {
        for (String method : EngineProxy.METHODS) {
            router.on(method, SESSION_PATH + "/machines/{name}/engine/{path...}", this::proxyToMachine);
        }
        new DashboardRoutes(this).register(router);
    }

    @Override
    public String path() {
        return SESSION_PATH;
    }

    @Override
    public DaemonAddress manager(Call call) throws IOException {
        PlaySession session = gate.session(call);
        return session.engines().endpoint(session.manager());
    }

    @Override
    public String identify(Call call) throws IOException {
        PlaySession _ = gate.session(call);
        return "";
    }

    @Override
    public boolean isReader(Call call) {
        return false;
    }

    /// Forwards an Engine API request to the daemon of the playground machine named in the URL.
    private void proxyToMachine(Call call) throws IOException {
        PlaySession session = gate.session(call);
        String target = EngineProxy.stripSegments(call.exchange().target(), 6);
        EngineProxy.forward(call.exchange(), target, session.engines().endpoint(session.machine(call.name("name"))));
    }
}
