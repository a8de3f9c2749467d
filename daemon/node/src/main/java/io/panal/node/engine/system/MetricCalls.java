package io.panal.node.engine.system;

import io.panal.api.model.Condition;
import io.panal.api.model.Problem;
import io.panal.core.access.Visibility;
import io.panal.core.health.Problems;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.Handler;
import io.panal.http.Router;
import io.panal.kernel.time.Deadline;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.health.Diagnosis;
import io.panal.node.metrics.Exposition;
import io.panal.node.metrics.Metric;
import io.panal.node.swarm.NodeHistories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Serves the Prometheus metrics, and the list of problems in three forms: `/panal/problems`, `/healthz`, and a
/// part of `/metrics`.
public final class MetricCalls {
    private final HostMetrics host;
    private final SwarmMetrics swarm;
    private final NodeHistories histories;
    /// Supplies the current health problems of this node and the swarm.
    private final Diagnosis.Source health;
    /// The latest list of problems, reused for a second by `/metrics` and `/healthz`.
    private Optional<Diagnosis> cachedDiagnosis = Optional.empty();
    /// The time at which the cached list of health problems becomes stale.
    private Deadline cacheExpiry = Deadline.after(Duration.ZERO);

    /// Creates the handlers for metrics and health.
    ///
    /// @param health the source of the list of problems
    public MetricCalls(HostMetrics host, SwarmMetrics swarm, NodeHistories histories, Diagnosis.Source health) {
        this.histories = histories;
        this.host = host;
        this.swarm = swarm;
        this.health = health;
    }

    /// Registers the handlers for metrics, `/healthz`, the list of problems and test alerts.
    public void routes(Router router) {
        addPublicRoutes(router, false);
        router.on("GET", "/panal/problems", this::listProblems)
                .on("POST", "/panal/alerts/{name}/test", this::testAlert);
    }

    /// Registers `/metrics` and `/healthz`.
    ///
    /// @param isUntrusted whether callers are unauthenticated, so that sensitive details are hidden
    private void addPublicRoutes(Router router, boolean isUntrusted) {
        router.on("GET", "/metrics", this::metrics).on("GET", "/healthz", call -> health(call, isUntrusted));
    }

    /// Returns a handler that serves only `/metrics` and `/healthz`, for an address that untrusted clients in the
    /// network may reach.
    public Handler publicHandler() {
        var router = new Router(Router::notFound);
        addPublicRoutes(router, true);
        return router;
    }

    /// Responds with all metrics in the Prometheus text format.
    private void metrics(Call call) throws IOException, InterruptedException {
        var out = new Exposition();
        host.write(out);
        swarm.write(out);
        histories.writeMetrics(out);
        writeProblemMetrics(recentDiagnosis(), out);
        call.exchange().respond(200, Exposition.CONTENT_TYPE, out.text().getBytes(StandardCharsets.UTF_8));
    }

    /// Writes the number of health problems per severity, and the start time of each problem.
    private static void writeProblemMetrics(Diagnosis diagnosis, Exposition out) {
        Exposition.Family counts = out.family(Metric.PANAL_PROBLEMS);
        for (Condition.Severity severity : Condition.Severity.values()) {
            counts.sample(
                    Map.of("severity", severity.word()),
                    diagnosis.problems().stream()
                            .filter(problem -> problem.severity() == severity)
                            .count());
        }
        Exposition.Family sinceFamily = out.family(Metric.PANAL_PROBLEM_SINCE_SECONDS);
        diagnosis
                .problems()
                .forEach(problem -> sinceFamily.sample(
                        Map.of(
                                "problem",
                                problem.id(),
                                "kind",
                                problem.kind().word(),
                                "severity",
                                problem.severity().word(),
                                "object",
                                problem.object().displayName(),
                                "follows",
                                problem.follows(),
                                "scope",
                                diagnosis.scope()),
                        problem.since().getEpochSecond()));
    }

    /// Responds to `/healthz` with the problems as text: status 200 if this node is healthy, otherwise 503.
    ///
    /// Unauthenticated callers do not get the causes for services, volumes and alerts, because a cause may quote a
    /// program's output.
    private void health(Call call, boolean isUntrusted) throws IOException, InterruptedException {
        Diagnosis diagnosis = recentDiagnosis();
        List<String> lines = diagnosis.problems().stream()
                .filter(problem -> problem.severity() != Condition.Severity.NOTE)
                .map(problem -> "%s %s: %s"
                        .formatted(
                                problem.severity().word(),
                                problem.kind().word(),
                                isUntrusted && !problem.object().type().equals("node")
                                        ? problem.object().displayName()
                                        : problem.cause()))
                .toList();
        boolean isHealthy = call.query().isSet("all") ? lines.isEmpty() : diagnosis.isNodeHealthy();
        call.exchange()
                .respond(
                        isHealthy ? 200 : 503,
                        "text/plain; charset=utf-8",
                        ((lines.isEmpty() ? "ok" : String.join("\n", lines)) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the diagnosis, cached for one second. Anybody can call the public routes, and must not be able to
    /// keep the leader busy.
    private synchronized Diagnosis recentDiagnosis() throws IOException, InterruptedException {
        if (cacheExpiry.isOver()) {
            cachedDiagnosis = Optional.of(health.diagnose(cachedDiagnosis.isEmpty(), false));
            cacheExpiry = Deadline.after(Duration.ofSeconds(1));
        }
        return cachedDiagnosis.orElseThrow();
    }

    /// Responds with the problems. The parameter `explain` adds the kinds of their sentences.
    private void listProblems(Call call) throws IOException, InterruptedException {
        Diagnosis diagnosis =
                health.diagnose(call.query().isSet("fresh"), call.query().isSet("conditions"));
        boolean isExplained = call.query().isSet("explain");
        Optional<Visibility> visibility = Caller.isLimited() ? Caller.current().visibility() : Optional.empty();
        List<Problem> problems = diagnosis.problems().stream()
                .map(problem -> isExplained ? problem : problem.withoutExplanation())
                .map(problem -> visibility
                        .map(user -> Problems.restrictExplanation(problem, user))
                        .orElse(problem))
                .toList();
        JsonBodies.respondJson(
                call, 200, new Diagnosis(diagnosis.scope(), diagnosis.node(), problems, diagnosis.conditions()));
    }

    /// Has the leader send a test message to the named alert webhook.
    private void testAlert(Call call) throws IOException, InterruptedException {
        health.testAlert(call.name("name"));
        JsonBodies.respondJson(call, 200, Map.of());
    }
}
