package io.panal.node.engine.cluster;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Dashboard;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.Node;
import io.panal.api.reason.RouteText;
import io.panal.api.route.RouteStatus;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ChangedFields;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.RouteStatuses;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.ParallelQueries;
import io.panal.manager.oidc.ProviderOptions;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import io.panal.proxy.certificates.DashboardCertificates;
import io.panal.proxy.haproxy.DashboardLink;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;

/// Handles `/panal/dashboard`, which sets, reports and ends the served dashboard. Docker has no such endpoint.
public record DashboardCalls(Swarm swarm, NodeProxies proxies) {
    /// The time limit for collecting the managers' reports.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The request body. A missing option keeps its stored value, so that no request drops `allowed` by accident.
    ///
    /// @param address the name, optionally with a port
    public record Options(
            String address,
            Optional<List<String>> allowed,
            Optional<String> certificate,
            Optional<Duration> idle,
            Optional<ProviderOptions> oidc) {}

    /// The response of `GET`. Without a dashboard, only `managers` and `oidc` have values.
    ///
    /// @param problem the reason why the certificate is missing or is not renewed; empty normally
    /// @param warning the description of a risk, with its remedy; empty normally
    private record Status(
            String url,
            Optional<Dashboard> settings,
            Optional<IdentityProvider> oidc,
            String issuer,
            String problem,
            String warning,
            List<ManagerStatus> managers) {}

    /// The state of the dashboard on one manager.
    ///
    /// @param isSettled whether the manager does what the settings say
    private record ManagerStatus(String hostname, String address, String status, boolean isSettled, boolean isDown) {
        ManagerStatus(Node node, String status, boolean isSettled) {
            this(node.hostname(), node.status().addr(), status, isSettled, node.isDown());
        }
    }

    /// Registers the endpoints.
    public void routes(Router router) {
        router.on("GET", "/panal/dashboard", this::report);
        router.on("POST", "/panal/dashboard", this::serve);
        router.on("DELETE", "/panal/dashboard", this::stop);
    }

    /// Returns a warning if a worker could pose as the dashboard. Only the first living manager reports it.
    public Optional<Condition> findExposure() {
        return swarm.localView()
                .filter(view -> view.dashboard().isPresent() && isFirstManager(view))
                .flatMap(view ->
                        DashboardCertificates.findExposure(view.dashboard().orElseThrow(), view));
    }

    private boolean isFirstManager(View view) {
        return view.managers().stream()
                .filter(node -> !node.isDown())
                .limit(1)
                .anyMatch(node -> node.id().value().equals(swarm.membership().nodeId()));
    }

    /// Validates and stores the settings.
    private void serve(Call call) throws IOException, InterruptedException {
        Options options = JsonBodies.read(call, Options.class);
        View view = swarm.view();
        Dashboard dashboard = merge(options, view.dashboard());
        Optional<Command.ProviderChange> oidc = options.oidc().isEmpty()
                ? Optional.empty()
                : Optional.of(options.oidc().get().toChange(dashboard, view));
        var command = new Command.SetDashboard(Optional.of(dashboard), oidc);
        Caller.current()
                .recordSubmission(
                        new ChangedFields(dashboard.name(), "", oidc.isEmpty() ? List.of() : List.of("Oidc")));
        Optional<Response> refusal = DashboardCertificates.validate(dashboard, view);
        var submission = new ApiResult.Submit(
                command,
                done -> new ApiResult.HttpResult(
                        200, Optional.of(Codec.JSON.tree(Map.of("Warnings", done.warnings())))));
        JsonBodies.respond(call, submission.toHttpResult(refusal.isPresent() ? refusal.get() : swarm.submit(command)));
    }

    /// Returns the stored settings with the requested changes. A certificate stays only with its name.
    private static Dashboard merge(Options options, Optional<Dashboard> stored) throws HttpRefusal {
        try {
            Dashboard requested = Dashboard.at(options.address());
            Dashboard previous = stored.orElse(requested);
            return requested.withOptions(
                    options.allowed().orElse(previous.allowed()),
                    options.certificate()
                            .orElse(previous.name().equals(requested.name()) ? previous.certificate() : ""),
                    options.idle().orElse(previous.idle()));
        } catch (IllegalArgumentException invalid) {
            throw new HttpRefusal(400, String.valueOf(invalid.getMessage()));
        }
    }

