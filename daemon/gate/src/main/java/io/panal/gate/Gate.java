package io.panal.gate;

import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Id;
import io.panal.api.model.Stored;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.HttpRefusal;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Authenticates and authorizes each request of the Engine API, and writes the request's audit line. No other
/// place admits requests.
public final class Gate {
    /// Limits a user's concurrent API requests at this manager; further requests get 429.
    private static final int OPEN_REQUESTS_PER_USER_MAX = 100;
    /// Limits the length of the path and query of a non-admin user's request.
    private static final int TARGET_CHARACTERS_MAX = 32 << 10;

    /// The longest time for which users' open requests continue without contact with a leader. The requests are
    /// then disconnected, because a user may have been removed in the meantime.
    private static final Duration LEASE = Duration.ofSeconds(5);

    /// Supplies the cluster state against which this node checks users' keys and rights.
    public interface State {
        /// Returns this node's copy of the cluster state, which may be stale; empty unless this node is a
        /// manager.
        Optional<View> localView();

        /// Returns a cluster state that includes every change that was acknowledged before the call.
        ///
        /// @throws IOException if no leader confirms that the state is current
        View view() throws IOException;
    }

    /// Supplies the cluster state with the users' keys and rights.
    private final State state;
    /// The log that records changes and denied API requests.
    private final AuditLog audit;
    /// Limits the work for browsers that have not signed in.
    private final AnonymousBudget anonymousBudget;
    /// The number of API requests in progress for each user.
    private final Map<Id<User>, Integer> openRequestCounts = new ConcurrentHashMap<>();
    /// The users' requests in progress, tracked so that revoking a user can disconnect the requests.
    private final Set<Caller> activeCallers = ConcurrentHashMap.newKeySet();

    /// Limits concurrent queries to the leader about client keys that this manager does not recognize. Such a key
    /// may be too new for this manager's cluster state. The limit prevents untrusted clients from keeping the
    /// leader busy.
    private final Semaphore unknownKeyPermits = new Semaphore(2);
    /// Allows only a single background check with the leader that the users' rights are still current.
    private final Semaphore leaseRenewalPermit = new Semaphore(1);
    /// Measures the time since the leader last confirmed that this manager's state is current.
    private volatile Stopwatch sinceLeaderConfirmation = Stopwatch.start();

    /// Creates a gate that checks users against `state` and records requests in `audit`.
    public Gate(State state, AuditLog audit) {
        this.state = state;
        this.audit = audit;
        anonymousBudget = new AnonymousBudget(state, System::nanoTime);
    }

