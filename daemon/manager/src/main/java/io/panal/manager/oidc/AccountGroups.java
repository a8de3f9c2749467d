package io.panal.manager.oidc;

import io.panal.api.model.IdentityProvider;
import io.panal.api.text.Printable;
import io.panal.http.HttpRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Reads the groups of an account from what the provider says about it, and explains why they have no role.
///
/// @param userInfo the response of the userinfo endpoint, or the ID token again if that has all that is needed
record AccountGroups(IdentityProvider provider, JsonNode idToken, JsonNode userInfo) {
    /// The claims that count as a group only if the provider has verified them (OpenID Connect Core 1.0, 5.1).
    private static final List<String> ADDRESS_CLAIMS = List.of("email", "phone_number");

    /// Returns whether the userinfo could add nothing to the groups.
    boolean isComplete() {
        return findClaim().isPresent() && findUnverifiedAddress().isEmpty();
    }

    /// Returns the groups, without any unverified address.
    ///
    /// @throws HttpRefusal 403 if the provider has left the groups out, which does not mean that there are none
    List<String> list() throws HttpRefusal {
        if (findClaim().isEmpty() && sources().anyMatch(this::hasOverage)) {
            throw new HttpRefusal(
                    403,
                    "your account has too many groups for the provider's token: an administrator can have the provider send only the groups that are assigned to this application, or assign app roles and use --oidc-groups-claim roles");
        }
        List<String> groups = new ArrayList<>(findClaim().orElse(List.of()));
        groups.removeIf(this::isUnverifiedAddress);
        if (provider.groupsClaim().equals("email")) {
            // A leading slash means nothing in a group, but makes another address.
            groups.removeIf(address -> address.startsWith("/"));
            // Only `hd` proves that Google manages an account for a domain: anybody can register any address.
            if (provider.isGoogle() && idToken.path("hd").isString()) {
                groups.add(idToken.path("hd").stringValue());
            }
            return groups.stream().flatMap(this::spellAsInRoles).distinct().toList();
        }
        return groups;
    }

    /// Returns the reason and the remedy for an account without a role.
    ///
    /// @param supportedScopes the scopes that the provider publishes
    String explainMissingRole(List<String> supportedScopes) throws HttpRefusal {
        String claim = provider.groupsClaim();
        Optional<String> address = findUnverifiedAddress();
        if (address.isPresent()) {
            return "the provider has not verified your address %s: verify it there, or have an administrator name a claim with groups in --oidc-groups-claim"
                    .formatted(Printable.line(address.get(), 100));
        }
        if (!list().isEmpty()) {
            return "none of its groups (%s) has one: an administrator can add one with --oidc-role"
                    .formatted(Printable.line(String.join(", ", list()), 200));
        }
        String reason = "the provider names no groups in the claim \"%s\": an administrator can ".formatted(claim);
        if (provider.isGoogle() && claim.equals("groups")) {
            return reason + "use --oidc-groups-claim email, with roles for addresses or domains";
        }
        if (supportedScopes.contains(claim) && !provider.scopes().contains(claim)) {
            List<String> scopes =
                    Stream.concat(provider.scopes().stream(), Stream.of(claim)).toList();
            return reason
                    + "add the account to a group, or allow the client the scope %s and use --oidc-scopes %s"
                            .formatted(claim, String.join(",", scopes));
        }
        return reason
                + "add the account to a group, have the provider send that claim, or name another with --oidc-groups-claim";
    }

    /// Returns the values of the groups claim, which is a list or a single string; empty if the claim is missing.
    private Optional<List<String>> findClaim() {
        String name = provider.groupsClaim();
        return sources()
                .map(claims -> claims.has(name) ? claims.path(name) : claims.at("/" + name.replace('.', '/')))
                .filter(groups -> groups.isString() || groups.isArray())
                .findFirst()
                .map(groups -> (groups.isArray() ? groups.valueStream() : Stream.of(groups))
                        .filter(JsonNode::isString)
                        .map(JsonNode::stringValue)
                        .toList());
    }

    /// Returns whether the groups are only referred to, as Entra does for a member of more than 200.
    private boolean hasOverage(JsonNode claims) {
        JsonNode references = claims.path("_claim_names");
        return references.has(provider.groupsClaim()) || references.has("groups") || isTrue(claims.path("hasgroups"));
    }

    private Optional<String> findUnverifiedAddress() {
        return findClaim().orElse(List.of()).stream()
                .filter(this::isUnverifiedAddress)
                .findFirst();
    }

    /// Returns whether a value is an address that may be somebody else's. An address claim needs a confirmation.
    /// Any other claim, such as a user name, must not repeat an address that is marked as unverified.
    private boolean isUnverifiedAddress(String value) {
        String claim = provider.groupsClaim();
        String addressClaim = ADDRESS_CLAIMS.contains(claim) ? claim : "email";
        List<JsonNode> verdicts = sources()
                .filter(claims -> claims.path(addressClaim).stringValue("").equalsIgnoreCase(value))
                // Entra has only the optional claim xms_edov: the owner of the address's domain is verified.
                .flatMap(claims -> addressClaim.equals("email")
                        ? Stream.of(claims.path("email_verified"), claims.path("xms_edov"))
                        : Stream.of(claims.path(addressClaim + "_verified")))
                .filter(verdict -> !verdict.isMissingNode() && !verdict.isNull())
                .toList();
        return verdicts.isEmpty()
                ? ADDRESS_CLAIMS.contains(claim)
                : !verdicts.stream().allMatch(AccountGroups::isTrue);
    }

    /// Returns an address, and the roles' spellings of it that differ only in the case of ASCII letters.
    private Stream<String> spellAsInRoles(String address) {
        Pattern pattern = Pattern.compile(address, Pattern.LITERAL | Pattern.CASE_INSENSITIVE);
        return Stream.concat(
                Stream.of(address),
                provider.roles().stream().map(IdentityProvider.GroupRole::group).filter(pattern.asMatchPredicate()));
    }

    private Stream<JsonNode> sources() {
        return Stream.of(idToken, userInfo);
    }

    /// Returns whether a claim is true. Some providers write that as a string.
    private static boolean isTrue(JsonNode claim) {
        return claim.booleanValue(false) || claim.stringValue("").equals("true");
    }
}