    /// Removes the settings, if there are any.
    private void stop(Call call) throws IOException {
        if (swarm.view().dashboard().isEmpty()) {
            JsonBodies.respond(call, new ApiResult.HttpResult(204, Optional.empty()));
            return;
        }
        var command = new Command.SetDashboard(Optional.empty());
        AddressCalls.respond(call, command, swarm.submit(command));
    }

    /// Responds with the settings, and with what each manager really serves.
    private void report(Call call) throws IOException, InterruptedException {
        View view = swarm.view();
        List<Node> nodes =
                view.managers().stream().filter(node -> !node.isDown()).toList();
        List<Future<NodeProxies.Report>> reports =
                ParallelQueries.queryAll(nodes, node -> () -> proxies.fetchReport(node.id(), 0), TIMEOUT);
        List<ManagerStatus> managers = new ArrayList<>();
        for (int at = 0; at < nodes.size(); at++) {
            managers.add(
                    reports.get(at).state() == Future.State.SUCCESS
                            ? evaluate(nodes.get(at), reports.get(at).resultNow(), view)
                            : new ManagerStatus(nodes.get(at), RouteText.DAEMON_SILENT.format(), false));
        }
        view.managers().stream()
                .filter(Node::isDown)
                .forEach(node -> managers.add(new ManagerStatus(node, "down", false)));
        managers.sort(Comparator.comparing(ManagerStatus::hostname));
        Optional<Dashboard> settings = view.dashboard();
        Optional<RouteStatus> route = settings.map(dashboard -> RouteStatuses.of(dashboard, view));
        JsonBodies.respondJson(
                call,
                200,
                new Status(
                        settings.map(Dashboard::origin).orElse(""),
                        settings,
                        view.identityProvider().map(IdentityProvider::withoutSecret),
                        route.map(RouteStatus::issuer).orElse(""),
                        route.flatMap(status -> status.findProblem(Instant.now()))
                                .orElse(""),
                        settings.flatMap(dashboard -> DashboardCertificates.findExposure(dashboard, view))
                                .map(risk -> risk.cause() + ": " + risk.cure())
                                .orElse(""),
                        managers));
    }

    /// Compares a manager's report with the stored settings and certificate.
    private static ManagerStatus evaluate(Node node, NodeProxies.Report report, View view) {
        if (view.dashboard().isEmpty()) {
            return new ManagerStatus(
                    node,
                    report.dashboard().isEmpty() ? "stopped" : "stopping",
                    report.dashboard().isEmpty());
        }
        Optional<String> obstacle = findObstacle(report, view.dashboard().get(), view);
        return new ManagerStatus(node, obstacle.orElse("serving"), obstacle.isEmpty());
    }

    /// Returns why a manager does not serve the dashboard as it is stored; empty if the manager does.
    private static Optional<String> findObstacle(NodeProxies.Report report, Dashboard dashboard, View view) {
        Optional<DashboardLink.Report> served =
                report.dashboard().filter(loaded -> loaded.settings().equals(dashboard));
        Optional<String> digest = CertificatePlan.Job.of(dashboard, view)
                .certificateFromSource()
                .filter(issued -> issued.end().isAfter(Instant.now()))
                .map(issued -> Hashes.hex(issued.pem()));
        if (served.isPresent() && !served.get().problem().isEmpty()) {
            return Optional.of(served.get().problem());
        }
        if (digest.isPresent()
                && digest.equals(
                        served.filter(DashboardLink.Report::isVerified).map(DashboardLink.Report::certificateDigest))) {
            return Optional.empty();
        }
        if (!report.problem().isEmpty()) {
            return Optional.of(report.problem());
        }
        return Optional.of(digest.isEmpty() ? "waiting for the certificate" : "starting");
    }
}
