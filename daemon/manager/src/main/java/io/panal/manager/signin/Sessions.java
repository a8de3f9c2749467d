package io.panal.manager.signin;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Dashboard;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ChangedFields;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.manager.control.CredentialControl;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.gate.Gate;
import io.panal.gate.RateLimiter;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Opens sessions and changes credentials through the leader, for the current [Caller]. Thread-safe.
public final class Sessions {
    /// Limits the body of a request about signing in.
    private static final int BODY_BYTES_MAX = 8 << 10;
    /// The number of random bytes in a token.
    private static final int TOKEN_BYTES = 32;

    private static final SecureRandom RANDOM = new SecureRandom();

    /// Passes commands to the leader.
    public interface Leader {
        /// Has the leader execute a command, and waits until this manager's state contains the result.
        Response submit(Command command) throws IOException;
    }

    private final Gate.State state;
    private final Leader leader;
    /// Limits how often each user gets a new credential, because each one is an entry of the Raft log.
    private final RateLimiter additions = new RateLimiter(60, Duration.ofSeconds(5), System::nanoTime);

    /// Creates the sessions of the swarm whose state and leader are passed.
    public Sessions(Gate.State state, Leader leader) {
        this.state = state;
        this.leader = leader;
    }

    /// Returns 256 random bits in Base64url.
    public static String createToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /// Opens a session for a user whose proof was verified in `view`, and responds with the session's token.
    ///
    /// @throws HttpRefusal 401 if the leader refuses the proof, and otherwise as [#change] does
    public BrowserSession open(Call call, User user, CredentialChange.Proof proof, View view) throws IOException {
        String token = createToken();
        String hash = Hashes.hex(token);
        BrowserSession session = change(
                        user,
                        new CredentialChange.OpenSession(hash, view.signIns().signInEpoch(), proof),
                        List.of())
                .signIns()
                .credentialsOf(user.id())
                .find(BrowserSession.class, hash)
                .orElseThrow(() -> new HttpRefusal(401, AccessText.SIGN_IN_ENDED.format()));
        Caller.current().recordSignIn(user, session);
        respond(call, Map.of("Token", token, "ExpiresAt", session.expiresAt(), "User", user.name()));
        return session;
    }

    /// Has the leader change a user's credentials, and returns a state that contains the change.
    ///
    /// @param ids the ids of the affected credentials, for the audit log
    /// @throws HttpRefusal 429 for too many new credentials, 503 without a leader, or the leader's refusal
    public View change(User user, CredentialChange change, List<String> ids) throws IOException {
        boolean isSignIn = change instanceof CredentialChange.OpenSession;
        boolean isRevocation =
                change instanceof CredentialChange.Revoke || change instanceof CredentialChange.RevokeAll;
        if ((isSignIn || Caller.isLimited())
                && !isRevocation
                && !additions.tryAcquire(user.id().value())) {
            throw new HttpRefusal(429, AccessText.TOO_MANY_CREDENTIALS.format(user.name()));
        }
        Caller.current().recordSubmission(new ChangedFields(user.name(), "", ids));
        return submit(new Command.ChangeCredentials(user.id(), change), isSignIn);
    }

    /// Has the leader execute a command that prepares a credential, and returns a state that contains the result.
    ///
    /// @throws HttpRefusal 503 without a leader, or the leader's refusal
    public View submit(Command command) throws IOException {
        return submit(command, false);
    }

    private View submit(Command command, boolean isSignIn) throws IOException {
        Response response = leader.submit(command);
        ApiResult.HttpResult result = new ApiResult.Submit(
                        command, _ -> new ApiResult.HttpResult(200, Optional.empty()))
                .toHttpResult(response);
        if (result.status() != 200) {
            int refusalStatus = isSignIn ? 401 : result.status();
            throw new HttpRefusal(
                    response instanceof Response.Unavailable ? 503 : refusalStatus,
                    result.body().orElseThrow().path("message").asString());
        }
        return state.localView().orElseThrow(() -> new HttpRefusal(503, "this node is no longer a manager"));
    }

    /// Returns the current state for a caller who is a user or an administrator.
    public View fetchView() throws IOException {
        Optional<View> confirmed = Caller.current().view();
        return confirmed.isPresent() ? confirmed.get() : state.view();
    }

    /// Returns the current state on a thread that serves no request.
    public View fetchViewWithoutCaller() throws IOException {
        return state.view();
    }

    /// Returns the current caller's session, or fails with 400 for a caller who is not a browser.
    public static BrowserSession requireSession() throws HttpRefusal {
        return Caller.current()
                .session()
                .orElseThrow(
                        () -> new HttpRefusal(400, "this needs a browser's session: open the dashboard, and sign in"));
    }

    /// Returns the served dashboard, or fails with 409.
    public static Dashboard requireDashboard(View view) throws HttpRefusal {
        return view.dashboard().orElseThrow(() -> new HttpRefusal(409, CredentialControl.NO_DASHBOARD));
    }

    /// Reads a JSON body of at most 8 KiB, or fails with 413 or 400.
    public static JsonNode readBody(Call call) throws IOException {
        byte[] body = call.exchange().body().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new HttpRefusal(413, "request body too large: the limit is %d bytes".formatted(BODY_BYTES_MAX));
        }
        try {
            return Codec.JSON.parse(body);
        } catch (Codec.Malformed _) {
            throw new HttpRefusal(400, "the body is not valid JSON");
        }
    }

    /// Responds with 200 and a value as JSON.
    public static void respond(Call call, Object body) throws IOException {
        call.exchange().respondJson(200, Codec.JSON.write(body));
    }
}
