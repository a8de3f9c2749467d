package io.panal.manager.oidc;

import io.panal.api.codec.Codec;
import io.panal.api.model.Dashboard;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.User;
import io.panal.core.engine.UserCalls;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The OIDC options of `panal dashboard serve`. A missing option keeps its stored value.
///
/// @param issuer the provider's URL; an empty string removes the provider
/// @param roles all roles, which replace the stored ones
/// @param readmit the names of removed users whose accounts may sign in again
public record ProviderOptions(
        Optional<String> issuer,
        Optional<String> client,
        Optional<String> secret,
        Optional<List<String>> scopes,
        Optional<String> groupsClaim,
        Optional<List<IdentityProvider.GroupRole>> roles,
        Optional<Boolean> ignoresAuthTime,
        List<String> readmit) {
    /// Limits the stored settings as JSON, and so the rights of each of the provider's users.
    private static final int SETTINGS_BYTES_MAX = 16 << 10;

    /// Returns the validated change. Asks the provider only if the options name it or the client, so that roles
    /// can be withdrawn while the provider is down.
    ///
    /// @throws HttpRefusal if an option is invalid, or the provider does not respond as expected
    public Command.ProviderChange toChange(Dashboard dashboard, View view) throws HttpRefusal, InterruptedException {
        for (String name : readmit) {
            require(
                    view.users().all().stream()
                            .anyMatch(user ->
                                    user.identity().isPresent() && user.name().equals(name)),
                    "no account of the provider is kept out as user %s: check the name".formatted(name));
        }
        if (issuer.equals(Optional.of(""))) {
            return new Command.ProviderChange(Optional.empty(), readmit);
        }
        IdentityProvider provider = merge(view.identityProvider());
        if (issuer.isEmpty() && client.isEmpty() && secret.isEmpty()) {
            validate(provider);
            return new Command.ProviderChange(Optional.of(provider), readmit);
        }
        try (var web = new WebClient(OutboundSettings.ofProcess(), ProviderConnection.TIMEOUT)) {
            var connection = new ProviderConnection(web, ProviderConnection.TIMEOUT);
            ProviderMetadata metadata = ProviderMetadata.discover(provider.issuer(), connection);
            validate(provider);
            var checks = new ProviderChecks(metadata, connection, dashboard.origin() + IdentityProvider.REDIRECT_PATH);
            checks.checkSignatures();
            checks.checkCredentials(provider);
            boolean isNew = view.identityProvider()
                    .filter(stored -> stored.issuer().equals(provider.issuer()))
                    .isEmpty();
            return new Command.ProviderChange(Optional.of(chooseScopes(provider, isNew, checks)), readmit);
        }
    }

    /// Returns the settings with scopes that the client may request. By default, a new provider also gets the scope
    /// that is named after its groups claim, without which Pocket ID, Okta and Authelia send no groups.
    private IdentityProvider chooseScopes(IdentityProvider provider, boolean isNew, ProviderChecks checks)
            throws HttpRefusal, InterruptedException {
        if (isNew && scopes.isEmpty() && checks.metadata().scopes().contains(provider.groupsClaim())) {
            IdentityProvider extended = provider.withScopes(add(provider.scopes(), provider.groupsClaim()));
            if (!checks.refusesScopes(extended)) {
                return extended;
            }
        }
        require(
                !checks.refusesScopes(provider),
                "the OIDC provider refuses one of the scopes %s: allow it for the client there, or change --oidc-scopes"
                        .formatted(String.join(",", provider.scopes())));
        return provider;
    }

    /// Returns the stored settings with these options. Another issuer inherits nothing, least of all the secret.
    private IdentityProvider merge(Optional<IdentityProvider> stored) throws HttpRefusal {
        String url = issuer.or(() -> stored.map(IdentityProvider::issuer))
                .orElseThrow(() -> new HttpRefusal(400, "this swarm has no OIDC provider: add --oidc-issuer URL"));
        IdentityProvider previous =
                stored.filter(provider -> provider.issuer().equals(url)).orElseGet(() -> createDefaults(url));
        boolean needsEmail = groupsClaim.equals(Optional.of("email"))
                && !previous.groupsClaim().equals("email");
        String clientId = client.orElse(previous.client().id());
        String keptSecret =
                clientId.equals(previous.client().id()) ? previous.client().secret() : "";
        return new IdentityProvider(
                url,
                new IdentityProvider.Client(clientId, secret.orElse(keptSecret)),
                scopes.orElse(needsEmail ? add(previous.scopes(), "email") : previous.scopes()),
                groupsClaim.orElse(previous.groupsClaim()),
                roles.orElse(previous.roles()),
                ignoresAuthTime.orElse(previous.ignoresAuthTime()));
    }

    /// Returns the settings of a new provider. Google has no groups, so its roles name addresses and domains.
    private static IdentityProvider createDefaults(String url) {
        var noClient = new IdentityProvider.Client("", "");
        return url.equals(IdentityProvider.GOOGLE)
                ? new IdentityProvider(url, noClient, List.of("profile", "email"), "email", List.of(), true)
                : new IdentityProvider(url, noClient, List.of("profile"), "groups", List.of(), false);
    }

    private static List<String> add(List<String> scopes, String scope) {
        return Stream.concat(scopes.stream(), Stream.of(scope)).distinct().toList();
    }

    /// Refuses new settings that would admit nobody at Google.
    private void validateForGoogle(IdentityProvider provider) throws HttpRefusal {
        require(
                !groupsClaim.equals(Optional.of("groups")),
                "Google sends no groups: use --oidc-groups-claim email, with roles for addresses or domains");
        for (IdentityProvider.GroupRole role : roles.orElse(List.of())) {
            boolean canMatch = role.group().matches("([^@]+@)?[^@]+\\.[^@]+")
                    && !role.group().equalsIgnoreCase("gmail.com");
            require(
                    canMatch || !provider.groupsClaim().equals("email"),
                    "Google sends no groups, so nobody has the role of %s: name an address such as ana@gmail.com, or the domain of your Workspace"
                            .formatted(role.group()));
        }
    }

    private void validate(IdentityProvider provider) throws HttpRefusal {
        require(!provider.client().id().isBlank(), "an OIDC provider needs a client: add --oidc-client-id ID");
        require(!provider.groupsClaim().isBlank(), "--oidc-groups-claim needs the name of a claim, such as groups");
        require(!provider.roles().isEmpty(), "no account could sign in: add a role, such as --oidc-role GROUP:admin");
        for (IdentityProvider.GroupRole role : provider.roles()) {
            User.Rights rights = role.rights();
            require(!role.group().isBlank() && rights != null, "each role needs a group and rights");
            require(
                    rights.admin()
                            || !rights.deploy().isEmpty()
                            || !rights.view().isEmpty(),
                    "group %s needs a role: admin, deploy=STACK or view=STACK".formatted(role.group()));
            require(rights.grants().features().isPresent(), "each role needs the list Grants.Features");
            UserCalls.validateRights(rights);
        }
        if (provider.isGoogle()) {
            validateForGoogle(provider);
        }
        require(
                Codec.JSON.write(provider).length <= SETTINGS_BYTES_MAX,
                "the OIDC settings have more than %d bytes: use fewer roles".formatted(SETTINGS_BYTES_MAX));
    }

    private static void require(boolean condition, String message) throws HttpRefusal {
        if (!condition) {
            throw new HttpRefusal(400, message);
        }
    }

    @Override
    public String toString() {
        return "OIDC options";
    }
}
