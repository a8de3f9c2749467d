package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.codec.Since;
import io.panal.core.setting.Grant;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Somebody who reaches the Engine API with a key of their own. An id is never used again, and a name may be.
///
/// @param isRemoved the record stays until its key has expired, so that a refusal can say why
public record User(Id<User> id, Meta meta, String name, Rights rights, Key key, boolean isRemoved)
        implements Stored<User> {
    /// The TCP port at which managers answer users.
    public static final int PORT = 2386;

    /// @param fingerprint SHA-256 of the certificate's public key, in hex
    public record Key(String fingerprint, Instant expiresAt) {}

    /// @param view names of stacks
    /// @param deploy names of stacks; includes viewing them
    /// @param tasks the most tasks of each stack
    /// @param nanoCpus the most processors of each stack, in billionths; 0 for no quota
    /// @param memoryBytes the most memory of each stack; 0 for no quota
    public record Rights(
            boolean admin,
            List<String> view,
            List<String> deploy,
            Grants grants,
            long tasks,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Since("0.3.0")
            long nanoCpus,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Since("0.3.0")
            long memoryBytes) {
        public Rights {
            view = List.copyOf(view);
            deploy = List.copyOf(deploy);
            grants = grants == null
                    ? new Grants(List.of(), List.of(), List.of(), List.of(), List.of(), Optional.empty())
                    : grants;
        }

        public Rights(boolean admin, List<String> view, List<String> deploy, Grants grants, long tasks) {
            this(admin, view, deploy, grants, tasks, 0, 0);
        }

        /// Returns the granted features. A deployer of an earlier release keeps those that it had.
        public List<Grant> features() {
            return grants.features()
                    .map(words -> Stream.of(Grant.values())
                            .filter(grant -> words.contains(grant.word()))
                            .toList())
                    .orElseGet(this::impliedFeatures);
        }

        private List<Grant> impliedFeatures() {
            return deploy.isEmpty() ? List.of() : Grant.LEGACY_DEFAULTS;
        }

        /// Returns these rights with exactly the given features.
        ///
        /// It stores no list if an earlier release would allow the same, so such keys can change in an upgrade.
        public Rights withFeatures(List<Grant> features) {
            List<Grant> sorted = features.stream().distinct().sorted().toList();
            Optional<List<String>> words = sorted.equals(impliedFeatures())
                    ? Optional.empty()
                    : Optional.of(sorted.stream().map(Grant::word).toList());
            return new Rights(admin, view, deploy, grants.withFeatures(words), tasks, nanoCpus, memoryBytes);
        }

        public boolean canView(String stack) {
            return canDeploy(stack) || view.contains(stack);
        }

        public boolean canDeploy(String stack) {
            return admin || deploy.contains(stack);
        }
    }

    /// What a deployer's services may use outside their stacks.
    ///
    /// @param names the names of hosts; `*.example.com` is every name below that
    /// @param repositories secrets to which volumes may be saved; that is no right to read them
    /// @param features the names of [Grant]s, which [Rights#features] reads; absent in a key of an earlier release
    public record Grants(
            List<String> names,
            List<String> ports,
            List<String> networks,
            List<String> secrets,
            List<String> repositories,
            @Since("0.3.1") Optional<List<String>> features) {
        /// Creates grants without any feature.
        public Grants(
                List<String> names,
                List<String> ports,
                List<String> networks,
                List<String> secrets,
                List<String> repositories) {
            this(names, ports, networks, secrets, repositories, Optional.of(List.of()));
        }

        Grants withFeatures(Optional<List<String>> next) {
            return new Grants(names, ports, networks, secrets, repositories, next);
        }

        public boolean allowsHost(String host) {
            return names.stream()
                    .anyMatch(name -> name.startsWith("*.") ? host.endsWith(name.substring(1)) : name.equals(host));
        }
    }

    /// Why the key is not accepted; empty if it is.
    public Optional<String> refusal(Instant now) {
        if (isRemoved) {
            return Optional.of("user %s was removed".formatted(name));
        }
        return key.expiresAt().isAfter(now)
                ? Optional.empty()
                : Optional.of(
                        "the key of user %1$s expired at %2$s: an administrator makes a new one with `panal user update %1$s --new-key`"
                                .formatted(name, key.expiresAt()));
    }

    public User markRemoved() {
        return new User(id, meta, name, rights, key, true);
    }

    @Override
    public User withMeta(Meta stamp) {
        return new User(id, stamp, name, rights, key, isRemoved);
    }
}
