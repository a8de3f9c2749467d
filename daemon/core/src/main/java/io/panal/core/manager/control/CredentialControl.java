package io.panal.core.manager.control;

import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Credential.EnrolledKey;
import io.panal.api.model.Credential.Link;
import io.panal.api.model.Credential.Method;
import io.panal.api.model.Credential.Passkey;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.UserCredentials.Challenge;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.LeaderText;
import io.panal.core.manager.control.CredentialChange.Proof;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies a change of one user's credentials. The leader decides here that a link or a challenge works only once.
public final class CredentialControl {
    /// Limits a user's credentials of each type. A new link or session replaces the oldest one.
    public static final int PER_TYPE_MAX = 10;
    /// The error for a request that needs the served dashboard.
    public static final String NO_DASHBOARD = AccessText.NO_DASHBOARD.format();
    /// The error for a link that does not work. The swarm does not know which of the reasons applies.
    public static final String INVALID_LINK = AccessText.LINK_INVALID.format();
    /// The error for a challenge that does not work.
    public static final String INVALID_CHALLENGE = AccessText.ATTEMPT_EXPIRED.format();
    /// The error for a passkey that no user has.
    public static final String UNKNOWN_PASSKEY = AccessText.PASSKEY_UNKNOWN.format();

    /// Limits a user's answered challenges that have not expired yet.
    private static final int SPENT_CHALLENGES_MAX = 60;
    /// Limits the other users whose ended credentials one change deletes.
    private static final int COLLECTED_USERS_MAX = 5;

    private final Turn turn;
    private final View view;
    private final Instant now;
    private final User user;
    /// The user's valid credentials before the change.
    private final UserCredentials credentials;

    private CredentialControl(User user, Turn turn) {
        this.turn = turn;
        this.user = user;
        view = turn.view();
        now = turn.wallTime();
        credentials = view.signIns().credentialsOf(user.id()).withoutExpired(now);
    }

    /// Validates and applies a change. A repetition of a successful change succeeds and changes nothing.
    public static Response apply(Command.ChangeCredentials command, Turn turn) {
        return turn.view()
                .users()
                .find(command.user())
                .map(user -> new CredentialControl(user, turn).apply(command.change()))
                .orElseGet(() -> Responses.notFound("user", command.user()));
    }

    private Response apply(CredentialChange change) {
        return switch (change) {
            case CredentialChange.AddLink link ->
                checkNew(Link.class, link.hash()).orElseGet(() -> addLink(link));
            case CredentialChange.OpenSession open ->
                checkNew(BrowserSession.class, open.hash()).orElseGet(() -> openSession(open));
            case CredentialChange.AddPasskey(String session, Passkey passkey, Challenge challenge) ->
                checkEnrolment(session, passkey)
                        .or(() -> checkChallenge(challenge))
                        .orElseGet(() -> store(credentials.withSpent(challenge).with(passkey)));
            case CredentialChange.AddKey(String session, EnrolledKey key) ->
                checkEnrolment(session, key).orElseGet(() -> store(credentials.with(key)));
            case CredentialChange.Revoke revoke ->
                store(credentials.without(credential -> isRevoked(credential, revoke)));
            case CredentialChange.RevokeAll _ -> revokeAll();
            case CredentialChange.Prolong prolong -> prolong(prolong);
        };
    }

    private Response revokeAll() {
        if (user.hasKey()) {
            turn.put(user.withoutKey());
        }
        return store(credentials.without(_ -> true));
    }

    /// Renews the lease of a session and of the user's keys, whose account the provider has just confirmed.
    private Response prolong(CredentialChange.Prolong change) {
        Instant lease = computeExpiry(BrowserSession.PROVIDER_LEASE, "");
        Instant end = Collections.min(List.of(lease, change.latestEnd()));
        UserCredentials next = credentials;
        for (Credential credential : credentials.all()) {
            if (user.identity().isEmpty() || !credential.expiresAt().isBefore(end)) {
                continue;
            }
            if (credential instanceof BrowserSession session
                    && session.lookupKey().equals(change.sessionHash())) {
                next = next.with(session.withExpiry(end));
            } else if (credential instanceof EnrolledKey key) {
                next = next.with(key.withExpiry(end));
            }
        }
        return store(next);
    }

