package io.panal.http.access;

import io.panal.core.access.Deployer;
import io.panal.core.access.GrantChecks;
import io.panal.core.access.Operation;
import io.panal.core.access.Stacks;
import io.panal.core.access.Visibility;
import io.panal.core.api.ApiRefusal;
import io.panal.core.api.ChangedFields;
import io.panal.core.api.Filters;
import io.panal.core.api.Lookup;
import io.panal.core.model.Id;
import io.panal.core.model.Stored;
import io.panal.core.model.User;
import io.panal.core.setting.Access;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.HttpRefusal;
import io.panal.kernel.crypto.Certificates;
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

/// The one place where a request of the Engine API is let in or refused, and where its audit line is written.
public final class Gate {
    private static final int OPEN_REQUESTS_PER_USER_MAX = 100;
    private static final int TARGET_CHARACTERS_MAX = 32 << 10;

    /// Without word from a leader for so long, a user's open requests end: the user may have been removed.
    private static final Duration LEASE = Duration.ofSeconds(5);

    /// The swarm's state on this node.
    public interface State {
        /// May be old; empty unless this node is a manager.
        Optional<View> localView();

        /// The state with every change that was answered before the call.
        ///
        /// @throws IOException if no leader confirms that
        View view() throws IOException;
    }

    private final State state;
    private final AuditLog audit;
    private final Map<Id<User>, Integer> openRequestCounts = new ConcurrentHashMap<>();
    private final Set<Caller> activeCallers = ConcurrentHashMap.newKeySet();

    /// An unknown key may be newer than this manager's copy, but strangers must not keep the leader busy.
    private final Semaphore unknownKeyPermits = new Semaphore(2);
    private final Semaphore leaseRenewalPermit = new Semaphore(1);
    private volatile Stopwatch sinceLeaderConfirmation = Stopwatch.start();

    public Gate(State state, AuditLog audit) {
        this.state = state;
        this.audit = audit;
    }

    /// For the daemon's own sockets. Only a manager records their requests.
    public void admitAdministrator(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, false);
        Optional<View> view = caller.isAudited() || caller.readsJoinTokens() ? state.localView() : Optional.empty();
        caller.isAuditDone = view.isEmpty();
        if (view.isPresent()) {
            // Both must be read before they are gone.
            String _ = caller.name();
            var _ = resolveObject(caller, view.get());
        }
        respondWithAudit(caller, endpoint);
    }

    /// For requests that a manager has let in, and passed on to this node.
    public void admitRelayed(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, true);
        respondWithAudit(caller, _ -> caller.respond(endpoint, call));
    }

    /// For the port of users. No body is read before the key is known.
    public void admitUser(String route, Call call, Endpoint endpoint) throws IOException {
        var caller = new Caller(route, call, false);
        caller.setIdentity(Optional.empty(), Optional.empty());
        respondWithAudit(
                caller,
                requiredRight(caller) == Access.Right.ANYBODY
                        ? endpoint
                        : _ -> {
                            User user = authenticate(caller);
                            try {
                                if (openRequestCounts.merge(user.id(), 1, Integer::sum) > OPEN_REQUESTS_PER_USER_MAX) {
                                    throw new HttpRefusal(
                                            429,
                                            "user %s has %d open requests at this manager: end some of them"
                                                    .formatted(user.name(), OPEN_REQUESTS_PER_USER_MAX));
                                }
                                User _ = identify(caller, Optional.of(confirmWithLeader()));
                                activeCallers.add(caller);
                                caller.respond(endpoint, authorize(caller));
                            } finally {
                                activeCallers.remove(caller);
                                openRequestCounts.computeIfPresent(user.id(), (_, count) -> count == 1 ? null : count - 1);
                            }
                        });
    }

    private static Access.Right requiredRight(Caller caller) {
        return caller.operation().map(Operation::right).orElse(Access.Right.ADMIN);
    }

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

    private static User identify(Caller caller, Optional<View> view) throws HttpRefusal {
        String key = caller.call
                .exchange()
                .certificate()
                .map(Certificates::fingerprint)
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
        return caller.user().orElseThrow();
    }

    private View confirmWithLeader() throws IOException {
        try {
            View view = state.view();
            sinceLeaderConfirmation = Stopwatch.start();
            return view;
        } catch (HttpRefusal refused) {
            throw new HttpRefusal(503, "this manager cannot check a user's key now: " + refused.message());
        }
    }

    private static Optional<Stored<?>> resolveObject(Caller caller, View view) {
        if (caller.objectName().isEmpty()) {
            return Optional.empty();
        }
        Optional<Stored<?>> found =
                caller.operation().flatMap(operation -> Lookup.find(operation.subject(), caller.objectName(), view));
        found.ifPresent(object ->
                caller.recordChange(new ChangedFields(Stacks.nameOf(object, view), Stacks.of(object, view), List.of())));
        return found;
    }

    /// @return the call with its object's id, because a name may mean another object a moment later
    private Call authorize(Caller caller) throws HttpRefusal {
        Call call = caller.call;
        String nameOrId = caller.objectName();
        Optional<Stored<?>> object = resolveObject(caller, caller.view().orElseThrow());
        if (caller.nonAdminUser().isEmpty()) {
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

    /// Refuses a user's filters whose regular expressions could backtrack for long.
    private static void requireSimplePatterns(Call call) throws HttpRefusal {
        if (!Filters.of(call.query()).hasOnlySimplePatterns()) {
            throw new HttpRefusal(
                    400,
                    "a user's filters for names and ids may have no `(` or `{`, and two of `*`, `+` and `?` in all: give several filters, or filter the output");
        }
    }

    private static List<String> labelFilters(Call call) throws HttpRefusal {
        try {
            return List.copyOf(Filters.of(call.query()).all("label"));
        } catch (ApiRefusal wrong) {
            throw new HttpRefusal(wrong.status(), wrong.message());
        }
    }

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
        // A removed task is not in the state, so its endpoint judges by the stack of its kept log.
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
    }

    /// The line is written before the client has its status.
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

    private void writeAuditLine(Caller caller, int status) {
        if (!caller.isAuditDone && caller.readsJoinTokens() && status == 200) {
            audit.addRead(
                    caller.toAuditLine(status),
                    state.localView()
                            .flatMap(View::cluster)
                            .map(swarm -> swarm.authority().joinTokens())
                            .hashCode());
        } else if (!caller.isAuditDone
                && (caller.isAudited() || caller.isDenied || status == 401 || status == 403 || status == 429)) {
            audit.add(caller.toAuditLine(status));
        }
        caller.isAuditDone = true;
    }

    /// Ends the open requests of users who have changed, or whose key has expired. Does not block.
    void revalidateOpenRequests() {
        Optional<View> view = state.localView();
        for (Caller caller : activeCallers) {
            User admitted = caller.user().orElseThrow();
            boolean isValid = view.flatMap(current -> current.users().find(admitted.id()))
                    .filter(now -> now.meta().version().index()
                                    <= admitted.meta().version().index()
                            && now.refusal(Instant.now()).isEmpty())
                    .isPresent();
            // Administrators who change themselves need the answer.
            boolean isOwnChange =
                    admitted.rights().admin() && caller.action().startsWith("user.") && caller.hasSubmitted();
            if ((!isValid && !isOwnChange) || sinceLeaderConfirmation.hasReached(LEASE)) {
                caller.call.exchange().disconnect();
            }
        }
        if (!activeCallers.isEmpty() && sinceLeaderConfirmation.hasReached(Duration.ofSeconds(1)) && leaseRenewalPermit.tryAcquire()) {
            Thread.ofVirtual().start(this::renewLease);
        }
    }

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
