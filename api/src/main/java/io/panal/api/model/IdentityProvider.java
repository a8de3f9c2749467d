package io.panal.api.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// The OpenID Connect provider whose accounts may sign in to the dashboard, and the rights of its groups.
///
/// @param issuer the provider's URL, exactly as its tokens have it
/// @param scopes the scopes to request besides `openid`
/// @param groupsClaim the name of the claim with an account's groups, or a path such as `realm_access.roles`
/// @param ignoresAuthTime whether each sign-in counts as recent, for a provider that sends no `auth_time`
public record IdentityProvider(
        String issuer,
        Client client,
        List<String> scopes,
        String groupsClaim,
        List<GroupRole> roles,
        boolean ignoresAuthTime) {
    /// The path of the dashboard's page to which the provider sends the browser back.
    public static final String REDIRECT_PATH = "/sign-in/oidc";
    /// Google's issuer.
    public static final String GOOGLE = "https://accounts.google.com";

    public IdentityProvider {
        scopes = List.copyOf(scopes);
        roles = List.copyOf(roles);
    }

    /// The dashboard's credentials at the provider.
    ///
    /// @param secret the client secret, which the API never shows; empty for a public client
    public record Client(String id, String secret) {
        @Override
        public String toString() {
            return "client " + id;
        }
    }

    /// The rights that the members of a group get.
    public record GroupRole(String group, User.Rights rights) {}

    /// Returns the provider's host name, which the sign-in page shows.
    public String displayName() {
        return issuer.replaceFirst("^https?://([^/]*?)(:\\d+)?(/.*)?$", "$1");
    }

    /// Returns whether the provider is Google, whose tokens have no groups and, by default, no `auth_time`.
    public boolean isGoogle() {
        return issuer.equals(GOOGLE);
    }

    /// Returns a copy that requests other scopes.
    public IdentityProvider withScopes(List<String> next) {
        return new IdentityProvider(issuer, client, next, groupsClaim, roles, ignoresAuthTime);
    }

    /// Returns a copy that the API may show.
    public IdentityProvider withoutSecret() {
        return new IdentityProvider(issuer, new Client(client.id(), ""), scopes, groupsClaim, roles, ignoresAuthTime);
    }

    /// Returns whether the groups that were read with the other settings mean the same with these.
    public boolean hasSameGroups(IdentityProvider other) {
        return issuer.equals(other.issuer)
                && client.id().equals(other.client.id())
                && groupsClaim.equals(other.groupsClaim);
    }

    /// Returns those of an account's groups that have a role, spelled as in the roles.
    public List<String> findMappedGroups(Collection<String> groups) {
        return findRoles(groups).stream().map(GroupRole::group).distinct().toList();
    }

    /// Returns the union of the rights of these groups, with the largest quotas among the groups that deploy.
    public User.Rights rightsOf(Collection<String> groups) {
        return uniteRights(findRoles(groups).stream().map(GroupRole::rights).toList());
    }

    /// Returns the union of the rights of those of these groups that may deploy a stack.
    public User.Rights rightsIn(String stack, Collection<String> groups) {
        return uniteRights(findRoles(groups).stream()
                .map(GroupRole::rights)
                .filter(rights -> rights.canDeploy(stack))
                .toList());
    }

    private static User.Rights uniteRights(List<User.Rights> all) {
        List<User.Rights> deploying =
                all.stream().filter(rights -> !rights.deploy().isEmpty()).toList();
        var grants = new User.Grants(
                unite(all, rights -> rights.grants().names()),
                unite(all, rights -> rights.grants().ports()),
                unite(all, rights -> rights.grants().networks()),
                unite(all, rights -> rights.grants().secrets()),
                unite(all, rights -> rights.grants().repositories()),
                Optional.empty(),
                unite(all, rights -> rights.grants().sources()));
        return new User.Rights(
                        all.stream().anyMatch(User.Rights::admin),
                        unite(all, User.Rights::view),
                        unite(all, User.Rights::deploy),
                        grants,
                        deploying.stream().mapToLong(User.Rights::tasks).max().orElse(0),
                        findLargestQuota(deploying, User.Rights::nanoCpus),
                        findLargestQuota(deploying, User.Rights::memoryBytes))
                .withFeatures(unite(all, User.Rights::features));
    }

    private List<GroupRole> findRoles(Collection<String> groups) {
        List<String> names = groups.stream().map(IdentityProvider::stripRoot).toList();
        return roles.stream()
                .filter(role -> names.contains(stripRoot(role.group())))
                .toList();
    }

    /// Removes a leading slash, because Keycloak writes a top-level group as `shop` or as `/shop`.
    private static String stripRoot(String group) {
        return group.startsWith("/") ? group.substring(1) : group;
    }

    private static <T> List<T> unite(List<User.Rights> all, Function<User.Rights, List<T>> list) {
        return all.stream().map(list).flatMap(List::stream).distinct().toList();
    }

    /// Returns the largest of several quotas, where 0 means unlimited.
    private static long findLargestQuota(List<User.Rights> all, ToLongFunction<User.Rights> quota) {
        var range = all.stream().mapToLong(quota).summaryStatistics();
        return (all.isEmpty() || range.getMin() == 0) ? 0 : range.getMax();
    }
}
