package io.panal.web.server;

import io.panal.api.reason.RequestText;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.OwnRights;
import io.panal.http.Call;
import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.http.Tls;
import io.panal.http.WebSocket;
import io.panal.web.cluster.ClusterWatch;
import io.panal.web.cluster.ManagerSelector;
import io.panal.web.cluster.TaskContainerAddress;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.http.VisitorRole;
import io.panal.web.terminal.ContainerProgram;
import io.panal.web.terminal.SessionTerminals;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The HTTP server of `panal dashboard`, which serves the page and the API to view and change one cluster.
public final class DashboardServer implements Closeable {
    /// The command that starts bash, or else sh, for a terminal in a task's container.
    static final List<String> SHELL = List.of("sh", "-c", "exec $(command -v bash || command -v sh)");

    /// Checks each request's origin and access token.
    private final RequestAuthenticator guard;
    /// Serves the dashboard's static files.
    private final PageFiles pages;
    /// The manager addresses and the read-only setting of the displayed cluster.
    private final Cluster cluster;
    /// Selects a responding manager for Engine API requests.
    private final ManagerSelector managers;
    /// Tracks the cluster's state, and pushes changes to browsers.
    private final ClusterWatch watch;
    /// Gives the endpoints a manager's address and the caller's rights.
    private final ClusterAccess access = new Access();
    /// The open browser shells in task containers.
    private final SessionTerminals terminals = new SessionTerminals();
    /// Dispatches the requests below `/api/`, and responds with 404 to unknown paths.
    private final Router router = new Router(call -> {
        throw new HttpRefusal(404, "there is no %s %s".formatted(call.exchange().method(), call.path()));
    });
    /// Accepts the browsers' HTTP connections.
    private final HttpServer server = new HttpServer(
            Refusals.explain(this::respond), ClientLimits.standard(), RequestAuthenticator.SECURITY_HEADERS);

    /// The connection settings of the cluster that the dashboard shows.
    ///
    /// @param managers the managers' addresses, any of which may serve a request
    /// @param readOnly whether changes are forbidden for all users
    public record Cluster(List<DaemonAddress> managers, boolean readOnly) {
        public Cluster {
            managers = List.copyOf(managers);
        }
    }

    /// Creates the server and registers the endpoints. No port is open until [#listen].
    public DashboardServer(Cluster cluster, RequestAuthenticator guard, PageFiles pages) {
        this.cluster = cluster;
        this.guard = guard;
        this.pages = pages;
        this.managers = new ManagerSelector(cluster::managers);
        this.watch = new ClusterWatch(managers);
        router.on("GET", "/api/cluster", this::respondWithClusterInfo)
                .on("GET", "/api/cluster/rights", this::respondWithRights)
                .on("GET", "/api/cluster/live", this::streamLiveUpdates)
                .on("GET", "/api/cluster/tasks/{task}/terminals/{id}", this::openTaskTerminal);
        new DashboardRoutes(access).register(router);
    }

    /// Starts accepting connections, and returns the bound address.
    ///
    /// @param tls the TLS configuration, which is required if other hosts can reach the address
    public InetSocketAddress listen(InetSocketAddress address, Optional<Tls> tls) throws IOException {
        return tls.isPresent() ? server.listenTls(address, tls.orElseThrow()) : server.listenTcp(address);
    }

    /// Preloads the cluster's state before the first browser connects.
    public void prepare() {
        watch.prepare();
    }

    /// Handles every HTTP request: checks the origin, authenticates and routes API calls, or serves a static file.
    private void respond(Exchange exchange) throws IOException {
        guard.checkOrigin(exchange);
        if (exchange.path().startsWith("/api/")) {
            if (guard.role(exchange) == VisitorRole.NONE) {
                throw new HttpRefusal(401, RequestText.DASHBOARD_TOKEN_INVALID.format());
            }
            router.handle(exchange);
        } else if (exchange.path().equals("/")) {
            exchange.responseHeader("Location", "/cluster" + exchange.target().substring(1));
            exchange.respondEmpty(302);
        } else {
            pages.respond(exchange);
        }
    }

    /// Directs every request to the dashboard's single cluster, with the rights of the request's token.
    private final class Access implements ClusterAccess {
        @Override
        public String path() {
            return "/api/cluster";
        }

        @Override
        public DaemonAddress manager(Call call) throws IOException {
            return managers.select();
        }

        @Override
        public String identify(Call call) {
            return "";
        }

        /// Returns true if the dashboard is read-only, or the caller uses the second, read-only link.
        @Override
        public boolean isReader(Call call) {
            return cluster.readOnly() || guard.role(call.exchange()) != VisitorRole.TEACHER;
        }
    }

    /// Responds with the cluster's display name, and whether the caller is read-only.
    private void respondWithClusterInfo(Call call) throws IOException {
        String name = String.join(
                ", ", cluster.managers().stream().map(DaemonAddress::name).toList());
        JsonRecords.respond(call.exchange(), 200, Map.of("name", name, "readOnly", access.isReader(call)));
    }

    /// Responds with the permissions that the dashboard's own credentials have in the swarm.
    private void respondWithRights(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, OwnRights.readWithLocked(managers.select()));
    }

    /// Upgrades the request to a WebSocket, and pushes cluster changes until the browser disconnects.
    private void streamLiveUpdates(Call call) throws IOException {
        new Broadcast().serve(WebSocket.accept(call.exchange()), List::of, watch);
    }

    /// Attaches a WebSocket to a shell in a task's container. Requires write access.
    private void openTaskTerminal(Call call) throws IOException {
        access.requireWriteAccess(call);
        MachineRoutes.serveTerminal(call, terminals, call.name("task"), size -> {
            var place = TaskContainerAddress.of(managers.select(), call.name("task"));
            return ContainerProgram.start(place.engine(), place.container(), SHELL, size);
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        terminals.close();
        watch.close();
    }
}