    private static boolean isRevoked(Credential credential, CredentialChange.Revoke revoke) {
        boolean losesParent = !credential.parentId().isEmpty() && revoke.ids().contains(credential.parentId());
        return revoke.ids().contains(credential.id())
                || (losesParent && !revoke.keptSessionId().equals(Optional.of(credential.id())));
    }

    /// Returns the response if the user cannot get a new link or session, or has this one already.
    private Optional<Response> checkNew(Class<? extends Credential> type, String hash) {
        if (view.signIns().signInEpoch().isEmpty()) {
            return Optional.of(new Response.Conflict(NO_DASHBOARD));
        }
        return user.refusal(now)
                .<Response>map(Response.Denied::new)
                .or(() -> credentials.find(type, hash).map(_ -> Responses.success(user.id())));
    }

    private Response addLink(CredentialChange.AddLink link) {
        if (user.identity().isPresent()) {
            return new Response.Denied(describeProviderOnly(user));
        }
        Optional<EnrolledKey> parent = link.requestingKey().flatMap(key -> credentials.find(EnrolledKey.class, key));
        if (parent.isEmpty()
                && link.requestingKey()
                        .filter(key -> !key.equals(user.key().fingerprint()))
                        .isPresent()) {
            return new Response.Denied(AccessText.KEY_INVALID.format());
        }
        String parentId = parent.map(Credential::id).orElse("");
        return storeNewest(credentials, new Link(link.hash(), now, computeExpiry(link.lifetime(), parentId), parentId));
    }

    private Response openSession(CredentialChange.OpenSession open) {
        if (!open.epoch().equals(view.signIns().signInEpoch())) {
            return new Response.Denied(INVALID_CHALLENGE);
        }
        return switch (open.proof()) {
            case Proof.OfLink(String hash) ->
                credentials
                        .find(Link.class, hash)
                        .map(link -> storeNewest(
                                credentials.without(link::equals),
                                createSession(open.hash(), Method.LINK, link.parentId())))
                        .orElseGet(() -> new Response.Denied(INVALID_LINK));
            case Proof.OfPasskey proof ->
                checkChallenge(proof.challenge()).orElseGet(() -> usePasskey(open.hash(), proof));
            case Proof.OfProvider(Challenge challenge, Instant authenticatedAt) ->
                checkChallenge(challenge)
                        .orElseGet(() -> storeNewest(
                                credentials.withSpent(challenge),
                                new BrowserSession(
                                        open.hash(),
                                        Method.OIDC,
                                        authenticatedAt.isBefore(now) ? authenticatedAt : now,
                                        computeExpiry(BrowserSession.PROVIDER_LEASE, ""),
                                        "")));
        };
    }

    private Response usePasskey(String sessionHash, Proof.OfPasskey proof) {
        Optional<Passkey> passkey = credentials.find(Passkey.class, proof.credentialId());
        if (passkey.isEmpty()) {
            return new Response.Denied(UNKNOWN_PASSKEY);
        }
        if (passkey.get().signCount() > 0 && proof.signCount() <= passkey.get().signCount()) {
            return new Response.Denied(AccessText.PASSKEY_COPIED.format());
        }
        return storeNewest(
                credentials.withSpent(proof.challenge()).with(passkey.get().withSignCount(proof.signCount())),
                createSession(sessionHash, Method.PASSKEY, passkey.get().id()));
    }

    private BrowserSession createSession(String hash, Method method, String parentId) {
        return new BrowserSession(hash, method, now, computeExpiry(BrowserSession.LIFETIME, parentId), parentId);
    }

