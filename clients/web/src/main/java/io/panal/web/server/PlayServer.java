package io.panal.web.server;

import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import io.panal.http.Tls;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.lesson.Courses;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// The HTTP server of `panal play`, which serves the playground's page and API, and closes expired sessions.
public final class PlayServer implements Closeable {
    private static final Logger LOG = System.getLogger(PlayServer.class.getName());
    /// The time between two checks for expired playground sessions.
    private static final Duration EXPIRY_CHECK_INTERVAL = Duration.ofSeconds(10);

    /// Checks each request's origin and access token.
    private final RequestAuthenticator guard;
    /// Serves the playground's static files.
    private final PageFiles pages;
    /// Creates, finds and closes this host's practice sessions.
    private final Playground playground;
    /// Dispatches the requests below `/api/`, and responds with 404 to unknown paths.
    private final Router router = new Router(call -> {
        throw new HttpRefusal(404, "there is no %s %s".formatted(call.exchange().method(), call.path()));
    });
    /// Accepts the browsers' HTTP connections.
    private final HttpServer server = new HttpServer(
            Refusals.explain(this::respond), ClientLimits.standard(), RequestAuthenticator.SECURITY_HEADERS);
    /// Makes the ports of playground machines reachable through ports of this host.
    private final MachinePortForwarder forwarder;
    /// Authorizes requests, and finds the playground session that a request addresses.
    private final SessionAccess gate;
    /// The background thread that closes expired playground sessions.
    private final Thread expiry;
    /// The TCP port on which the server listens.
    private int port;

    private PlayServer(
            RequestAuthenticator guard, PageFiles pages, Playground playground, MachinePortForwarder forwarder) {
        this.guard = guard;
        this.pages = pages;
        this.playground = playground;
        this.gate = new SessionAccess(guard, playground);
        this.forwarder = forwarder;
        this.expiry = Thread.ofVirtual().name("expiry").unstarted(this::runExpiryLoop);
    }

    /// Starts a server on `address`, and the thread that closes expired sessions.
    ///
    /// @param tls the TLS configuration, which is required if other hosts can reach the address
    /// @param ports the host ports for forwarding to machines; if empty, any free ports
    public static PlayServer start(
            Playground playground,
            Courses courses,
            RequestAuthenticator guard,
            PageFiles pages,
            InetSocketAddress address,
            Optional<Tls> tls,
            Optional<PortRange> ports)
            throws IOException {
        var server = new PlayServer(guard, pages, playground, new MachinePortForwarder(address.getAddress(), ports));
        for (PlaySession session : playground.all()) {
            session.setup().restoreFailedSetup();
        }
        SessionAccess gate = server.gate;
        for (RouteGroup routes : List.of(
                new SessionRoutes(gate, courses),
                new MachineRoutes(gate, server.forwarder),
                new FileRoutes(gate),
                new LessonRoutes(gate, courses),
                new ClassRoutes(gate),
                new ClusterRoutes(gate))) {
            routes.register(server.router);
        }
        server.port = (tls.isPresent()
                        ? server.server.listenTls(address, tls.orElseThrow())
                        : server.server.listenTcp(address))
                .getPort();
        server.expiry.start();
        return server;
    }

    /// Returns the TCP port on which the server listens.
    public int port() {
        return port;
    }

    /// Handles every HTTP request: checks the origin, and routes an API call or serves a static file.
    private void respond(Exchange exchange) throws IOException {
        guard.checkOrigin(exchange);
        if (exchange.path().startsWith("/api/")) {
            router.handle(exchange);
        } else {
            pages.respond(exchange);
        }
    }

    /// Periodically closes expired playground sessions and frees the forwarded ports, until interrupted.
    private void runExpiryLoop() {
        try {
            while (true) {
                Thread.sleep(EXPIRY_CHECK_INTERVAL);
                try {
                    playground.closeExpired();
                    releaseEndedSessions();
                } catch (IOException failed) {
                    LOG.log(Level.WARNING, () -> "sessions not checked reason=" + failed.getMessage());
                }
            }
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    /// Releases the live-update publishers and forwarded ports of sessions that no longer exist. A session may
    /// have been closed by the owner, by expiry, or by a command in another process.
    private void releaseEndedSessions() throws IOException {
        var ended = new HashSet<String>(gate.sessionKeys());
        ended.addAll(forwarder.sessionKeys());
        for (PlaySession session : playground.all()) {
            ended.remove(session.key());
        }
        for (String key : ended) {
            gate.onSessionEnded(key);
            forwarder.closePortsOf(key);
        }
    }

    /// Stops the server and closes the forwarded ports. The sessions keep running.
    @Override
    public void close() throws IOException {
        expiry.interrupt();
        forwarder.close();
        server.close();
    }
}
