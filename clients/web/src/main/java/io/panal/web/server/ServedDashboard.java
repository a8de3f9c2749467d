package io.panal.web.server;

import io.panal.api.reason.AccessText;
import io.panal.api.reason.RefusalText;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.OwnRights;
import io.panal.client.engine.RefusedException;
import io.panal.http.Call;
import io.panal.http.ClientLimits;
import io.panal.http.Endpoint;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.web.cluster.TaskContainerAddress;
import io.panal.web.http.HostCookie;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.OriginGuard;
import io.panal.web.http.PageFiles;
import io.panal.web.terminal.ContainerProgram;
import io.panal.web.terminal.SessionTerminals;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/// The HTTP server of the dashboard that a manager serves behind its HAProxy.
///
/// The server has no rights, and remembers no session: the daemon validates the cookie of each request first, and
/// then receives all that the request causes with the same token.
public final class ServedDashboard implements Closeable {
    /// The limits for a small heap. The headers have room for the cookies that sibling sites set.
    private static final ClientLimits LIMITS = new ClientLimits(
            16 << 10,
            64 << 10,
            512 << 10,
            new ClientLimits.Connections(256, 512, false),
            ClientLimits.standard().timeouts());
    /// The output that a shell retains for a slow browser.
    private static final int SCROLLBACK_BYTES = 256 << 10;
    /// The estimated memory of a running shell. It exceeds that of a browser's connection to the shell, which
    /// would come back after an eviction.
    private static final int SHELL_BYTES = 448 << 10;
    /// Matches the daemon's paths whose responses contain a session's token.
    private static final Pattern SIGN_IN_PATH = Pattern.compile("panal/+sign-in");
    /// The one client as which all browsers count until the daemon accepts their sessions.
    private static final String ANONYMOUS = "";
    /// The sender of the current request.
    private static final ScopedValue<Visitor> VISITOR = ScopedValue.newInstance();

    private final SessionSocket socket;
    private final OriginGuard guard;
    private final PageFiles pages;
    private final UserWatches watches = new UserWatches();
    private final UserRequests requests = new UserRequests();
    private final SessionTerminals terminals = new SessionTerminals(SCROLLBACK_BYTES);
    private final AtomicInteger openRequests = new AtomicInteger();
    /// Limits the requests for files and sign-ins, which a client can keep open. So few cannot fill the server's
    /// memory budget, which would evict the download of a real browser first.
    private final AnonymousRequests publicRequests = new AnonymousRequests(96);
    /// Limits the requests whose cookies the daemon is validating.
    private final AnonymousRequests authentications = new AnonymousRequests(128);
    /// Dispatches the requests below `/api/sign-in`, which need no session.
    private final Router signInRouter = new Router(Router::notFound);
    /// Dispatches the other requests below `/api/`.
    private final Router router = new Router(Router::notFound);
    private final HttpServer server =
            new HttpServer(Refusals.explain(this::respond), LIMITS, OriginGuard.responseHeaders());

    /// A browser whose session the daemon has just accepted.
    ///
    /// @param user the user's ID
    /// @param daemon the address that carries the session's token
    private record Visitor(String user, DaemonAddress daemon) {}

    /// Creates the server and registers the endpoints. No socket is open until [#listen].
    ///
    /// @param sessionSocket the daemon's session socket
    /// @param origin the dashboard's origin as a browser writes it
    public ServedDashboard(Path sessionSocket, String origin, PageFiles pages) {
        this.socket = new SessionSocket(sessionSocket);
        this.guard = new OriginGuard(origin);
        this.pages = pages.withSignIn();
        var about = Map.of("name", origin.replaceFirst(".*//", ""), "readOnly", false, "served", true);
        new SignInRoutes(socket).register(signInRouter);
        router.on("GET", "/api/cluster", call -> JsonRecords.respond(call.exchange(), 200, about))
                .on("GET", "/api/cluster/rights", ServedDashboard::respondWithRights)
                .on("GET", "/api/cluster/live", this::streamLiveUpdates)
                .on("GET", "/api/cluster/tasks/{task}/terminals/{id}", this::openTaskTerminal);
        new DashboardRoutes(new Access()).register(router);
    }

    /// Starts accepting connections on a unix socket, which the group of the socket's directory may use.
    public void listen(Path path) throws IOException {
        Path directory = path.toAbsolutePath().resolveSibling(".");
        server.listenUnix(
                path, Files.readAttributes(directory, PosixFileAttributes.class).group());
    }

    /// Returns whether any request is being served, also an anonymous one.
    public boolean hasOpenRequests() {
        return openRequests.get() > 0;
    }

    /// Returns for how long no signed-in browser has been connected, and no shell has waited for one.
    public Duration idleTime() {
        return requests.idleTime();
    }