    /// Returns the end of a new credential, which outlives neither the user nor its parent.
    private Instant computeExpiry(Duration lifetime, String parentId) {
        Stream<Instant> ofParent = credentials.all().stream()
                .filter(parent -> parent.id().equals(parentId))
                .map(Credential::expiresAt);
        return Stream.concat(ofParent, Stream.of(now.plus(lifetime), user.key().expiresAt()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Optional<Response> checkChallenge(Challenge challenge) {
        if (!challenge.expiresAt().isAfter(now) || view.signIns().isSpent(challenge)) {
            return Optional.of(new Response.Denied(INVALID_CHALLENGE));
        }
        return credentials.spentChallenges().size() < SPENT_CHALLENGES_MAX
                ? Optional.empty()
                : Optional.of(new Response.Denied(AccessText.TOO_MANY_SIGN_INS.format(user.name())));
    }

    /// Returns the response if a session cannot add this passkey or key, or has added it already.
    private Optional<Response> checkEnrolment(String sessionHash, Credential next) {
        Optional<BrowserSession> session = credentials.find(BrowserSession.class, sessionHash);
        if (session.isEmpty() || user.refusal(now).isPresent()) {
            return Optional.of(new Response.Denied(AccessText.SIGN_IN_ENDED.format()));
        }
        if (credentials.all().contains(next)) {
            return Optional.of(Responses.success(user.id()));
        }
        boolean isRenewal = next instanceof EnrolledKey
                && view.signIns()
                        .credentialsOf(user.id())
                        .find(EnrolledKey.class, next.lookupKey())
                        .isPresent();
        if (!isRenewal
                && (view.signIns().userWithCredential(next.lookupKey()).isPresent()
                        || view.signIns().userWithKey(next.lookupKey()).isPresent())) {
            return Optional.of(new Response.Conflict(AccessText.KEY_REGISTERED.format()));
        }
        return refusalToEnrol(
                        user,
                        session.get(),
                        credentials.without(known -> known.lookupKey().equals(next.lookupKey())),
                        next.getClass())
                .map(Response.Denied::new);
    }

    /// Returns why a session may not add a passkey or key to the user's valid credentials; empty if it may.
    public static Optional<String> refusalToEnrol(
            User user, BrowserSession session, UserCredentials valid, Class<? extends Credential> type) {
        if (type == Passkey.class && user.identity().isPresent()) {
            return Optional.of(describeProviderOnly(user));
        }
        if (!session.mayEnrol()) {
            return Optional.of(AccessText.LAPTOP_ADDS_NOTHING.format());
        }
        return valid.ofType(type).size() < PER_TYPE_MAX
                ? Optional.empty()
                : Optional.of((type == Passkey.class ? LeaderText.TOO_MANY_PASSKEYS : LeaderText.TOO_MANY_USER_KEYS)
                        .format(user.name(), PER_TYPE_MAX));
    }

    private static String describeProviderOnly(User user) {
        return AccessText.ONLY_BY_PROVIDER.format(user.name());
    }

    /// Stores a link or session, and ends the oldest one if the user has too many.
    private Response storeNewest(UserCredentials others, Credential newest) {
        List<? extends Credential> alike = others.ofType(newest.getClass());
        return store((alike.size() < PER_TYPE_MAX ? others : others.without(alike.getFirst()::equals)).with(newest));
    }

    /// Stores the user's credentials if they have changed, and deletes the ended credentials of some other users.
    private Response store(UserCredentials next) {
        if (!next.equals(credentials)) {
            write(next);
            view.table(Kind.USER_CREDENTIALS).all().stream()
                    .filter(other -> !other.id().equals(next.id())
                            && keepValid(other).all().size() < other.all().size())
                    .limit(COLLECTED_USERS_MAX)
                    .map(this::keepValid)
                    .forEach(this::write);
        }
        return Responses.success(user.id());
    }

    private UserCredentials keepValid(UserCredentials stored) {
        return stored.inEpoch(view.signIns().signInEpoch()).withoutExpired(now);
    }

    private void write(UserCredentials next) {
        if (next.all().isEmpty() && next.spentChallenges().isEmpty()) {
            turn.delete(Kind.USER_CREDENTIALS, next.id());
        } else {
            turn.put(next);
        }
    }

    /// Deletes all credentials of a user who is about to be removed, or whose key is about to be replaced.
    ///
    /// The thief of a key can have made a link and a passkey with it.
    static void onUserChange(User next, Turn turn) {
        boolean losesKey = turn.view()
                .users()
                .find(next.id())
                .filter(previous -> previous.hasKey()
                        && !previous.key().fingerprint().equals(next.key().fingerprint()))
                .isPresent();
        if (next.isRemoved() || losesKey) {
            turn.view()
                    .table(Kind.USER_CREDENTIALS)
                    .find(UserCredentials.none(next.id()).id())
                    .ifPresent(stored -> turn.delete(Kind.USER_CREDENTIALS, stored.id()));
        }
    }
}
