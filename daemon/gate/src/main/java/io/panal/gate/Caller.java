package io.panal.gate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.api.codec.Codec;
import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.User;
import io.panal.api.request.Operation;
import io.panal.api.text.Printable;
import io.panal.core.access.Visibility;
import io.panal.core.engine.ChangedFields;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.listener.Budget;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import io.panal.kernel.memory.MemoryOwner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Holds the identity of the client whose request the current thread serves, and collects the details for the
/// request's audit line.
public final class Caller {
    /// The API client whose request the current thread serves.
    static final ScopedValue<Caller> CURRENT = ScopedValue.newInstance();

    /// The header in which a manager names the original caller of a forwarded request.
    public static final String HEADER = "X-Panal-Caller";
    /// The header with which a forwarding manager indicates that the original caller is not an administrator.
    public static final String DEPLOYER_HEADER = "X-Panal-Deployer";
    /// Limits the length of user, object and stack names in audit lines.
    private static final int NAME_MAX = 200;
    /// Limits the request body of a non-admin user. The largest config fits, encoded in Base64.
    private static final int BODY_BYTES_MAX = 1_500_000;
    /// Limits the number of JSON values in the request body of a non-admin user.
    private static final int BODY_VALUES_MAX = 5_000;
    /// The size up to which a JSON document does not count against a user's memory quota. The connection's own
    /// memory allowance covers such a document.
    private static final int UNCHARGED_BYTES_MAX = 32 << 10;
    /// The factor from a JSON document's size to the memory cost: a document is held as bytes, as a string and as
    /// a tree.
    private static final int DOCUMENT_COPIES = 3;

    /// The buffer memory reserved from a non-admin user's quota for each API operation that streams container
    /// data, such as logs or `docker cp`.
    private static final Map<Operation, Integer> BUFFER_BYTES = Map.of(
            Operation.CONTAINER_LOGS,
            128 << 10,
            Operation.CONTAINER_TOP,
            4 << 20,
            Operation.CONTAINER_CHANGES,
            4 << 20,
            Operation.CONTAINER_EXPORT,
            4 << 20,
            Operation.CONTAINER_COPY_FROM,
            4 << 20,
            Operation.CONTAINER_COPY_TO,
            2 << 20);

    /// The longest time that a request waits for memory when the daemon's memory budget is exhausted.
    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    /// The HTTP request being served.
    final Call call;
    /// The matched method and path pattern, such as `GET /services/{id}`; empty if no route matches.
    private final String route;
    /// Indicates that a manager has authorized the request and forwarded the request to this node.
    private final boolean isRelayed;
    /// The authenticated user; empty for an unknown key, and on the daemon's own sockets.
    private Optional<User> user = Optional.empty();
    /// The cluster state against which the user was authenticated; empty on the daemon's own sockets.
    private Optional<View> view = Optional.empty();
    /// The client's name for the audit log; empty until determined.
    private String name = "";
    /// The heap reserved for this request from the user's memory quota, if any.
    private Optional<MemoryAccount.Claim> memory = Optional.empty();
    /// The request's target object, stack and changed field names, for the audit log.
    private ChangedFields changedFields;

    /// The session or enrolled key by which the user was authenticated; empty for all other callers.
    volatile Optional<Credential> credential = Optional.empty();
    /// The way in which the request tries to sign in; empty for other requests.
    private Optional<Credential.Method> attemptedMethod = Optional.empty();

    /// Indicates that the request comes from a browser, through the served dashboard.
    boolean isBrowser;
    /// Indicates that the client must be authenticated, and is not yet.
    boolean isAnonymous;
    /// Indicates that the request's 404 response hides an existing object that the user may not see.
    boolean isDenied;
    /// Indicates a `GET /swarm` of a browser whose sign-in is too old for the join tokens.
    boolean hidesJoinTokens;
    /// Indicates that the request's audit line has been written, or is not needed.
    boolean isAuditDone;
    /// The values of the `label` filters in a non-admin user's request.
    List<String> labelFilters = List.of();
    /// Indicates that the request's change has been submitted to the leader.
    private volatile boolean hasSubmitted;

