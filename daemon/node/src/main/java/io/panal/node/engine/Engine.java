package io.panal.node.engine;

import io.panal.api.model.Condition;
import io.panal.api.reason.Remedy;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Operation;
import io.panal.builder.buildkit.Buildkit;
import io.panal.containers.images.ImageSource;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.specification.Volumes;
import io.panal.gate.AuditLog;
import io.panal.gate.Caller;
import io.panal.gate.Gate;
import io.panal.gate.UserPort;
import io.panal.http.ApiVersion;
import io.panal.http.Call;
import io.panal.http.ClientLimits;
import io.panal.http.Endpoint;
import io.panal.http.Exchange;
import io.panal.http.Handler;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.images.client.RegistryClient;
import io.panal.manager.oidc.OidcCalls;
import io.panal.manager.signin.SessionCalls;
import io.panal.manager.signin.Sessions;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.local.InvalidNetworkException;
import io.panal.node.engine.build.BuildCalls;
import io.panal.node.engine.build.BuildkitBuilds;
import io.panal.node.engine.build.ContextCalls;
import io.panal.node.engine.build.DeployerBuilds;
import io.panal.node.engine.cluster.AccessCalls;
import io.panal.node.engine.cluster.AddressCalls;
import io.panal.node.engine.cluster.BackupCalls;
import io.panal.node.engine.cluster.BuiltImages;
import io.panal.node.engine.cluster.CarryCalls;
import io.panal.node.engine.cluster.ClusterCalls;
import io.panal.node.engine.cluster.DashboardCalls;
import io.panal.node.engine.cluster.DeployerImages;
import io.panal.node.engine.cluster.HistoryCalls;
import io.panal.node.engine.cluster.InvitationCalls;
import io.panal.node.engine.cluster.ManagerDigests;
import io.panal.node.engine.cluster.MembershipCalls;
import io.panal.node.engine.cluster.MovedTags;
import io.panal.node.engine.cluster.ProxyCalls;
import io.panal.node.engine.cluster.RemoteTasks;
import io.panal.node.engine.cluster.RestoreCalls;
import io.panal.node.engine.cluster.ServiceLogCalls;
import io.panal.node.engine.cluster.SwarmRegistryCalls;
import io.panal.node.engine.cluster.UsageCalls;
import io.panal.node.engine.containers.ArchiveCalls;
import io.panal.node.engine.containers.AttachCalls;
import io.panal.node.engine.containers.ContainerCalls;
import io.panal.node.engine.containers.ContainerJson;
import io.panal.node.engine.containers.CreateCalls;
import io.panal.node.engine.containers.ExecCalls;
import io.panal.node.engine.containers.ForwardCalls;
import io.panal.node.engine.containers.SocketAttachCalls;
import io.panal.node.engine.containers.StatisticsCalls;
import io.panal.node.engine.containers.UpdateCalls;
import io.panal.node.engine.containers.VolumeCalls;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.Refusals;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.engine.images.CommitCalls;
import io.panal.node.engine.images.ImageCalls;
import io.panal.node.engine.images.RegistryCalls;
import io.panal.node.engine.images.SaveCalls;
import io.panal.node.engine.images.ServiceImages;
import io.panal.node.engine.networks.AttachedNetworks;
import io.panal.node.engine.networks.NetworkCalls;
import io.panal.node.engine.networks.NetworkConnections;
import io.panal.node.engine.networks.NetworkHealthCalls;
import io.panal.node.engine.system.DiskUsageCalls;
import io.panal.node.engine.system.EngineFacts;
import io.panal.node.engine.system.EventCalls;
import io.panal.node.engine.system.HostMetrics;
import io.panal.node.engine.system.InfoCalls;
import io.panal.node.engine.system.MetricCalls;
import io.panal.node.engine.system.SwarmMetrics;
import io.panal.node.engine.system.VersionCalls;
import io.panal.node.health.Diagnosis;
import io.panal.node.host.BuildCommandRunner;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerStarts;
import io.panal.node.host.EventFeed;
import io.panal.node.host.PreviousSwarmNetworks;
import io.panal.node.registry.SwarmRegistry;
import io.panal.node.swarm.NodeEngines;
import io.panal.node.swarm.NodeHistories;
import io.panal.node.swarm.NodeNetworks;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import io.panal.node.swarm.TaskLogs;
import io.panal.node.usage.NodeUsages;
import io.panal.node.usage.SwarmUsage;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.docker.VolumeCarrier;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Implements this node's Docker Engine API, as a [Handler] that can serve any number of sockets.
public final class Engine implements Handler, AutoCloseable {
    /// The dependencies of the Engine API's cluster endpoints.
    ///
    /// @param registries the client for requests to image registries
    public record Parts(
            EngineFacts facts,
            Swarm swarm,
            TaskLogs logs,
            NodeNetworks networks,
            NodeEngines engines,
            NodeUsages usages,
            NodeProxies proxies,
            NodeHistories histories,
            Diagnosis.Source health,
            EventFeed events,
            RegistryClient registries) {}

