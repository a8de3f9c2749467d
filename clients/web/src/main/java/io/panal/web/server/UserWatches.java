package io.panal.web.server;

import io.panal.api.reason.RefusalText;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RequestPath;
import io.panal.client.engine.Response;
import io.panal.client.json.JsonObject;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.WebSocket;
import io.panal.web.cluster.ClusterWatch;
import io.panal.web.cluster.ManagerSelector;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// Keeps one [ClusterWatch] for each user who has a page open, which reads the cluster with that user's session.
///
/// Each browser also holds an event stream with its own token. The daemon ends that stream when the session ends,
/// the user's rights change or the leader is lost, and the browser's WebSocket ends with it.
final class UserWatches {
    /// Limits the users who watch at once, because each user has a copy of what that user may see.
    private static final int USERS_MAX = 30;
    /// Limits the open pages of one user.
    private static final int PAGES_PER_USER_MAX = 16;
    /// Limits the recent changes that a watch keeps for the user's next page, in characters of JSON.
    private static final int HISTORY_CHARACTERS_MAX = 20_000;
    /// The request for an event stream that is almost always silent.
    private static final String RARE_EVENTS =
            RequestPath.of(Operation.SYSTEM_EVENTS).filter("type", "daemon").toString();

    private final Map<Audience, SharedWatch> watches = new HashMap<>();

    /// The browsers that may share a watch. A user whose rights have changed never gets the previous watch.
    private record Audience(String user, JsonObject rights) {}

    /// A watch with the session of each page that shows it. The watch reads with the newest session.
    private record SharedWatch(ClusterWatch watch, List<DaemonAddress> sessions) {
        static SharedWatch start() {
            List<DaemonAddress> sessions = new CopyOnWriteArrayList<>();
            var selector = new ManagerSelector(() -> sessions.stream().limit(1).toList());
            return new SharedWatch(new ClusterWatch(selector, HISTORY_CHARACTERS_MAX), sessions);
        }
    }

    /// Upgrades the request to a WebSocket, and pushes changes for as long as the daemon accepts the session.
    void serve(Exchange exchange, String user, DaemonAddress session) throws IOException {
        try (var connection = new HttpConnection(session)) {
            Response events = EngineClient.requireSuccess(connection.send("GET", RARE_EVENTS, "", new byte[0]));
            // The rights are read after the stream is open, so that no change falls between both.
            var audience = new Audience(
                    user, SessionSocket.send(session, "GET", "/panal/whoami").tree("Rights"));
            SharedWatch shared = join(audience, session);
            try {
                WebSocket socket = WebSocket.accept(exchange);
                Thread.ofVirtual().name("session end").start(() -> disconnectAfter(events.body(), exchange));
                new Broadcast().serve(socket, List::of, shared.watch());
            } finally {
                leave(audience, shared, session);
            }
        }
    }

    /// Disconnects the browser when the daemon's stream ends.
    private static void disconnectAfter(InputStream events, Exchange exchange) {
        try {
            events.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // The daemon revokes a stream by closing the connection.
        } finally {
            exchange.disconnect();
        }
    }

    /// Adds a page to its user's watch, and starts the watch for the first page.
    private synchronized SharedWatch join(Audience audience, DaemonAddress session) throws HttpRefusal {
        if (!watches.containsKey(audience) && watches.size() >= USERS_MAX) {
            throw new HttpRefusal(429, RefusalText.TOO_MANY_VISITORS.format(USERS_MAX));
        }
        SharedWatch shared = watches.computeIfAbsent(audience, _ -> SharedWatch.start());
        if (shared.sessions().size() >= PAGES_PER_USER_MAX) {
            throw new HttpRefusal(429, RefusalText.TOO_MANY_PAGES.format(PAGES_PER_USER_MAX));
        }
        shared.sessions().addFirst(session);
        return shared;
    }

    /// Removes a page from its user's watch, and ends the watch with the last page.
    private synchronized void leave(Audience audience, SharedWatch shared, DaemonAddress session) {
        shared.sessions().remove(session);
        if (shared.sessions().isEmpty()) {
            watches.remove(audience);
            shared.watch().close();
        }
    }
}
