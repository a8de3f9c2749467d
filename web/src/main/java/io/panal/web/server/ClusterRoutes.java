package io.panal.web.server;

import io.panal.cli.client.DaemonAddress;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.cluster.ClusterWatch;
import io.panal.web.cluster.EngineProxy;
import io.panal.web.http.JsonRecords;
import io.panal.web.play.PlaySession;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/// Calls to the engines of a session's machines, and for stacks on its swarm.
record ClusterRoutes(Gate gate) implements RouteGroup, ClusterAccess {
    private static final String SESSION = "/api/sessions/{key}";

    @Override
    public void add(Router router) {
        for (String method : EngineProxy.METHODS) {
            router.on(method, SESSION + "/machines/{name}/engine/{path...}", this::machine);
        }
        new DashboardRoutes(this).add(router);
        router.on("POST", SESSION + "/stacks/{name}", this::deploy);
    }

    @Override
    public String path() {
        return SESSION;
    }

    @Override
    public DaemonAddress manager(Call call) throws IOException {
        PlaySession session = gate.session(call);
        return session.engines().endpoint(session.manager());
    }

    @Override
    public ClusterWatch watch(Call call) throws IOException {
        return gate.live(gate.session(call)).cluster();
    }

    @Override
    public boolean isReader(Call call) {
        return false;
    }

    private void machine(Call call) throws IOException {
        PlaySession session = gate.session(call);
        String target = EngineProxy.after(call.exchange().target(), 6);
        EngineProxy.pass(call.exchange(), target, session.engines().endpoint(session.machine(call.name("name"))));
    }

    /// The machine's own client deploys the stack, so files and variables in the text are the machine's.
    private void deploy(Call call) throws IOException {
        String name = call.name("name");
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
            throw new HttpRefusal(
                    400, "a stack's name may contain only letters, digits, hyphens and underscores: " + name);
        }
        PlaySession session = gate.session(call);
        var file = new ByteArrayInputStream(call.exchange().bodyBytes());
        var outcome = session.shell()
                .run(session.manager(), List.of("docker", "stack", "deploy", "--compose-file", "-", name), file);
        JsonRecords.respond(call.exchange(), 200, new Deployed(outcome.status(), outcome.output() + outcome.errors()));
    }

    private record Deployed(int status, String output) {}
}