    /// The dependencies of the Engine API's endpoints for this host's containers, images and volumes.
    public record Host(
            ContainerServices services,
            LocalImages images,
            Volumes volumes,
            SwarmRegistry registry,
            Restic.Setup restic,
            ImageSource taskImages,
            VolumeCarrier carrier) {}

    /// Maps each HTTP method and path to an endpoint.
    private final Router router;
    /// The endpoints for swarm objects, such as services and nodes.
    private final ClusterCalls cluster;
    private final AuditLog audit;
    /// Authorizes and audits API requests.
    private final Gate gate;
    /// The TLS listener on which a manager serves the API to remote users.
    private final UserPort users;
    /// The sign-ins at an OIDC provider, whose accounts are watched until the engine closes.
    private final OidcCalls oidc;
    /// This host's containers, whose restart supervision stops when the engine closes.
    private final Containers containers;
    /// Serves the BuildKit protocol for image builds.
    private final Buildkit buildkit;
    /// Admits and limits the builds of deployers.
    private final DeployerBuilds deployerBuilds;
    /// Stores the build contexts of stacks.
    private final ContextCalls contexts;
    /// The endpoints `/metrics` and `/healthz`.
    private final MetricCalls metrics;
    /// Forwards requests about a task's container to the task's node.
    private final RemoteTasks remote;
    /// The endpoints for temporary URLs from which a new host installs Panal and joins the swarm.
    private final InvitationCalls invitations;
    /// The endpoints that back up and restore the swarm's state.
    private final BackupCalls backups;
    /// The endpoints for the settings of the served dashboard.
    private final DashboardCalls dashboard;