    Caller(String route, Call call, boolean isRelayed) {
        this.route = route;
        this.call = call;
        this.isRelayed = isRelayed;
        changedFields = new ChangedFields(
                call.names().getOrDefault("id", call.names().getOrDefault("name", "")), "", List.of());
    }

    /// Returns the caller of the current thread's request. Available only on a thread whose request the [Gate] has
    /// admitted.
    public static Caller current() {
        return CURRENT.get();
    }

    /// Returns whether the current thread serves a user who is not an administrator.
    public static boolean isLimited() {
        return CURRENT.isBound() && current().nonAdminUser().isPresent();
    }

    /// Reduces a response, or an element of a list response, to the parts that the current caller may see.
    ///
    /// @return empty if the caller may not see the object at all
    public static Optional<Object> filterResponse(Object response) {
        if (CURRENT.isBound() && current().hidesJoinTokens && response instanceof ObjectNode swarm) {
            swarm.remove("JoinTokens");
        }
        Optional<Visibility> visibility = CURRENT.isBound() ? current().visibility() : Optional.empty();
        if (visibility.isEmpty()) {
            return Optional.of(response);
        }
        JsonNode tree = response instanceof JsonNode json ? json : Codec.JSON.tree(response);
        return visibility.get().filterResponse(current().operation().orElseThrow(), tree)
                ? Optional.of(tree)
                : Optional.empty();
    }

    /// Checks the size of a non-admin user's JSON body before parsing, and charges the user for the memory. A few
    /// bytes of JSON can become an object of hundreds of bytes.
    ///
    /// @throws HttpRefusal 413 if the body has too many bytes or values, 503 if no memory becomes available in
    ///     time
    public static void requireSmall(byte[] json) throws HttpRefusal {
        if (isLimited()
                && (json.length > BODY_BYTES_MAX
                        || IntStream.range(0, json.length)
                                        .filter(at -> ",{[".indexOf(json[at]) >= 0)
                                        .count()
                                > BODY_VALUES_MAX)) {
            throw new HttpRefusal(
                    413,
                    "a user's request has at most %d bytes and %d values".formatted(BODY_BYTES_MAX, BODY_VALUES_MAX));
        }
        // While the request waits for memory, the listener's budget covers the body.
        boolean _ = chargeDocument(json.length, MEMORY_TIMEOUT);
    }

    /// Charges a user's memory account for the largest JSON document of the current request, until the request
    /// ends.
    ///
    /// @return false if nothing is charged, because the document is small or the caller is an administrator
    /// @throws HttpRefusal 503 if the [MemoryAccount] has no room
    public static boolean chargeDocument(long bytes) throws HttpRefusal {
        return chargeDocument(bytes, Duration.ZERO);
    }

    /// Reserves memory for a JSON document from the current user's quota, waiting up to `timeout`. Returns false
    /// if no reservation is needed, as for a small document or an administrator.
    private static boolean chargeDocument(long bytes, Duration timeout) throws HttpRefusal {
        if (bytes <= UNCHARGED_BYTES_MAX || !MemoryOwner.current().isUser()) {
            return false;
        }
        current().claimMemory(DOCUMENT_COPIES * bytes, timeout);
        return true;
    }

