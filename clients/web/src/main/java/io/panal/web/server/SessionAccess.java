package io.panal.web.server;

import io.panal.api.reason.RequestText;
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

/// Authorizes playground requests, resolves the session that a request addresses, and holds each session's channel
/// for live updates.
public final class SessionAccess {
    /// Determines a request's role, teacher or student, from the access token.
    private final RequestAuthenticator guard;
    /// Holds all practice sessions of this host.
    private final Playground playground;
    /// Decides whether a student may create another playground session.
    private final Admission admission;
    /// The publisher of each playground session's live updates to browsers.
    private final Map<String, SessionUpdatePublisher> updatesBySessionKey = new ConcurrentHashMap<>();

    SessionAccess(RequestAuthenticator guard, Playground playground) {
        this.guard = guard;
        this.playground = playground;
        this.admission = new Admission(playground);
    }

    /// Returns the playground that holds all sessions of this host.
    public Playground playground() {
        return playground;
    }

    /// Returns the policy that decides whether a student may create another playground session.
    Admission admission() {
        return admission;
    }

    /// Returns the role that the request's token grants.
    public VisitorRole role(Call call) {
        return guard.role(call.exchange());
    }

    /// Returns whether the request comes from a loopback address.
    public boolean isLocal(Call call) {
        return guard.isLocal(call.exchange());
    }

    /// Rejects a request without the teacher's token.
    ///
    /// @throws HttpRefusal 401 unless the caller is a teacher
    public void requireTeacher(Call call) throws IOException {
        if (role(call) != VisitorRole.TEACHER) {
            throw new HttpRefusal(401, RequestText.TEACHERS_ONLY.format());
        }
    }

    /// Rejects a request without the teacher's or the students' token.
    ///
    /// @throws HttpRefusal 401 if the caller may not create sessions
    public void requireTeacherOrStudent(Call call) throws IOException {
        if (!role(call).canCreateSessions()) {
            throw new HttpRefusal(401, RequestText.PLAYGROUND_OF_ANOTHER.format());
        }
    }

    /// Returns the session whose key is in the request's path. The key alone authorizes access.
    ///
    /// @throws HttpRefusal 404 for an unknown key
    public PlaySession session(Call call) throws IOException {
        return playground.session(call.name("key"));
    }

    /// Returns the publisher of a session's live updates to browsers, created on first use.
    SessionUpdatePublisher updatesOf(PlaySession session) {
        return updatesBySessionKey.computeIfAbsent(session.key(), _ -> new SessionUpdatePublisher(session));
    }

    /// Sends a message to all browsers that display the session.
    public void announce(PlaySession session, String message) {
        updatesOf(session).announce(message);
    }

    /// Triggers an immediate push of the session's new state to the connected browsers.
    public void notifyChanged(PlaySession session) {
        updatesOf(session).notifyChanged();
    }

    /// Returns the keys of the playground sessions that are set up to push live updates to browsers. That setup
    /// happens when a browser first uses the session.
    Set<String> sessionKeys() {
        return Set.copyOf(updatesBySessionKey.keySet());
    }

    /// Notifies the browsers that a session has ended, and discards the session's publisher.
    void onSessionEnded(String key) {
        SessionUpdatePublisher live = updatesBySessionKey.remove(key);
        if (live != null) {
            live.end();
        }
    }
}
