package io.panal.gate;

import io.panal.api.Hashes;
import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Optional;

/// Finds the user behind a request's certificate or session.
final class Identities {
    /// The beginning of an `Authorization` header with a token.
    private static final String BEARER = "Bearer ";

    private Identities() {}

    static boolean isSignInRoute(Caller caller) {
        return caller.operation().map(Operation::access).equals(Optional.of(Access.SIGN_IN));
    }

    static void requireNoSignInRoute(Caller caller) throws HttpRefusal {
        if (isSignInRoute(caller)) {
            throw new HttpRefusal(404, "only a browser signs in, at the dashboard that `panal dashboard serve` starts");
        }
    }

    /// Returns the hash of the request's bearer token, or fails with 401.
    static String hashToken(Call call) throws HttpRefusal {
        return call.exchange()
                .header("Authorization")
                .filter(header -> header.startsWith(BEARER))
                .map(header -> Hashes.hex(header.substring(BEARER.length())))
                .orElseThrow(() -> new HttpRefusal(401, AccessText.NOT_SIGNED_IN.format()));
    }

    /// Looks up the request's session in `view`, and records the session and its user in `caller`.
    ///
    /// @throws HttpRefusal 401 if the session is unknown or has ended
    static User identifySession(Caller caller, View view) throws HttpRefusal {
        String hash = hashToken(caller.call);
        caller.credential = Optional.of(view.signIns()
                .findValidCredential(BrowserSession.class, hash, Instant.now())
                .orElseThrow(() -> new HttpRefusal(401, AccessText.SIGN_IN_ENDED.format())));
        caller.setIdentity(view.signIns().userWithCredential(hash), Optional.of(view));
        return caller.user().orElseThrow();
    }

    /// Rejects a browser's request with 428 if the operation needs a recent sign-in, and the session has none.
    static void requireRecentSignIn(Caller caller) throws HttpRefusal {
        if (!caller.hasStaleSignIn()) {
            return;
        }
        caller.hidesJoinTokens = caller.readsJoinTokens();
        if (caller.operation().map(Operation::needsRecentSignIn).orElseGet(caller::isAudited)) {
            throw new HttpRefusal(428, AccessText.SIGN_IN_NOT_RECENT.format());
        }
    }

    /// Looks up the client certificate's key in `view`, and records the user in `caller`.
    ///
    /// @throws HttpRefusal 401 if the key is missing, unknown or no longer valid
    static User identify(Caller caller, Optional<View> view) throws HttpRefusal {
        String key = caller.keyFingerprint()
                .orElseThrow(() -> new HttpRefusal(
                        401, "this port needs a user's key: an administrator makes one with `panal user add`"));
        caller.setIdentity(view.flatMap(current -> current.signIns().userWithKey(key)), view);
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
                    .signIns()
                    .findValidCredential(Credential.EnrolledKey.class, key, Instant.now())
                    .orElseThrow(() -> new HttpRefusal(
                            401,
                            "the key %.12s of user %s has expired: run `panal login` again"
                                    .formatted(key, user.name()))));
            Optional<InetAddress> client = caller.call.exchange().peer().map(InetSocketAddress::getAddress);
            if (client.isPresent() && !AllowedClients.mayUseLogin(client.get(), view.orElseThrow())) {
                throw new HttpRefusal(
                        403,
                        "a key of `panal login` works only where the dashboard's --allow admits it, and not from "
                                + client.get().getHostAddress());
            }
        }
        return user;
    }
}
