package io.panal.core.manager.control;

import io.panal.api.model.IdentityProvider;
import io.panal.api.model.Meta;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.User;
import io.panal.api.reason.LeaderText;
import io.panal.core.access.PrivilegedServices;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Stores the OIDC provider, and keeps the users that stand for its accounts in step with their groups' roles.
///
/// An account without a role has no user. A removed user's record stays, and keeps its account out.
final class ProviderControl {
    /// Limits the users that sign-ins create, because one batch applies a change of the roles to them all.
    private static final int ACCOUNTS_MAX = 500;
    /// Limits a user's name before the suffix that makes it unique.
    private static final int NAME_CHARACTERS_MAX = 48;

    private ProviderControl() {}

    /// Replaces or removes the provider, and applies the roles to its users at once.
    static Response change(Command.ProviderChange change, Turn turn) {
        View view = turn.view();
        Optional<IdentityProvider> previous = view.identityProvider();
        if (!previous.equals(change.provider())) {
            change.provider()
                    .ifPresentOrElse(
                            provider -> turn.put(new ProviderSettings(ProviderSettings.ID, Meta.UNSTAMPED, provider)),
                            () -> turn.delete(Kind.PROVIDER, ProviderSettings.ID));
        }
        Optional<IdentityProvider> continued = change.provider()
                .filter(next -> previous.filter(next::hasSameGroups).isPresent());
        for (User user : listAccounts(view)) {
            if (user.isRemoved() ? change.readmitted().contains(user.name()) : continued.isEmpty()) {
                delete(user, turn);
            } else if (!user.isRemoved()) {
                applyRoles(user, user.identity().orElseThrow(), continued.orElseThrow(), turn);
            }
        }
        List<String> warnings = change.provider().stream()
                .flatMap(provider -> provider.roles().stream())
                .flatMap(role -> PrivilegedServices.warnings(role, view).stream())
                .toList();
        return new Response.Done(ProviderSettings.ID.value(), 0, warnings);
    }

    /// Creates, updates or deletes the user of an account that has just signed in. Writes nothing if the user
    /// is up to date.
    static Response sync(Command.SyncAccount command, Turn turn) {
        View view = turn.view();
        User.Identity identity = command.identity();
        Optional<IdentityProvider> provider =
                view.identityProvider().filter(stored -> stored.issuer().equals(identity.issuer()));
        if (provider.isEmpty()) {
            return new Response.Denied(CredentialControl.INVALID_CHALLENGE);
        }
        Optional<User> known = listAccounts(view).stream()
                .filter(user -> user.identity().filter(identity::isSameAccount).isPresent())
                .findFirst();
        if (known.filter(User::isRemoved).isPresent()) {
            return new Response.Denied(
                    LeaderText.PROVIDER_USER_REMOVED.format(known.get().name()));
        }
        if (known.isPresent()) {
            applyRoles(known.get(), identity, provider.get(), turn);
        } else if (!provider.get().findMappedGroups(identity.groups()).isEmpty()) {
            if (!makeRoom(turn)) {
                return new Response.Denied(LeaderText.TOO_MANY_PROVIDER_ACCOUNTS.format(ACCOUNTS_MAX));
            }
            var user = new User(
                    turn.newId(),
                    Meta.UNSTAMPED,
                    chooseName(command.preferredName(), view),
                    provider.get().rightsOf(List.of()),
                    User.Key.none(User.Key.NEVER),
                    false);
            applyRoles(user, identity, provider.get(), turn);
        }
        return Responses.success(ProviderSettings.ID);
    }

    /// Gives a user the rights of the identity's groups, or deletes the user if no group has a role.
    private static void applyRoles(User user, User.Identity identity, IdentityProvider provider, Turn turn) {
        List<String> groups = provider.findMappedGroups(identity.groups());
        User next = user.withAccount(identity.withGroups(groups), provider.rightsOf(groups));
        if (groups.isEmpty()) {
            delete(user, turn);
        } else if (!next.equals(user)) {
            turn.put(next);
        }
    }

    /// Returns whether another account fits. At the limit, deletes a user who has neither a session nor a key.
    private static boolean makeRoom(Turn turn) {
        View view = turn.view();
        List<User> accounts =
                listAccounts(view).stream().filter(user -> !user.isRemoved()).toList();
        if (accounts.size() < ACCOUNTS_MAX) {
            return true;
        }
        Optional<User> idle = accounts.stream()
                .filter(user -> view.signIns()
                        .credentialsOf(user.id())
                        .withoutExpired(turn.wallTime())
                        .all()
                        .isEmpty())
                .min(Comparator.comparingLong(user -> user.meta().version().index()));
        idle.ifPresent(user -> delete(user, turn));
        return idle.isPresent();
    }

    /// Returns a valid name that resembles the preferred one, and that no present or removed user has.
    private static String chooseName(String preferred, View view) {
        String plain = Normalizer.normalize(preferred, Normalizer.Form.NFKD)
                .toLowerCase(Locale.ROOT)
                .replaceAll("\\p{M}|@.*", "")
                .replaceAll("[^a-z0-9_.-]+", "-")
                .replaceFirst("^[_.-]+", "");
        String stem = plain.isEmpty() ? "user" : plain.substring(0, Math.min(plain.length(), NAME_CHARACTERS_MAX));
        // The audit log calls anonymous clients "unknown".
        List<String> taken = Stream.concat(
                        Stream.of("unknown"), view.users().all().stream().map(User::name))
                .toList();
        String name = stem;
        for (int number = 2; taken.contains(name); number++) {
            name = stem + "-" + number;
        }
        return name;
    }

    private static List<User> listAccounts(View view) {
        return view.users().all().stream()
                .filter(user -> user.identity().isPresent())
                .toList();
    }

    private static void delete(User user, Turn turn) {
        CredentialControl.onUserChange(user.markRemoved(), turn);
        turn.delete(Kind.USER, user.id());
    }
}