    /// Reserves `bytes` of heap for this request; fails with 503 if no memory is available within `timeout`.
    private void claimMemory(long bytes, Duration timeout) throws HttpRefusal {
        MemoryAccount.Claim claim = memory.orElseGet(() -> MemoryAccount.claim("a request"));
        memory = Optional.of(claim);
        try {
            claim.awaitSize(bytes, timeout);
        } catch (MemoryExhaustedException full) {
            throw new HttpRefusal(503, String.valueOf(full.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpRefusal(503, "the request was interrupted while it waited for memory: try again");
        }
    }

    /// Runs the endpoint, and charges the memory that the endpoint claims to this caller.
    void respond(Endpoint endpoint, Call authorizedCall) throws IOException {
        boolean isRelayedUser =
                isRelayed && call.exchange().header(DEPLOYER_HEADER).isPresent();
        MemoryOwner owner =
                isRelayedUser || nonAdminUser().isPresent() ? MemoryOwner.ofUser(name()) : MemoryOwner.ADMINISTRATOR;
        try {
            boolean _ = owner.bind().call(() -> {
                if (owner.isUser()) {
                    claimMemory(operation().map(BUFFER_BYTES::get).orElse(0), MEMORY_TIMEOUT);
                }
                endpoint.respond(authorizedCall);
                return true;
            });
        } finally {
            memory.ifPresent(MemoryAccount.Claim::close);
        }
    }

    /// Records the result of authentication: the user, if known, and the cluster state in which the user was
    /// looked up.
    void setIdentity(Optional<User> knownUser, Optional<View> clusterState) {
        user = knownUser;
        view = clusterState;
        name = knownUser.map(User::name).orElse("unknown");
        isAnonymous = knownUser.isEmpty();
    }

    /// Records for the audit log how this request tries to sign in.
    public void recordSignInAttempt(Credential.Method method) {
        attemptedMethod = Optional.of(method);
    }

    /// Records for the audit log that this request has opened a session.
    public void recordSignIn(User signedIn, BrowserSession session) {
        name = signedIn.name();
        credential = Optional.of(session);
        isAnonymous = false;
    }

    /// Returns the browser's session; empty for all other callers.
    public Optional<BrowserSession> session() {
        return credential.filter(BrowserSession.class::isInstance).map(BrowserSession.class::cast);
    }

    /// Returns the fingerprint of the key with which the client has connected; empty without TLS.
    public Optional<String> keyFingerprint() {
        return call.exchange().certificate().map(Certificates::fingerprint);
    }

    /// Returns whether the caller is a browser whose sign-in is not recent.
    boolean hasStaleSignIn() {
        return session().filter(session -> !session.isRecent(Instant.now())).isPresent();
    }

    /// Returns the client's address. The page's process reports the address of a browser.
    private Optional<InetAddress> address() {
        if (!isBrowser) {
            return call.exchange().peer().map(InetSocketAddress::getAddress);
        }
        try {
            return call.exchange().header("X-Forwarded-For").map(InetAddress::ofLiteral);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns the client's IPv4 address or IPv6 /64 prefix, for budgets; empty if unknown.
    public String source() {
        return address()
                .map(address -> Budget.source(new InetSocketAddress(address, 0)))
                .orElse("");
    }

    /// Returns the request's entry in the table of operations and rights; empty for a route that the table does
    /// not list.
    public Optional<Operation> operation() {
        return Operation.of(route);
    }

    /// Returns the authenticated user; empty on the daemon's own sockets, whose clients are administrators.
    public Optional<User> user() {
        return user;
    }

    /// Returns the authenticated user, or empty if the caller is an administrator.
    public Optional<User> nonAdminUser() {
        return user.filter(known -> !known.rights().admin());
    }

    /// Returns the cluster state for a user's request, which the leader has confirmed as current. Empty if the
    /// request arrived on one of the daemon's own sockets.
    public Optional<View> view() {
        return view;
    }

    /// Returns the filter that decides which objects the caller may see; empty for an administrator.
    public Optional<Visibility> visibility() {
        return nonAdminUser()
                .map(known -> new Visibility(known, known.rights(), view.orElseThrow()).withFilters(labelFilters));
    }

    /// Returns the caller's name for the audit log, in the format of [AuditLine#user].
    public String name() {
        if (name.isEmpty()) {
            Exchange exchange = call.exchange();
            Optional<String> relayed = isRelayed ? exchange.header(HEADER) : Optional.empty();
            name = Printable.line(
                    relayed.or(() -> exchange.peerUid().map(id -> "unix:" + accountName(id)))
                            .or(() -> exchange.certificate()
                                    .map(certificate -> "tls:"
                                            + certificate
                                                    .getSubjectX500Principal()
                                                    .getName()
                                                    .replaceFirst("^CN=", "")))
                            .orElse("unknown"),
                    NAME_MAX);
        }
        return name;
    }

    /// Returns the name of a UID from `/etc/passwd`, or the number if the name is unknown.
    private static String accountName(int uid) {
        String number = Integer.toUnsignedString(uid);
        try {
            return uid == 0
                    ? "root"
                    : Files.readAllLines(Path.of("/etc/passwd"), ISO_8859_1).stream()
                            .map(line -> line.split(":", 4))
                            .filter(fields -> fields.length == 4 && fields[2].equals(number))
                            .findFirst()
                            .map(fields -> fields[0])
                            .orElse(number);
        } catch (IOException _) {
            return number;
        }
    }

    /// Returns the name of the request's target object: the name or id in the path, until [#recordChange] records
    /// the resolved name.
    String objectName() {
        return changedFields.object();
    }

    /// Records for the audit log that the caller's command is being submitted to the leader, and which fields the
    /// command changes.
    public void recordSubmission(ChangedFields change) {
        recordChange(change);
        hasSubmitted = true;
    }

    /// Returns whether the request's change has been submitted to the leader.
    boolean hasSubmitted() {
        return hasSubmitted;
    }

    /// Sets the object, the stack and the changed fields for the audit line. Keeps the previous object and stack
    /// if `next` names no object.
    void recordChange(ChangedFields next) {
        changedFields = next.object().isEmpty()
                ? new ChangedFields(changedFields.object(), changedFields.stack(), next.fields())
                : next;
    }

    /// Returns whether the request is an administrator's `GET /swarm`, whose response contains the join tokens.
    boolean readsJoinTokens() {
        return operation().equals(Optional.of(Operation.SWARM_INSPECT))
                && !isAnonymous
                && !hidesJoinTokens
                && nonAdminUser().isEmpty();
    }

    /// Returns whether a browser without a session only reads, as each page that was left open does repeatedly.
    ///
    /// @param status the response's status; 401 also if only the leader knew that the session has ended
    boolean isSignedOutPage(int status) {
        return isBrowser && (isAnonymous || status == 401) && !isAudited() && !Identities.isSignInRoute(this);
    }

    /// Returns whether the request belongs in the audit log even on success. Plain reads usually do not.
    boolean isAudited() {
        return operation()
                .map(Operation::isAudited)
                .orElseGet(() -> !route.isEmpty() && !route.matches("(GET|HEAD) .*(?<!/get|/ws)"));
    }

    /// Returns the name of the request's action for the audit log.
    ///
    /// For a route outside the table of operations, the name is derived from the path:
    /// `POST /containers/{name}/start` becomes `container.start`.
    String action() {
        if (operation().equals(Optional.of(Operation.SERVICE_UPDATE))
                && call.query().text("rollback").equals("previous")) {
            return "service.rollback";
        }
        return operation()
                .map(Operation::action)
                .orElseGet(() -> route.isEmpty()
                        ? "unknown"
                        : route.replaceFirst("^\\w+ /(panal/)?", "")
                                        .replaceFirst("^(\\w+)s/", "$1/")
                                        .replaceAll("/\\{[^}]*}", "")
                                        .replace('/', '.')
                                        .replace(".json", ".list")
                                + (route.startsWith("DELETE") ? ".remove" : ""));
    }

    /// Returns whether a response with this status denies the request, as opposed to reporting a failure.
    boolean isDeniedWith(int status) {
        return isDenied || status == 401 || status == 403 || status == 428 || status == 429;
    }

    /// Builds this request's audit log entry.
    ///
    /// @param status the HTTP status; 0 if no response was sent
    AuditLine toAuditLine(int status) {
        String result = isDeniedWith(status) ? "denied" : status >= 400 ? "failed" : status > 0 ? "ok" : "unknown";
        String key = credential
                .map(Credential::id)
                .or(() -> keyFingerprint().map(whole -> whole.substring(0, Credential.ID_LENGTH)))
                .orElse("");
        String from = isRelayed
                ? AuditLine.RELAYED
                : address().map(InetAddress::getHostAddress).orElse(isBrowser ? "dashboard" : "socket");
        return new AuditLine(
                Instant.now(),
                "",
                name(),
                key,
                session()
                        .map(BrowserSession::method)
                        .or(() -> attemptedMethod)
                        .map(Credential.Method::word)
                        .orElse(""),
                from,
                readsJoinTokens() && status == 200 ? "swarm.join-tokens" : action(),
                Printable.line(changedFields.object(), NAME_MAX),
                Printable.line(changedFields.stack(), NAME_MAX),
                changedFields.fields(),
                result,
                status);
    }
}
