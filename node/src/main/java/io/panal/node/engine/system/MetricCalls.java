package io.panal.node.engine.system;

import io.panal.http.Call;
import io.panal.http.Handler;
import io.panal.http.Router;
import io.panal.node.metrics.Exposition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// `/metrics` for Prometheus, and `/healthz` for health checks of this node.
public final class MetricCalls {
    private final HostMetrics host;
    private final SwarmMetrics swarm;
    private final NodeHealth health;

    public MetricCalls(HostMetrics host, SwarmMetrics swarm, NodeHealth health) {
        this.host = host;
        this.swarm = swarm;
        this.health = health;
    }

    public void routes(Router router) {
        router.on("GET", "/metrics", this::metrics).on("GET", "/healthz", this::health);
    }

    /// Answers only these two paths, for an address that others in the network may reach.
    public Handler handler() {
        var router = new Router(Router::notFound);
        routes(router);
        return router;
    }

    private void metrics(Call call) throws IOException {
        var out = new Exposition();
        host.write(out);
        swarm.write(out);
        call.exchange().respond(200, Exposition.TYPE, out.text().getBytes(StandardCharsets.UTF_8));
    }

    private void health(Call call) throws IOException {
        String trouble = String.join("\n", health.troubles());
        call.exchange()
                .respond(
                        trouble.isEmpty() ? 200 : 503,
                        "text/plain; charset=utf-8",
                        ((trouble.isEmpty() ? "ok" : trouble) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
