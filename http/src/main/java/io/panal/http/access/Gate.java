package io.panal.http.access;

import io.panal.core.Hashes;
import io.panal.core.access.Deployer;
import io.panal.core.access.GrantChecks;
import io.panal.core.access.Operation;
import io.panal.core.access.Stacks;
import io.panal.core.access.Visibility;
import io.panal.core.api.ApiRefusal;
import io.panal.core.api.ChangedFields;
import io.panal.core.api.Filters;
import io.panal.core.api.Lookup;
import io.panal.core.api.Query;
import io.panal.core.model.Credential;
import io.panal.core.model.Credential.BrowserSession;
import io.panal.core.model.Id;
import io.panal.core.model.Stored;
import io.panal.core.model.User;
import io.panal.core.setting.Access;
import io.panal.core.store.View;
import io.panal.core.text.StackImageNames;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.HttpRefusal;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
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
    /// The beginning of an `Authorization` header with a token.
    private static final String BEARER = "Bearer ";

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
        requireNoSignInRoute(caller);
        Optional<View> view = caller.isAudited() || caller.readsJoinTokens() ? state.localView() : Optional.empty();
        caller.isAuditDone = view.isEmpty();
        if (view.isPresent()) {
            // Resolve the caller and the object now, because both may be gone after the request.
            String _ = caller.name();
            var _ = resolveObject(caller, view.get());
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
        requireNoSignInRoute(caller);
        respondWithAudit(
                caller,
                requiredRight(caller) == Access.Right.ANYBODY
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
            if (isSignInRoute(caller)) {
                // A link is charged only if this manager does not know it.
                if (!caller.operation().equals(Optional.of(Operation.SIGN_IN_LINK))) {
                    anonymousBudget.charge(caller.source());
                }
                endpoint.respond(call);
                return;
            }
            User user = identifySession(caller, anonymousBudget.fetchViewFor(BrowserSession.class, hashToken(call)));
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
            User _ = caller.isBrowser ? identifySession(caller, confirmed) : identify(caller, Optional.of(confirmed));
            activeCallers.add(caller);
            Call authorized = authorize(caller);
            requireRecentSignIn(caller);
            caller.respond(endpoint, authorized);
        } finally {
            activeCallers.remove(caller);
            openRequestCounts.computeIfPresent(user.id(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    private static boolean isSignInRoute(Caller caller) {
        return caller.operation().map(Operation::access).equals(Optional.of(Access.SIGN_IN));
    }

    private static void requireNoSignInRoute(Caller caller) throws HttpRefusal {
        if (isSignInRoute(caller)) {
            throw new HttpRefusal(404, "only a browser signs in, at the dashboard that `panal dashboard serve` starts");
        }
    }

    /// Returns the hash of the request's bearer token, or fails with 401.
    private static String hashToken(Call call) throws HttpRefusal {
        return call.exchange()
                .header("Authorization")
                .filter(header -> header.startsWith(BEARER))
                .map(header -> Hashes.hex(header.substring(BEARER.length())))
                .orElseThrow(() -> new HttpRefusal(401, "sign in first"));
    }

    /// Looks up the request's session in `view`, and records the session and its user in `caller`.
    ///
    /// @throws HttpRefusal 401 if the session is unknown or has ended
    private static User identifySession(Caller caller, View view) throws HttpRefusal {
        String hash = hashToken(caller.call);
        caller.credential = Optional.of(view.findValidCredential(BrowserSession.class, hash, Instant.now())
                .orElseThrow(() -> new HttpRefusal(401, "this session has ended: sign in again")));
        caller.setIdentity(view.userWithCredential(hash), Optional.of(view));
        return caller.user().orElseThrow();
    }

    /// Rejects a browser's request with 428 if the operation needs a recent sign-in, and the session has none.
    private static void requireRecentSignIn(Caller caller) throws HttpRefusal {
        if (!caller.hasStaleSignIn()) {
            return;
        }
        caller.hidesJoinTokens = caller.readsJoinTokens();
        if (caller.operation().map(Operation::needsRecentSignIn).orElseGet(caller::isAudited)) {
            throw new HttpRefusal(428, "this action needs a sign-in of the last ten minutes: sign in again");
        }
    }

    /// Returns the minimum role for the request's endpoint; an unlisted endpoint needs an administrator.
    private static Access.Right requiredRight(Caller caller) {
        return caller.operation().map(Operation::right).orElse(Access.Right.ADMIN);
    }

    /// Identifies the user by the request's client certificate. An unknown key may be newer than this manager's
    /// state, so the lookup is retried with the state that the leader confirms.
    ///
    /// @throws HttpRefusal 401 if the key is missing or invalid
    private User authenticate(Caller caller) throws IOException {
        try {
            return identify(caller, state.localView());
        } catch (HttpRefusal refused) {
            if (caller.user().filter(User::isRemoved).isPresent()
                    || caller.call.exchange().certificate().isEmpty()
                    || !unknownKeyPermits.tryAcquire()) {
                throw refused;
            }
            try {
                return identify(caller, Optional.of(confirmWithLeader()));
            } finally {
                unknownKeyPermits.release();
            }
        }
    }

    /// Looks up the client certificate's key in `view`, and records the user in `caller`.
    ///
    /// @throws HttpRefusal 401 if the key is missing, unknown or no longer valid
    private static User identify(Caller caller, Optional<View> view) throws HttpRefusal {
        String key = caller.keyFingerprint()
                .orElseThrow(() -> new HttpRefusal(
                        401, "this port needs a user's key: an administrator makes one with `panal user add`"));
        caller.setIdentity(view.flatMap(current -> current.userWithKey(key)), view);
        Optional<String> reason = caller.user()
                .map(user -> user.refusal(Instant.now()))
                .orElseGet(() -> Optional.of(
                        "the key %.12s is unknown to this swarm, or was replaced: ask an administrator for a new one"
                                .formatted(key)));
        if (reason.isPresent()) {
            throw new HttpRefusal(401, reason.get());
        }
        User user = caller.user().orElseThrow();
        if (!user.key().fingerprint().equals(key)) {
            caller.credential = Optional.of(view.orElseThrow()
                    .findValidCredential(Credential.EnrolledKey.class, key, Instant.now())
                    .orElseThrow(() -> new HttpRefusal(
                            401,
                            "the key %.12s of user %s has expired: run `panal login` again"
                                    .formatted(key, user.name()))));
        }
        return user;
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

    /// Looks up the object that the request's path names, and records the object's name and stack for the audit
    /// line.
    private static Optional<Stored<?>> resolveObject(Caller caller, View view) {
        String stack = caller.call.query().text("stack");
        if (isBuild(caller) && !stack.isEmpty()) {
            caller.recordChange(
                    new ChangedFields(stack + "_" + caller.call.query().text("service"), stack, List.of()));
            return Optional.empty();
        }
        if (caller.objectName().isEmpty()) {
            return Optional.empty();
        }
        Optional<Stored<?>> found =
                caller.operation().flatMap(operation -> Lookup.find(operation.subject(), caller.objectName(), view));
        found.ifPresent(object -> caller.recordChange(
                new ChangedFields(Stacks.nameOf(object, view), Stacks.of(object, view), List.of())));
        return found;
    }

    /// Checks a non-admin user's request against the user's rights and limits.
    ///
    /// @return the call with the object's id in place of a name, because a name may refer to another object a
    ///     moment later
    private Call authorize(Caller caller) throws HttpRefusal {
        Call call = caller.call;
        String nameOrId = caller.objectName();
        Optional<Stored<?>> object = resolveObject(caller, caller.view().orElseThrow());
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
        requireRight(caller, nameOrId, object);
        caller.labelFilters = labelFilters(call);
        requireSimplePatterns(call);
        if (caller.isAudited() && audit.isOverBudget(caller.name())) {
            throw new HttpRefusal(
                    429, "user %s has made too many changes: try again in a minute".formatted(caller.name()));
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

    /// Rejects a non-admin user's filters if the regular expressions could cause catastrophic backtracking.
    private static void requireSimplePatterns(Call call) throws HttpRefusal {
        if (!Filters.of(call.query()).hasOnlySimplePatterns()) {
            throw new HttpRefusal(
                    400,
                    "a user's filters for names and ids may have no `(` or `{`, and two of `*`, `+` and `?` in all: give several filters, or filter the output");
        }
    }

    /// Returns the request's `label` filters, and rejects a malformed `filters` parameter.
    private static List<String> labelFilters(Call call) throws HttpRefusal {
        try {
            return List.copyOf(Filters.of(call.query()).all("label"));
        } catch (ApiRefusal wrong) {
            throw new HttpRefusal(wrong.status(), wrong.message());
        }
    }

    /// Rejects the request with 403 if the user lacks the right for the operation, or with 404 if the user may not
    /// see the target.
    private static void requireRight(Caller caller, String nameOrId, Optional<Stored<?>> object) throws HttpRefusal {
        User user = caller.user().orElseThrow();
        Visibility visibility = caller.visibility().orElseThrow();
        Access.Right right = requiredRight(caller);
        if (right == Access.Right.ADMIN || right == Access.Right.HIDDEN) {
            throw new HttpRefusal(
                    right == Access.Right.ADMIN ? 403 : 404,
                    "user %s may not do %s: only an administrator may".formatted(user.name(), caller.action())
                            + (caller.call.path().startsWith("/volumes")
                                    ? ". Use `panal volume` for a stack's volumes"
                                    : ""));
        }
        Operation.Subject subject = caller.operation().orElseThrow().subject();
        // A removed task is not in the cluster state, so the endpoint authorizes by the stack of the task's
        // retained log.
        boolean mayBeKept = subject == Operation.Subject.TASK && object.isEmpty() && nameOrId.matches("[a-z0-9]{25}");
        if (subject != Operation.Subject.NONE
                && !mayBeKept
                && !nameOrId.isEmpty()
                && object.filter(visibility::isVisible).isEmpty()) {
            caller.isDenied = object.isPresent();
            throw new HttpRefusal(
                    404,
                    subject == Operation.Subject.CONTAINER
                            ? "No such container: " + nameOrId
                            : "%s %s not found".formatted(subject.name().toLowerCase(Locale.ROOT), nameOrId));
        }
        var deployer = new Deployer(user, visibility.view());
        Optional<String> reason =
                right != Access.Right.DEPLOY ? Optional.empty() : object.flatMap(deployer::refusalToUse);
        if (reason.isPresent()) {
            throw new HttpRefusal(403, reason.get());
        }
        if (right == Access.Right.DEPLOY && user.rights().deploy().isEmpty()) {
            throw new HttpRefusal(
                    403,
                    "user %1$s may only view: an administrator can grant more with `panal user update %1$s --deploy STACK`"
                            .formatted(user.name()));
        }
        Optional<String> missingGrant =
                new GrantChecks(deployer).refusal(caller.operation().orElseThrow());
        if (missingGrant.isPresent()) {
            throw new HttpRefusal(403, missingGrant.get());
        }
        if (isBuild(caller)) {
            requireBuildStack(deployer, caller.call.query());
        }
    }

    /// Returns whether the request is a part of a build, and so names its stack in the query.
    private static boolean isBuild(Caller caller) {
        return caller.operation().map(Operation::access).equals(Optional.of(Access.BUILD));
    }

    /// Rejects a build request unless the query names exactly one service, in a stack that the user may deploy.
    private static void requireBuildStack(Deployer deployer, Query query) throws HttpRefusal {
        if (query.all("stack").size() != 1
                || query.all("service").size() != 1
                || query.text("stack").isEmpty()) {
            throw new HttpRefusal(
                    403,
                    "user %s may build only for a stack: write `build` in the compose file, and run `panal stack deploy`"
                            .formatted(deployer.user().name()));
        }
        Optional<String> reason = deployer.refusalOfStack(query.text("stack"));
        if (reason.isPresent()) {
            throw new HttpRefusal(403, reason.get());
        }
        if (!StackImageNames.isValid(query.text("service"))) {
            throw new HttpRefusal(400, "invalid service name: use at most 64 letters, digits, `_`, `.` and `-`");
        }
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
        } else if (!caller.isAuditDone && (caller.isAudited() || caller.isDeniedWith(status))) {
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
                    .filter(now -> now.meta().version().index()
                                    <= admitted.meta().version().index()
                            && now.refusal(Instant.now()).isEmpty())
                    .isPresent();
            // An administrator who changes their own user must still receive the response.
            boolean isOwnChange = admitted.rights().admin()
                    && caller.action().matches("user\\..*|dashboard\\.serve")
                    && caller.hasSubmitted();
            // Signing out, or revoking the caller's credential, must be answered too.
            boolean hasLostCredential = !caller.hasSubmitted()
                    && caller.credential
                            .filter(credential -> view.flatMap(current -> current.findValidCredential(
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
