package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import io.panal.api.reason.AccessText;
import io.panal.api.setting.Grant;
import io.panal.api.text.StackPatterns;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An account that accesses the Engine API with a client key or a browser. Ids are never reused, but names may be.
///
/// @param isRemoved whether the user was removed. The record stays until the key has expired, so that a rejection
///     can give the reason
/// @param identity the account at an OIDC provider that this user stands for; empty for a local user
public record User(
        Id<User> id, Meta meta, String name, Rights rights, Key key, boolean isRemoved, Optional<Identity> identity)
        implements Stored<User> {
    /// The TCP port on which managers serve the Engine API to users.
    public static final int PORT = 2386;

    /// Creates a local user, who has no account at an OIDC provider.
    public User(Id<User> id, Meta meta, String name, Rights rights, Key key, boolean isRemoved) {
        this(id, meta, name, rights, key, isRemoved, Optional.empty());
    }

    /// An account at an OIDC provider, identified by the claims `iss` and `sub`.
    ///
    /// @param groups those of the account's groups at its last sign-in that have a role
    public record Identity(String issuer, String subject, List<String> groups) {
        public Identity {
            groups = List.copyOf(groups);
        }

        /// Creates the identity of an account without groups.
        public Identity(String issuer, String subject) {
            this(issuer, subject, List.of());
        }

        /// Returns whether both identities are of one account, whatever its groups.
        public boolean isSameAccount(Identity other) {
            return issuer.equals(other.issuer) && subject.equals(other.subject);
        }

        /// Returns a copy with other groups.
        public Identity withGroups(List<String> next) {
            return new Identity(issuer, subject, next);
        }
    }

    /// The fingerprint and expiry time of a user's client key.
    ///
    /// @param fingerprint the SHA-256 of the certificate's public key, in hex; empty for a user without a key
    /// @param expiresAt the end of the user's access, also by every [Credential]
    public record Key(String fingerprint, Instant expiresAt) {
        /// The expiry time of a user or credential that does not expire.
        public static final Instant NEVER = Instant.parse("9999-01-01T00:00:00Z");

        /// Returns the value for a user who has no key and signs in with a browser.
        public static Key none(Instant expiresAt) {
            return new Key("", expiresAt);
        }
    }

    /// Returns whether an administrator has given this user a client key.
    public boolean hasKey() {
        return !key.fingerprint().isEmpty();
    }

    /// A user's permissions and quotas.
    ///
    /// @param view the names of the stacks that the user may view
    /// @param deploy the names or [StackPatterns] of the stacks that the user may deploy, and also view
    /// @param tasks the most tasks of each stack
    /// @param nanoCpus the CPU quota of each stack, in billionths of a core; 0 for no quota
    /// @param memoryBytes the memory quota of each stack; 0 for no quota
    public record Rights(
            boolean admin,
            List<String> view,
            List<String> deploy,
            Grants grants,
            long tasks,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long nanoCpus,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long memoryBytes) {
        public Rights {
            view = List.copyOf(view);
            deploy = List.copyOf(deploy);
            grants = grants == null
                    ? new Grants(List.of(), List.of(), List.of(), List.of(), List.of(), Optional.empty(), List.of())
                    : grants;
        }

        /// Creates rights without CPU or memory quotas.
        public Rights(boolean admin, List<String> view, List<String> deploy, Grants grants, long tasks) {
            this(admin, view, deploy, grants, tasks, 0, 0);
        }

        /// Returns the features granted to the user. A non-admin user created by an earlier release keeps the
        /// features that were allowed then.
        public List<Grant> features() {
            return grants.features()
                    .map(words -> Stream.of(Grant.values())
                            .filter(grant -> words.contains(grant.word()))
                            .toList())
                    .orElseGet(this::impliedFeatures);
        }

        /// Returns the default permissions of a user who has no stored list of feature grants. The defaults
        /// match what earlier Panal versions allowed.
        private List<Grant> impliedFeatures() {
            return deploy.isEmpty() ? List.of() : Grant.LEGACY_DEFAULTS;
        }

        /// Returns a copy that permits exactly these restricted features.
        public Rights withFeatures(List<Grant> features) {
            Optional<List<String>> words = Optional.of(
                    features.stream().distinct().sorted().map(Grant::word).toList());
            return new Rights(admin, view, deploy, grants.withFeatures(words), tasks, nanoCpus, memoryBytes);
        }

        /// Returns whether these rights have each stack and grant of `other`. Quotas do not count.
        public boolean includes(Rights other) {
            return admin
                    || (!other.admin
                            && view.containsAll(other.view)
                            && deploy.containsAll(other.deploy)
                            && features().containsAll(other.features())
                            && grants.includes(other.grants));
        }

        /// Returns whether the user may view the stack, which the right to deploy includes.
        public boolean canView(String stack) {
            return canCopyFrom(stack) || StackPatterns.matches(view, stack);
        }

        /// Returns whether the user may deploy the stack. An administrator may deploy every stack.
        public boolean canDeploy(String stack) {
            return admin || StackPatterns.matches(deploy, stack);
        }

        /// Returns whether the user may copy the stack's data, variables and secrets into a preview.
        public boolean canCopyFrom(String stack) {
            return canDeploy(stack) || StackPatterns.matches(grants.sources(), stack);
        }
    }

    /// The resources outside the user's own stacks that a non-admin user's services may use.
    ///
    /// @param names the host names; `*.example.com` covers all subdomains
    /// @param repositories the secrets of the repositories to which volumes may be backed up, without the right to
    ///     read the secrets
    /// @param features the names of [Grant]s, which [Rights#features] parses; absent for a key from an earlier
    ///     release
    /// @param sources the stacks whose data, variables and secrets the user may copy
    public record Grants(
            List<String> names,
            List<String> ports,
            List<String> networks,
            List<String> secrets,
            List<String> repositories,
            Optional<List<String>> features,

            @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<String> sources) {
        /// Creates grants without any feature.
        public Grants(
                List<String> names,
                List<String> ports,
                List<String> networks,
                List<String> secrets,
                List<String> repositories) {
            this(names, ports, networks, secrets, repositories, Optional.of(List.of()), List.of());
        }

        /// Returns a copy with the names of the features that the user may use; an absent list selects the
        /// defaults of earlier releases.
        Grants withFeatures(Optional<List<String>> next) {
            return new Grants(names, ports, networks, secrets, repositories, next, sources);
        }

        /// Returns whether each list but that of the features has all entries of the same list in `other`.
        boolean includes(Grants other) {
            return names.containsAll(other.names)
                    && ports.containsAll(other.ports)
                    && networks.containsAll(other.networks)
                    && secrets.containsAll(other.secrets)
                    && repositories.containsAll(other.repositories)
                    && sources.containsAll(other.sources);
        }

        /// Returns whether a granted host name or wildcard covers `host`.
        public boolean allowsHost(String host) {
            return names.stream()
                    .anyMatch(name -> name.startsWith("*.") ? host.endsWith(name.substring(1)) : name.equals(host));
        }
    }

    /// Returns the error message if the user was removed or the key has expired; empty if the key is accepted.
    public Optional<String> refusal(Instant now) {
        if (isRemoved) {
            return Optional.of(AccessText.USER_REMOVED.format(name));
        }
        if (!hasKey() && !key.expiresAt().isAfter(now)) {
            return Optional.of(AccessText.USER_EXPIRED.format(name, key.expiresAt()));
        }
        return key.expiresAt().isAfter(now)
                ? Optional.empty()
                : Optional.of(AccessText.USER_KEY_EXPIRED.format(name, key.expiresAt()));
    }

    /// Returns whether this is a local user who still has the key and each right of an earlier version.
    public boolean keepsAccessOf(User earlier) {
        // The rights of an account in one stack also depend on which group gives them.
        return identity.isEmpty()
                && (!earlier.hasKey() || key.fingerprint().equals(earlier.key.fingerprint()))
                && rights.includes(earlier.rights);
    }

    /// Returns a copy that stands for an account at the OIDC provider, with the rights of its groups.
    public User withAccount(Identity account, Rights groupRights) {
        return new User(id, meta, name, groupRights, key, isRemoved, Optional.of(account));
    }

    /// Returns a copy with other rights.
    public User withRights(Rights next) {
        return new User(id, meta, name, next, key, isRemoved, identity);
    }

    /// Returns a copy whose key file no longer works. The user's expiry stays.
    public User withoutKey() {
        return new User(id, meta, name, rights, Key.none(key.expiresAt()), isRemoved, identity);
    }

    /// Returns a copy marked as removed, whose key is rejected.
    public User markRemoved() {
        return new User(id, meta, name, rights, key, true, identity);
    }

    @Override
    public User withMeta(Meta stamp) {
        return new User(id, stamp, name, rights, key, isRemoved, identity);
    }
}