    /// Handles every request, and passes the daemon's refusals on with their status.
    private void respond(Exchange exchange) throws IOException {
        exchange.attributeTo(ANONYMOUS);
        openRequests.incrementAndGet();
        try {
            dispatch(exchange);
        } catch (HttpRefusal refusal) {
            throw refusal;
        } catch (RefusedException refused) {
            throw new HttpRefusal(refused.status(), refused.reason());
        } catch (IOException failure) {
            // The server would log any other exception, and an anonymous client can cause these by disconnecting.
            throw new HttpRefusal(502, RefusalText.MANAGER_DAEMON_SILENT.format(failure.getMessage()));
        } finally {
            openRequests.decrementAndGet();
        }
    }

    /// Checks where a request comes from, and serves a file, a sign-in or a user's request.
    private void dispatch(Exchange exchange) throws IOException {
        String path = exchange.path();
        boolean isPage = !path.startsWith("/api/");
        guard.check(exchange, isPage);
        if (isPage) {
            try (var _ = admit(publicRequests, exchange)) {
                pages.respond(exchange);
            }
        } else if (path.startsWith("/api/sign-in")) {
            try (var _ = admit(publicRequests, exchange)) {
                signInRouter.handle(exchange);
            }
        } else {
            router.handle(exchange, this::serveUser);
        }
    }

    /// Counts a request against a limit for anonymous clients.
    private static AnonymousRequests.Slot admit(AnonymousRequests limit, Exchange exchange) {
        return limit.admit(exchange.header("X-Forwarded-For").orElse(""), exchange::disconnect);
    }

    /// Runs an endpoint as the user whom the daemon finds for the request's cookie.
    private void serveUser(String route, Call call, Endpoint endpoint) throws IOException {
        Visitor visitor = authenticate(call.exchange());
        if (SIGN_IN_PATH.matcher(call.path()).find()) {
            throw new HttpRefusal(404, "sign in at /sign-in");
        }
        call.exchange().attributeTo(visitor.user());
        boolean _ = ScopedValue.where(VISITOR, visitor).call(() -> {
            requests.serve(visitor.user(), route, call, endpoint);
            return true;
        });
    }

    /// Asks the daemon whose session the request's cookie is.
    private Visitor authenticate(Exchange exchange) throws IOException {
        DaemonAddress daemon =
                socket.withCookie(exchange).orElseThrow(() -> new HttpRefusal(401, AccessText.NOT_SIGNED_IN.format()));
        try (var _ = admit(authentications, exchange)) {
            return new Visitor(
                    SessionSocket.send(daemon, "GET", "/panal/session").text("UserId"), daemon);
        }
    }

    private static void respondWithRights(Call call) throws IOException {
        JsonRecords.respond(
                call.exchange(), 200, OwnRights.readWithLocked(VISITOR.get().daemon()));
    }

    private void streamLiveUpdates(Call call) throws IOException {
        watches.serve(call.exchange(), VISITOR.get().user(), VISITOR.get().daemon());
    }

    /// Attaches a WebSocket to a shell in a task's container, which only the same session can reach again.
    ///
    /// The shell is a request of that session to the daemon, which ends it with the session or the user's rights,
    /// also while no browser is attached.
    private void openTaskTerminal(Call call) throws IOException {
        // A plain GET needs no Origin, so it must start nothing.
        if (call.exchange().header("Upgrade").isEmpty()) {
            throw new HttpRefusal(426, "a shell needs a websocket");
        }
        Visitor visitor = VISITOR.get();
        String scope = HostCookie.SESSION.read(call.exchange()).orElseThrow() + "/" + call.name("task");
        MachineRoutes.serveTerminal(call, terminals, scope, size -> {
            var place = TaskContainerAddress.of(visitor.daemon(), call.name("task"));
            var shell = ContainerProgram.start(place.engine(), place.container(), DashboardServer.SHELL, size);
            shell.releaseOnClose(requests.hold(visitor.user(), SHELL_BYTES, shell::abort));
            return shell;
        });
    }

    /// Directs every request to the daemon with its own session. The daemon hides what the user may not see.
    private static final class Access implements ClusterAccess {
        @Override
        public String path() {
            return "/api/cluster";
        }

        @Override
        public DaemonAddress manager(Call call) {
            return VISITOR.get().daemon();
        }

        @Override
        public String identify(Call call) {
            return VISITOR.get().user();
        }

        @Override
        public boolean isReader(Call call) {
            return false;
        }

        @Override
        public void requireRecentSignIn(Call call) throws IOException {
            DaemonAddress manager = manager(call);
            try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
                if (!engine.get(Operation.SESSION_INSPECT).isTrue("IsRecent")) {
                    throw new HttpRefusal(428, AccessText.SIGN_IN_NOT_RECENT.format());
                }
            }
        }

        @Override
        public void requireDeployRight(Call call, String stack) throws IOException {
            OwnRights rights = OwnRights.read(manager(call));
            if (!rights.canDeploy(stack)) {
                throw new HttpRefusal(403, AccessText.MAY_NOT_DEPLOY.format(rights.user(), stack));
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        terminals.close();
    }
}