    /// Serves a request from the daemon's own sockets, whose clients are administrators. Only a manager records
    /// such requests in the audit log.
    public void admitAdministrator(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, false);
        Identities.requireNoSignInRoute(caller);
        Optional<View> view = caller.isAudited() || caller.readsJoinTokens() ? state.localView() : Optional.empty();
        caller.isAuditDone = view.isEmpty();
        if (view.isPresent()) {
            // Resolve the caller and the object now, because both may be gone after the request.
            String _ = caller.name();
            var _ = RequestRights.resolveObject(caller, view.get());
        }
        respondWithAudit(caller, endpoint);
    }

    /// Serves and audits a request that a manager has already authorized and forwarded to this node.
    public void admitRelayed(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, true);
        respondWithAudit(caller, _ -> caller.respond(endpoint, call));
    }

    /// Authenticates, authorizes, serves and audits a request from the TLS port for users. No body is read before
    /// the key is recognized.
    ///
    /// @throws HttpRefusal 401 for an invalid key, 403 or 404 for missing rights, 429 for too many requests, 503
    ///     if no leader confirms the user
    public void admitUser(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, false);
        caller.setIdentity(Optional.empty(), Optional.empty());
        Identities.requireNoSignInRoute(caller);
        respondWithAudit(
                caller,
                RequestRights.requiredRight(caller) == Access.Right.ANYBODY
                        ? endpoint
                        : _ -> serveUser(authenticate(caller), caller, endpoint));
    }

    /// Authenticates, authorizes, serves and audits a browser's request, which the page's process has passed on.
    /// That process has no rights: without a session's token, only the routes for signing in respond.
    ///
    /// @throws HttpRefusal as [#admitUser] does, and 428 if the request needs a more recent sign-in
    public void admitSession(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, false);
        caller.isBrowser = true;
        caller.setIdentity(Optional.empty(), Optional.empty());
        call.exchange().attributeTo("anonymous");
        respondWithAudit(caller, _ -> {
            if (Identities.isSignInRoute(caller)) {
                // A link is charged only if this manager does not know it.
                if (!caller.operation().equals(Optional.of(Operation.SIGN_IN_LINK))) {
                    anonymousBudget.charge(caller.source());
                }
                endpoint.respond(call);
                return;
            }
            User user = Identities.identifySession(
                    caller, anonymousBudget.fetchViewFor(BrowserSession.class, Identities.hashToken(call)));
            call.exchange().attributeTo(user.id().value());
            serveUser(user, caller, endpoint);
        });
    }

    /// Returns the budget through which the routes for signing in read the cluster state.
    public AnonymousBudget anonymousBudget() {
        return anonymousBudget;
    }

    /// Confirms with the leader that the user's key or session is valid, and authorizes and serves the request.
    private void serveUser(User user, Caller caller, Endpoint endpoint) throws IOException {
        try {
            if (openRequestCounts.merge(user.id(), 1, Integer::sum) > OPEN_REQUESTS_PER_USER_MAX) {
                throw new HttpRefusal(
                        429,
                        "user %s has %d open requests at this manager: end some of them"
                                .formatted(user.name(), OPEN_REQUESTS_PER_USER_MAX));
            }
            View confirmed = confirmWithLeader();
            User _ = caller.isBrowser
                    ? Identities.identifySession(caller, confirmed)
                    : Identities.identify(caller, Optional.of(confirmed));
            activeCallers.add(caller);
            Call authorized = authorize(caller);
            Identities.requireRecentSignIn(caller);
            caller.respond(endpoint, authorized);
        } finally {
            activeCallers.remove(caller);
            openRequestCounts.computeIfPresent(user.id(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /// Identifies the user by the request's client certificate. An unknown key may be newer than this manager's
    /// state, so the lookup is retried with the state that the leader confirms.
    ///
    /// @throws HttpRefusal 401 if the key is missing or invalid
    private User authenticate(Caller caller) throws IOException {
        try {
            return Identities.identify(caller, state.localView());
        } catch (HttpRefusal refused) {
            if (caller.user().filter(User::isRemoved).isPresent()
                    || caller.call.exchange().certificate().isEmpty()
                    || !unknownKeyPermits.tryAcquire()) {
                throw refused;
            }
            try {
                return Identities.identify(caller, Optional.of(confirmWithLeader()));
            } finally {
                unknownKeyPermits.release();
            }
        }
    }

    /// Returns the cluster state for checking a user's key, after the leader has confirmed that the state is
    /// current. Records the time, because users' open requests are disconnected after too long without a
    /// confirmation.
    private View confirmWithLeader() throws IOException {
        try {
            View view = state.view();
            sinceLeaderConfirmation = Stopwatch.start();
            return view;
        } catch (HttpRefusal refused) {
            throw new HttpRefusal(503, "this manager cannot check a user's key now: " + refused.message());
        }
    }

    /// Checks a non-admin user's request against the user's rights and limits.
    ///
    /// @return the call with the object's id in place of a name, because a name may refer to another object a
    ///     moment later
    private Call authorize(Caller caller) throws HttpRefusal {
        Call call = caller.call;
        String nameOrId = caller.objectName();
        Optional<Stored<?>> object =
                RequestRights.resolveObject(caller, caller.view().orElseThrow());
        // Neither a budget nor a full disk keeps a user from signing out.
        if (caller.nonAdminUser().isEmpty() || caller.operation().equals(Optional.of(Operation.SIGN_OUT))) {
            return call;
        }
        if (call.exchange().target().length() > TARGET_CHARACTERS_MAX) {
            throw new HttpRefusal(
                    414,
                    "a user's request has at most %d characters in its path and query"
                            .formatted(TARGET_CHARACTERS_MAX));
        }
        RequestRights.requireRight(caller, nameOrId, object);
        caller.labelFilters = RequestRights.labelFilters(call);
        RequestRights.requireSimplePatterns(call);
        if (caller.isAudited() && audit.isOverBudget(caller.name())) {
            throw new HttpRefusal(429, AccessText.TOO_MANY_CHANGES.format(caller.name()));
        }
        Optional<String> auditFailure = caller.isAudited() ? audit.flush() : Optional.empty();
        if (auditFailure.isPresent()) {
            throw new HttpRefusal(503, auditFailure.get() + ". Until then, only administrators change anything here");
        }
        Operation operation = caller.operation().orElseThrow();
        if (object.isEmpty() || !call.names().containsKey("id")) {
            return call;
        }
        String id = object.get().id().value();
        return new Call(call.exchange(), call.version(), operation.path(id), Map.of("id", id));
    }

    /// Runs the endpoint with `caller` bound as the current caller, and writes the audit line before the client
    /// receives the status.
    private void respondWithAudit(Caller caller, Endpoint endpoint) throws IOException {
        caller.call.exchange().setResponseListener(status -> writeAuditLine(caller, status));
        try {
            boolean _ = ScopedValue.where(Caller.CURRENT, caller).call(() -> {
                endpoint.respond(caller.call);
                return true;
            });
        } catch (HttpRefusal refused) {
            writeAuditLine(caller, refused.status());
            throw refused;
        } finally {
            writeAuditLine(caller, 0);
        }
    }

    /// Writes the request's audit line at most once, if the request is audited, is denied or reads the join
    /// tokens.
    private void writeAuditLine(Caller caller, int status) {
        if (!caller.isAuditDone && caller.readsJoinTokens() && status == 200) {
            audit.addRead(
                    caller.toAuditLine(status),
                    state.localView()
                            .flatMap(View::cluster)
                            .map(swarm -> swarm.authority().joinTokens())
                            .hashCode());
        } else if (!caller.isAuditDone
                && !caller.isSignedOutPage(status)
                && (caller.isAudited() || caller.isDeniedWith(status))) {
            if (caller.isAnonymous) {
                audit.addAnonymous(caller.toAuditLine(status));
            } else {
                audit.add(caller.toAuditLine(status));
            }
        }
        caller.isAuditDone = true;
    }

    /// Enforces revoked access on running API requests: disconnects each user whose account has changed or whose
    /// key or session has ended. Does not block.
    ///
    /// If the leader has not confirmed the local cluster state for too long, disconnects all users. Requests the
    /// next confirmation in the background.
    void revalidateOpenRequests() {
        Optional<View> view = state.localView();
        for (Caller caller : activeCallers) {
            User admitted = caller.user().orElseThrow();
            boolean isValid = view.flatMap(current -> current.users().find(admitted.id()))
                    .filter(now -> mayContinue(caller, now))
                    .isPresent();
            // An administrator who changes their own user must still receive the response.
            boolean isOwnChange = admitted.rights().admin()
                    && caller.action().matches("user\\..*|dashboard\\.serve")
                    && caller.hasSubmitted();
            // Signing out, or revoking the caller's credential, must be answered too.
            boolean hasLostCredential = !caller.hasSubmitted()
                    && caller.credential
                            .filter(credential -> view.flatMap(current -> current.signIns()
                                            .findValidCredential(
                                                    credential.getClass(), credential.lookupKey(), Instant.now()))
                                    .isEmpty())
                            .isPresent();
            if ((!isValid && !isOwnChange) || hasLostCredential || sinceLeaderConfirmation.hasReached(LEASE)) {
                caller.call.exchange().disconnect();
            }
        }
        if (!activeCallers.isEmpty()
                && sinceLeaderConfirmation.hasReached(Duration.ofSeconds(1))
                && leaseRenewalPermit.tryAcquire()) {
            Thread.ofVirtual().start(this::renewLease);
        }
    }

    /// Returns whether an open request may continue under the present version of its user. What runs in a task,
    /// such as a shell, survives a change that takes nothing away. Other streams end, since they are filtered by
    /// the previous rights.
    private static boolean mayContinue(Caller caller, User now) {
        User admitted = caller.user().orElseThrow();
        boolean isUnchanged =
                now.meta().version().index() <= admitted.meta().version().index();
        boolean isInTask = caller.operation().map(Operation::access).equals(Optional.of(Access.OWN_TASK));
        return now.refusal(Instant.now()).isEmpty() && (isUnchanged || (isInTask && now.keepsAccessOf(admitted)));
    }

    /// Keeps users' open requests authorized, by confirming with the leader that this manager's cluster state is
    /// current. After a failure, the previous confirmation simply expires.
    private void renewLease() {
        try {
            View _ = confirmWithLeader();
        } catch (IOException _) {
            // The lease runs out.
        } finally {
            leaseRenewalPermit.release();
        }
    }
}
