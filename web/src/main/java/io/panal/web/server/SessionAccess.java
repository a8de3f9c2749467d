package io.panal.web.server;

import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.web.http.RequestAuthenticator;
import io.panal.web.http.VisitorRole;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Finds the session that a call may use.
public final class SessionAccess {
    private final RequestAuthenticator guard;
    private final Playground playground;
    private final Admission admission;
    private final Map<String, SessionUpdatePublisher> updatesBySessionKey = new ConcurrentHashMap<>();

    SessionAccess(RequestAuthenticator guard, Playground playground) {
        this.guard = guard;
        this.playground = playground;
        this.admission = new Admission(playground);
    }

    public Playground playground() {
        return playground;
    }

    Admission admission() {
        return admission;
    }

    public VisitorRole role(Call call) {
        return guard.role(call.exchange());
    }

    public boolean isLocal(Call call) {
        return guard.isLocal(call.exchange());
    }

    /// @throws HttpRefusal 401 unless the caller is a teacher
    public void requireTeacher(Call call) throws IOException {
        if (role(call) != VisitorRole.TEACHER) {
            throw new HttpRefusal(401, "only a teacher may do this: use the link that panal play printed");
        }
    }

    /// @throws HttpRefusal 401 if the caller may not create sessions
    public void requireTeacherOrStudent(Call call) throws IOException {
        if (!role(call).canCreateSessions()) {
            throw new HttpRefusal(401, "this playground belongs to somebody else: ask its owner for a link");
        }
    }

    /// The session whose key is in the path. Whoever knows the key may use it.
    public PlaySession session(Call call) throws IOException {
        return playground.session(call.name("key"));
    }

    /// The session's messages to browsers.
    SessionUpdatePublisher updatesOf(PlaySession session) {
        return updatesBySessionKey.computeIfAbsent(session.key(), _ -> new SessionUpdatePublisher(session));
    }

    /// Sends a message to all browsers that show a session.
    public void announce(PlaySession session, String message) {
        updatesOf(session).announce(message);
    }

    /// Sends a session's new state to the browsers that show it.
    public void notifyChanged(PlaySession session) {
        updatesOf(session).notifyChanged();
    }

    /// The keys of sessions that browsers have opened.
    Set<String> sessionKeys() {
        return Set.copyOf(updatesBySessionKey.keySet());
    }

    void onSessionEnded(String key) {
        SessionUpdatePublisher live = updatesBySessionKey.remove(key);
        if (live != null) {
            live.end();
        }
    }
}
