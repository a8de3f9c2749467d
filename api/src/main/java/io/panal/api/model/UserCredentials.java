package io.panal.api.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The links, sessions, passkeys and enrolled keys of one [User].
///
/// They are stored apart from the user, because a new version of the user disconnects the user's open streams.
///
/// @param id the id, which has the same text as the user's id
/// @param epoch the dashboard's epoch to which the links and sessions belong
/// @param all the credentials, oldest first; some may have expired
/// @param spentChallenges the challenges that the user has answered, until they expire
public record UserCredentials(
        Id<UserCredentials> id, Meta meta, String epoch, List<Credential> all, List<Challenge> spentChallenges)
        implements Stored<UserCredentials> {
    /// A challenge that a manager has issued, and that may be answered once.
    ///
    /// @param nonce the challenge's random part
    public record Challenge(String nonce, Instant expiresAt) {}

    public UserCredentials {
        all = List.copyOf(all);
        spentChallenges = List.copyOf(spentChallenges);
    }

    /// Returns the record of a user who has no credentials.
    public static UserCredentials none(Id<User> user) {
        return new UserCredentials(new Id<>(user.value()), Meta.UNSTAMPED, "", List.of(), List.of());
    }

    /// Returns the id of the user who has these credentials.
    public Id<User> user() {
        return new Id<>(id.value());
    }

    /// Returns the credentials of one type, oldest first.
    public <T extends Credential> List<T> ofType(Class<T> type) {
        return all.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// Returns the credential of this type with this [Credential#lookupKey], even if it has expired.
    public <T extends Credential> Optional<T> find(Class<T> type, String lookupKey) {
        return ofType(type).stream()
                .filter(credential -> credential.lookupKey().equals(lookupKey))
                .findFirst();
    }

    /// Returns a copy with a new credential, or with the new state of a known one.
    public UserCredentials with(Credential next) {
        Stream<Credential> updated = find(Credential.class, next.lookupKey()).isEmpty()
                ? Stream.concat(all.stream(), Stream.of(next))
                : all.stream().map(known -> known.lookupKey().equals(next.lookupKey()) ? next : known);
        return new UserCredentials(id, meta, epoch, updated.toList(), spentChallenges);
    }

    /// Returns a copy without the matching credentials.
    public UserCredentials without(Predicate<Credential> isEnded) {
        return new UserCredentials(
                id, meta, epoch, all.stream().filter(isEnded.negate()).toList(), spentChallenges);
    }

    /// Returns a copy that remembers an answered challenge.
    public UserCredentials withSpent(Challenge challenge) {
        return new UserCredentials(
                id,
                meta,
                epoch,
                all,
                Stream.concat(spentChallenges.stream(), Stream.of(challenge)).toList());
    }

    /// Returns a copy without the credentials and challenges that have expired.
    public UserCredentials withoutExpired(Instant now) {
        return new UserCredentials(
                id,
                meta,
                epoch,
                all.stream()
                        .filter(credential -> credential.expiresAt().isAfter(now))
                        .toList(),
                spentChallenges.stream()
                        .filter(challenge -> challenge.expiresAt().isAfter(now))
                        .toList());
    }

    /// Returns the credentials that hold in an epoch of the dashboard. Links and sessions end with their epoch.
    public UserCredentials inEpoch(String current) {
        if (current.equals(epoch)) {
            return this;
        }
        return new UserCredentials(id, meta, current, all, spentChallenges)
                .without(credential ->
                        credential instanceof Credential.Link || credential instanceof Credential.BrowserSession);
    }

    @Override
    public UserCredentials withMeta(Meta stamp) {
        return new UserCredentials(id, stamp, epoch, all, spentChallenges);
    }

    @Override
    public String toString() {
        return "credentials of user " + id;
    }
}