    /// Registers all API routes, removes leftovers of earlier uploads and builds, and starts supervising container
    /// restarts.
    public Engine(Parts parts, Host host) throws IOException {
        ContainerServices shared = host.services();
        var services = new ServiceImages(parts.swarm(), host.images());
        var registries = new RegistryCalls(parts.registries(), services);
        cluster = new ClusterCalls(
                parts.swarm(),
                shared.networks().local(),
                new MovedTags(registries::resolve),
                new ManagerDigests(services::digestOf, registries::resolveInRegistry),
                new DeployerImages(services::digestOf, services::isProvided, registries::resolveInRegistry));
        router = new Router(Router::notFound);
        new VersionCalls(parts.facts(), parts.swarm()).routes(router);
        new MembershipCalls(parts.swarm(), new PreviousSwarmNetworks(shared.containers(), shared.networks()))
                .routes(router);
        new ServiceLogCalls(parts.swarm(), parts.logs()).routes(router, cluster);
        new UsageCalls(parts.swarm(), new SwarmUsage(parts.usages()), parts.health()).routes(router);
        new EventCalls(parts.events(), Clock.systemUTC()).routes(router);
        registries.routes(router);
        new SwarmRegistryCalls(host.registry(), parts.swarm()).routes(router);
        new AddressCalls(parts.swarm(), parts.proxies()).routes(router);
        dashboard = new DashboardCalls(parts.swarm(), parts.proxies());
        dashboard.routes(router);
        new ProxyCalls(parts.swarm(), parts.proxies()).routes(router);
        new HistoryCalls(parts.swarm(), parts.histories()).routes(router);
        invitations = new InvitationCalls(parts.swarm(), shared.networks().listeners());
        invitations.routes(router);
        backups = new BackupCalls(
                parts.swarm(),
                host.restic(),
                new BuiltImages(
                        host.images(),
                        host.taskImages(),
                        registries::isInRegistry,
                        parts.facts().dataRoot().resolve("archives")));
        new RestoreCalls(parts.swarm(), host.restic()).routes(router);
        new CarryCalls(host.carrier(), parts.swarm()).routes(router);
        backups.routes(router);
        var attached = new AttachedNetworks(shared.networks(), parts.swarm());
        var containerJson = new ContainerJson(shared.containers(), attached, Clock.systemUTC());
        var uploads = new UploadedArchives(parts.facts().dataRoot().resolve("archives"));
        uploads.clear();
        BuildCommandRunner.clearLeftovers(shared);
        remote = new RemoteTasks(shared.lookup(), parts.swarm(), parts.engines());
        var executions = new ExecCalls(shared);
        new InfoCalls(parts.facts(), parts.swarm(), shared, parts.events(), parts.proxies()).routes(router);
        new DiskUsageCalls(shared, containerJson, host.volumes(), parts.facts().dataRoot()).routes(router);
        var starts = new ContainerStarts(shared);
        metrics = new MetricCalls(
                new HostMetrics(parts.facts(), shared, parts.events()),
                new SwarmMetrics(parts.swarm(), parts.proxies()),
                parts.histories(),
                parts.health());
        metrics.routes(router);
        new ContainerCalls(shared, containerJson, starts, executions).routes(router);
        new UpdateCalls(shared).routes(router);
        new CreateCalls(shared).routes(router);
        new AttachCalls(shared).routes(router);
        new ForwardCalls(shared).routes(router);
        new SocketAttachCalls(shared).routes(router);
        new StatisticsCalls(shared).routes(router);
        executions.routes(router);
        new NetworkHealthCalls(shared.networks(), parts.swarm(), parts.networks()).routes(router);
        new VolumeCalls(host.volumes(), shared.volumes(), shared.containers(), parts.events()).routes(router);
        new NetworkCalls(shared, parts.swarm(), cluster, attached).routes(router);
        new NetworkConnections(shared, starts, attached).routes(router);
        var commits = new CommitCalls(shared, uploads);
        commits.routes(router);
        new SaveCalls(shared.containers().images(), uploads, parts.events()).routes(router);
        new ImageCalls(host.images(), services, shared.containers(), parts.events(), commits).routes(router);
        buildkit = new Buildkit(
                shared.containers(),
                host.images(),
                new BuildkitBuilds(shared, host.images(), uploads),
                new Buildkit.EngineInfo(
                        parts.facts().engineId(),
                        parts.facts().version(),
                        parts.facts().dataRoot().resolve("build-contexts")));
        router.on("POST", "/grpc", buildkit::serveGrpc)
                .on("POST", "/session", buildkit::serveSession)
                .on("PRI", "*", buildkit::servePriorKnowledge);
        deployerBuilds = new DeployerBuilds(shared, parts.swarm(), parts.facts().dataRoot());
        contexts = new ContextCalls(buildkit.stackContexts(), parts.swarm());
        new BuildCalls(shared, host.images(), uploads, buildkit, deployerBuilds, contexts).routes(router);
        new ArchiveCalls(shared).routes(router);
        cluster.routes(router);
        audit = new AuditLog(parts.facts().dataRoot().resolve("audit"));
        gate = new Gate(parts.swarm(), audit);
        users = new UserPort(
                gate,
                parts.swarm(),
                new UserPort.Host(
                        () -> new HttpServer(
                                createHandler(gate::admitUser, this::dispatch),
                                ClientLimits.standard(),
                                headers(parts.facts().version())),
                        () -> List.of(parts.swarm().membership().nodeAddress()),
                        port -> shared.networks().listeners().setPort(NodeListeners.Purpose.USERS, port)));
        new AccessCalls(parts.swarm(), parts.engines(), users, audit).routes(router);
        var sessions = new Sessions(parts.swarm(), parts.swarm()::submit);
        new SessionCalls(sessions, gate.anonymousBudget()).routes(router);
        oidc = new OidcCalls(sessions, gate.anonymousBudget());
        oidc.routes(router);
        router.on("GET", "/panal/api", call -> JsonBodies.respondJson(call, 200, router.routes()));
        containers = shared.containers();
        shared.watch().start(containers, shared.networks().local());
        containers.supervise(starts);
    }

