package io.panal.web.server;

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
import io.panal.web.cluster.DockerClient;
import io.panal.web.cluster.ManagerSelector;
import io.panal.web.cluster.TaskContainerAddress;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.PageFiles;
import io.panal.web.http.VisitorRole;
import io.panal.web.terminal.SessionTerminals;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The dashboard's server, with the page and the calls to show and change one cluster.
public final class DashboardServer implements Closeable {
    private static final List<String> SHELL = List.of("sh", "-c", "exec $(command -v bash || command -v sh)");

    private final RequestAuthenticator guard;
    private final PageFiles pages;
    private final Cluster cluster;
    private final ManagerSelector managers;
    private final ClusterWatch watch;
    private final ClusterAccess access = new Access();
    private final SessionTerminals terminals = new SessionTerminals();
    private final Router router = new Router(call -> {
        throw new HttpRefusal(404, "there is no %s %s".formatted(call.exchange().method(), call.path()));
    });
    private final HttpServer server = new HttpServer(this::respond, ClientLimits.standard(), RequestAuthenticator.SECURITY_HEADERS);

    /// The cluster to show.
    ///
    /// @param managers the managers, of which any may answer
    /// @param docker the client for shells
    public record Cluster(List<DaemonAddress> managers, boolean readOnly, DockerClient docker) {
        public Cluster {
            managers = List.copyOf(managers);
        }
    }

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

    /// @param tls required if other hosts can reach the address
    public InetSocketAddress listen(InetSocketAddress address, Optional<Tls> tls) throws IOException {
        return tls.isPresent() ? server.listenTls(address, tls.orElseThrow()) : server.listenTcp(address);
    }

    /// Reads the cluster before the first browser asks.
    public void prepare() {
        watch.prepare();
    }

    private void respond(Exchange exchange) throws IOException {
        guard.checkOrigin(exchange);
        if (exchange.path().startsWith("/api/")) {
            if (guard.role(exchange) == VisitorRole.NONE) {
                throw new HttpRefusal(
                        401, "the token is missing or no longer valid: open the link that panal dashboard printed");
            }
            router.handle(exchange);
        } else if (exchange.path().equals("/")) {
            exchange.responseHeader("Location", "/cluster" + exchange.target().substring(1));
            exchange.respondEmpty(302);
        } else {
            pages.respond(exchange);
        }
    }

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
        public ClusterWatch watch(Call call) {
            return watch;
        }

        /// Users of the second link can only read.
        @Override
        public boolean isReader(Call call) {
            return cluster.readOnly() || guard.role(call.exchange()) != VisitorRole.TEACHER;
        }
    }

    private void respondWithClusterInfo(Call call) throws IOException {
        String name = String.join(
                ", ", cluster.managers().stream().map(DaemonAddress::name).toList());
        JsonRecords.respond(call.exchange(), 200, Map.of("name", name, "readOnly", access.isReader(call)));
    }

    private void respondWithRights(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, OwnRights.read(managers.select()));
    }

    private void streamLiveUpdates(Call call) throws IOException {
        new Broadcast().serve(WebSocket.accept(call.exchange()), List::of, watch);
    }

    private void openTaskTerminal(Call call) throws IOException {
        access.requireWriteAccess(call);
        TaskContainerAddress place = TaskContainerAddress.of(managers.select(), call.name("task"));
        var words = new ArrayList<>(List.of("exec", "--interactive", "--tty", place.container()));
        words.addAll(SHELL);
        MachineRoutes.serveTerminal(
                call, terminals, place.container(), () -> cluster.docker().commandLine(place.engine(), words));
    }

    @Override
    public void close() throws IOException {
        server.close();
        terminals.close();
        watch.close();
    }
}
