package io.panal.http.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.core.access.Operation;
import io.panal.core.access.Visibility;
import io.panal.core.api.ChangedFields;
import io.panal.core.codec.Codec;
import io.panal.core.model.User;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryExhaustedException;
import io.panal.kernel.memory.MemoryOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/// Who has sent the request that this thread answers, and what the audit log will say about it.
public final class Caller {
    static final ScopedValue<Caller> CURRENT = ScopedValue.newInstance();

    /// The header in which a manager names the caller of a request that it passes on.
    public static final String HEADER = "X-Panal-Caller";
    /// The header by which that manager says that the caller is no administrator.
    public static final String DEPLOYER_HEADER = "X-Panal-Deployer";
    private static final int NAME_MAX = 200;
    /// The largest config fits, in base 64.
    private static final int BODY_BYTES_MAX = 1_500_000;
    private static final int BODY_VALUES_MAX = 5_000;
    /// Smaller documents are covered by what their connection is charged.
    private static final int UNCHARGED_BYTES_MAX = 32 << 10;
    /// A document is in memory as bytes, as text and as a tree.
    private static final int DOCUMENT_COPIES = 3;

    /// The largest buffers of operations whose data a container controls.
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

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    final Call call;
    private final String route;
    private final boolean isRelayed;
    private Optional<User> user = Optional.empty();
    private Optional<View> view = Optional.empty();
    private String name = "";
    private Optional<MemoryAccount.Claim> memory = Optional.empty();
    private ChangedFields changedFields;

    /// Whether its 404 hides something that exists.
    boolean isDenied;
    boolean isAuditDone;
    List<String> labelFilters = List.of();
    private volatile boolean hasSubmitted;

    Caller(String route, Call call, boolean isRelayed) {
        this.route = route;
        this.call = call;
        this.isRelayed = isRelayed;
        changedFields = new ChangedFields(
                call.names().getOrDefault("id", call.names().getOrDefault("name", "")), "", List.of());
    }

    /// The present caller, only on the thread that the [Gate] has let in.
    public static Caller current() {
        return CURRENT.get();
    }

    /// Whether this thread answers a user who is no administrator.
    public static boolean isLimited() {
        return CURRENT.isBound() && current().nonAdminUser().isPresent();
    }

    /// Trims an answer, or an element of a list, to what the present caller may see.
    ///
    /// @return empty if that is nothing
    public static Optional<Object> filterResponse(Object response) {
        Optional<Visibility> visibility = CURRENT.isBound() ? current().visibility() : Optional.empty();
        if (visibility.isEmpty()) {
            return Optional.of(response);
        }
        JsonNode tree = response instanceof JsonNode json ? json : Codec.JSON.tree(response);
        return visibility.get().filterResponse(current().operation().orElseThrow(), tree) ? Optional.of(tree) : Optional.empty();
    }

    /// A few bytes of JSON can become an object of hundreds, so a user's body is measured before it is parsed.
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
        // While it waits, the listener's budget pays for the body.
        boolean _ = chargeDocument(json.length, MEMORY_TIMEOUT);
    }

    /// Charges a user for the largest JSON document of the present request, until that request ends.
    ///
    /// @return false if the document is small, or the caller is an administrator
    /// @throws HttpRefusal 503 if the [MemoryAccount] has no room
    public static boolean chargeDocument(long bytes) throws HttpRefusal {
        return chargeDocument(bytes, Duration.ZERO);
    }

    private static boolean chargeDocument(long bytes, Duration timeout) throws HttpRefusal {
        if (bytes <= UNCHARGED_BYTES_MAX || !MemoryOwner.current().isUser()) {
            return false;
        }
        current().claimMemory(DOCUMENT_COPIES * bytes, timeout);
        return true;
    }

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

    /// Responds to the request, and charges the memory for that to this caller.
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

    void setIdentity(Optional<User> knownUser, Optional<View> clusterState) {
        user = knownUser;
        view = clusterState;
        name = knownUser.map(User::name).orElse("unknown");
    }

    public Optional<Operation> operation() {
        return Operation.of(route);
    }

    /// Empty at the daemon's own sockets, whose clients are administrators.
    public Optional<User> user() {
        return user;
    }

    /// The user, unless it is an administrator.
    public Optional<User> nonAdminUser() {
        return user.filter(known -> !known.rights().admin());
    }

    /// The state that the leader has confirmed for a user's request.
    public Optional<View> view() {
        return view;
    }

    public Optional<Visibility> visibility() {
        return nonAdminUser()
                .map(known -> new Visibility(known, known.rights(), view.orElseThrow()).withFilters(labelFilters));
    }

    /// The caller's name, as in [AuditLine#user].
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

    /// The name in the path, until [#recordChange] knows better.
    String objectName() {
        return changedFields.object();
    }

    /// Its command is on its way to the leader.
    public void recordSubmission(ChangedFields change) {
        recordChange(change);
        hasSubmitted = true;
    }

    boolean hasSubmitted() {
        return hasSubmitted;
    }

    /// Without an object, it keeps the one that it has.
    void recordChange(ChangedFields next) {
        changedFields = next.object().isEmpty() ? new ChangedFields(changedFields.object(), changedFields.stack(), next.fields()) : next;
    }

    /// An administrator's `GET /swarm` contains the join tokens.
    boolean readsJoinTokens() {
        return operation().equals(Optional.of(Operation.SWARM_INSPECT))
                && nonAdminUser().isEmpty();
    }

    boolean isAudited() {
        return operation()
                .map(Operation::isAudited)
                .orElseGet(() -> !route.isEmpty() && !route.matches("(GET|HEAD) .*(?<!/get|/ws)"));
    }

    /// For a route outside the table, from its words: `POST /containers/{name}/start` is `container.start`.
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

    AuditLine toAuditLine(int status) {
        Exchange exchange = call.exchange();
        String result = isDenied || status == 401 || status == 403 || status == 429
                ? "denied"
                : status >= 400 ? "failed" : status > 0 ? "ok" : "unknown";
        String key = user.map(known -> known.key().fingerprint())
                .or(() -> exchange.certificate().map(Certificates::fingerprint))
                .map(whole -> whole.substring(0, 12))
                .orElse("");
        String from = isRelayed
                ? AuditLine.RELAYED
                : exchange.peer()
                        .map(peer -> peer.getAddress().getHostAddress())
                        .orElse("socket");
        return new AuditLine(
                Instant.now(),
                "",
                name(),
                key,
                from,
                readsJoinTokens() && status == 200 ? "swarm.join-tokens" : action(),
                Printable.line(changedFields.object(), NAME_MAX),
                Printable.line(changedFields.stack(), NAME_MAX),
                changedFields.fields(),
                result,
                status);
    }
}