    /// Returns the HTTP headers that every Engine API response includes, for the given Panal version.
    public static Map<String, String> headers(String version) {
        return Map.of(
                "Api-Version",
                ApiVersion.NEWEST.toString(),
                "Docker-Experimental",
                "false",
                "Ostype",
                "linux",
                "Server",
                "Panal/%s (linux)".formatted(version));
    }

    /// Returns a handler that serves only `/metrics` and `/healthz`.
    public Handler metricsHandler() {
        return metrics.publicHandler();
    }

    /// Returns the handler for requests that managers relay to this node. Allows only requests about task
    /// containers and this node's audit log.
    public Handler tasksHandler() {
        return createHandler(gate::admitRelayed, (route, call, endpoint) -> {
            if (!remote.isAboutTask(call) && !Operation.of(route).equals(Optional.of(Operation.AUDIT_OF_NODE))) {
                throw new HttpRefusal(403, "a node responds to managers only about containers of tasks");
            }
            remote.requireOpenToCaller(call);
            endpoint.respond(call);
        });
    }

    /// Returns the handler of the session socket, on which the served dashboard sends its browsers' requests.
    public Handler sessionHandler() {
        return createHandler(gate::admitSession, this::dispatch);
    }

    /// Returns the listener on which a manager serves the Engine API to users with keys.
    public UserPort users() {
        return users;
    }

    /// Updates the users' API listener, and returns warnings if that port cannot be served or the audit log cannot
    /// be written, or if a worker could pose as the dashboard.
    public List<Condition> conditions() {
        boolean _ = users.reconcile();
        Optional<Condition> ofPort = users.problem()
                .map(reason -> Condition.warning(Condition.Kind.PORTS, reason, Remedy.FREE_PORT.text())
                        .withSubject("users"));
        Optional<Condition> ofDisk = audit.flush()
                .map(reason -> Condition.warning(Condition.Kind.DISK, reason, Remedy.FREE_AUDIT_DISK.text())
                        .withSubject("audit"));
        return Stream.of(ofPort, ofDisk, dashboard.findExposure())
                .flatMap(Optional::stream)
                .toList();
    }

    /// Stops the users' listener, container restarts, builds, invitations and scheduled backups.
    @Override
    public void close() {
        users.close();
        oidc.close();
        containers.stopSupervising();
        buildkit.close();
        deployerBuilds.close();
        contexts.close();
        invitations.close();
        backups.close();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        createHandler(gate::admitAdministrator, this::dispatch).handle(exchange);
    }

    /// Returns a handler that passes each routed request through access control, and then to the dispatcher.
    private Handler createHandler(Router.Interceptor accessControl, Router.Interceptor dispatcher) {
        return exchange -> router.handle(
                exchange,
                (route, call, endpoint) -> accessControl.intercept(
                        route,
                        call,
                        allowed -> respond(allowed, admitted -> dispatcher.intercept(route, admitted, endpoint))));
    }

    /// Sends an authorized request to the cluster API, to the node of the addressed task, or to the local
    /// endpoint.
    private void dispatch(String route, Call call, Endpoint endpoint) throws IOException {
        if (Caller.current().nonAdminUser().isPresent()
                && Operation.of(route).orElseThrow().place() == Operation.Place.BOTH) {
            cluster.respond(call);
        } else if (!remote.respond(call)) {
            endpoint.respond(call);
        }
    }

    /// Invokes an endpoint, and translates domain exceptions into HTTP errors.
    private static void respond(Call call, Endpoint endpoint) throws IOException {
        try {
            endpoint.respond(call);
        } catch (ApiRefusal refusal) {
            throw new HttpRefusal(refusal.status(), refusal.message());
        } catch (InvalidNetworkException refused) {
            throw Refusals.of(refused);
        } catch (ContainersException failure) {
            throw Refusals.of(failure);
        }
    }
}
