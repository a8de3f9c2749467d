package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.IdentityProvider;
import io.panal.api.text.Printable;
import io.panal.http.HttpRefusal;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Performs the client's steps of the authorization code flow (OpenID Connect Core 1.0, section 3.1).
record OidcClient(IdentityProvider provider, ProviderMetadata metadata, ProviderConnection connection) {
    /// What the provider has confirmed about a person.
    ///
    /// @param name the name that the person prefers, which proves nothing; may be empty
    /// @param missingRole the reason and the remedy, in case none of the groups has a role
    /// @param authenticatedAt when the person last proved their identity to the provider, if the provider says so
    record Identity(
            String subject, String name, List<String> groups, String missingRole, Optional<Instant> authenticatedAt) {}

    /// The means to ask the provider about an account again.
    ///
    /// @param accessLifetime how long the provider lets its own access token last; zero if it does not say
    record Renewal(String refreshToken, Duration accessLifetime) {
        private static Renewal of(ProviderConnection.Reply tokens, String previousToken) {
            String token = tokens.text("refresh_token");
            return new Renewal(
                    token.isEmpty() ? previousToken : token,
                    Duration.ofSeconds(tokens.json().path("expires_in").asInt(0)));
        }

        @Override
        public String toString() {
            return "a refresh token";
        }
    }

    /// A sign-in that the provider has confirmed.
    ///
    /// @param renewal empty if the provider gives this client no refresh token
    record SignIn(Identity person, Optional<Renewal> renewal) {}

    /// The provider's response to a refresh.
    ///
    /// @param tokens the response, for [#identify]
    record Refreshed(Renewal renewal, ProviderConnection.Reply tokens) {}

    /// Returns the provider's URL at which a browser begins the attempt.
    ///
    /// @param maxAge the age of the provider's session above which the person must authenticate again
    String authorizationUrl(OidcAttempt attempt, Duration maxAge) {
        String scopes = Stream.concat(Stream.of("openid"), provider.scopes().stream())
                .distinct()
                .collect(Collectors.joining(" "));
        return metadata.authorization()
                + (metadata.authorization().getRawQuery() == null ? "?" : "&")
                + encodeForm(Map.of(
                        "response_type", "code",
                        "client_id", provider.client().id(),
                        "redirect_uri", attempt.redirectUri(),
                        "scope", scopes,
                        "state", attempt.state(),
                        "nonce", attempt.nonce(),
                        "code_challenge", attempt.codeChallenge(),
                        "code_challenge_method", "S256",
                        "max_age", Long.toString(maxAge.toSeconds())));
    }

    /// Exchanges an authorization code, and returns the verified identity.
    ///
    /// @throws HttpRefusal 401 for an invalid code or token, 403 for unknown groups, 502 if the provider fails
    SignIn redeem(OidcAttempt attempt, String code) throws HttpRefusal, InterruptedException {
        ProviderConnection.Reply tokens = requestTokens(attempt, code);
        if (tokens.status() != 200) {
            // Auth0 responds to an invalid code with 403.
            boolean isInvalidCode =
                    tokens.status() == 400 || tokens.text("error").equals("invalid_grant");
            throw new HttpRefusal(
                    isInvalidCode ? 401 : 502,
                    "the OIDC provider refuses this sign-in (%s): sign in again, or have an administrator read the provider's log"
                            .formatted(Printable.line(tokens.status() + " " + tokens.text("error"), 60)));
        }
        JsonNode claims = fetchVerifier().verify(tokens.text("id_token"), attempt.nonce());
        return new SignIn(
                toIdentity(claims, tokens),
                tokens.text("refresh_token").isEmpty() ? Optional.empty() : Optional.of(Renewal.of(tokens, "")));
    }

    /// Uses a refresh token (section 12), and returns empty if the provider has withdrawn it, as for a disabled
    /// account.
    ///
    /// @throws HttpRefusal 502 if the provider fails
    Optional<Refreshed> refresh(Renewal renewal) throws HttpRefusal, InterruptedException {
        ProviderConnection.Reply tokens =
                requestTokens(Map.of("grant_type", "refresh_token", "refresh_token", renewal.refreshToken()));
        if (tokens.status() == 200) {
            return Optional.of(new Refreshed(Renewal.of(tokens, renewal.refreshToken()), tokens));
        }
        if (tokens.text("error").equals("invalid_grant")) {
            return Optional.empty();
        }
        throw new HttpRefusal(
                502,
                "the OIDC provider responds to a refresh with "
                        + Printable.line(tokens.status() + " " + tokens.text("error"), 60));
    }

    /// Returns the account's present groups; empty if the provider has sent no new ID token.
    Optional<Identity> identify(Refreshed refreshed) throws HttpRefusal, InterruptedException {
        String token = refreshed.tokens().text("id_token");
        return token.isEmpty()
                ? Optional.empty()
                : Optional.of(toIdentity(fetchVerifier().verifyWithoutNonce(token), refreshed.tokens()));
    }

    /// Fetches the keys for each token, so that a new or withdrawn key takes effect at once.
    private IdTokenVerifier fetchVerifier() throws HttpRefusal, InterruptedException {
        return new IdTokenVerifier(
                provider,
                connection.fetch(HttpRequest.newBuilder(metadata.keys())).json().toString());
    }

    private Identity toIdentity(JsonNode claims, ProviderConnection.Reply tokens)
            throws HttpRefusal, InterruptedException {
        boolean isComplete = new AccountGroups(provider, claims, claims).isComplete()
                && findName(claims).isPresent();
        JsonNode userInfo = isComplete ? claims : fetchUserInfo(tokens.text("access_token"), claims);
        var groups = new AccountGroups(provider, claims, userInfo);
        return new Identity(
                claims.path("sub").stringValue(""),
                findName(claims).or(() -> findName(userInfo)).orElse(""),
                groups.list(),
                groups.explainMissingRole(metadata.scopes()),
                findAuthenticationTime(claims));
    }

    /// Returns `auth_time` by this manager's clock. The token has just been issued, so its `iat` is now.
    private static Optional<Instant> findAuthenticationTime(JsonNode claims) {
        if (!claims.path("auth_time").isNumber()) {
            return Optional.empty();
        }
        double ageSeconds =
                claims.path("iat").doubleValue(0) - claims.path("auth_time").doubleValue(0);
        return Optional.of(Instant.now().minusSeconds(Math.clamp((long) ageSeconds, 0, Integer.MAX_VALUE)));
    }

    /// Sends a code to the token endpoint, and fails if the provider refuses the client itself.
    ProviderConnection.Reply requestTokens(OidcAttempt attempt, String code) throws HttpRefusal, InterruptedException {
        return requestTokens(Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                attempt.redirectUri(),
                "code_verifier",
                attempt.codeVerifier()));
    }

    private ProviderConnection.Reply requestTokens(Map<String, String> grant) throws HttpRefusal, InterruptedException {
        IdentityProvider.Client client = provider.client();
        var request =
                HttpRequest.newBuilder(metadata.token()).header("Content-Type", "application/x-www-form-urlencoded");
        Map<String, String> form = new TreeMap<>(grant);
        if (client.secret().isEmpty()) {
            form.put("client_id", client.id());
        } else if (metadata.takesBasicAuth()) {
            // RFC 6749, 2.3.1 encodes both parts as in a form.
            String login = URLEncoder.encode(client.id(), UTF_8) + ":" + URLEncoder.encode(client.secret(), UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        } else {
            form.putAll(Map.of("client_id", client.id(), "client_secret", client.secret()));
        }
        ProviderConnection.Reply reply =
                connection.send(request.POST(HttpRequest.BodyPublishers.ofString(encodeForm(form))));
        // Keycloak 26.7 responds to a wrong secret with unauthorized_client, and Auth0 with access_denied.
        if (List.of("invalid_client", "unauthorized_client").contains(reply.text("error"))
                || (reply.status() == 401 && reply.text("error").equals("access_denied"))) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider refuses the client \"%s\" or its secret: check --oidc-client-id and --oidc-client-secret-file, and that the secret has not expired"
                            .formatted(client.id()));
        }
        return reply;
    }

    /// Returns the claims of the userinfo endpoint, or those of the ID token if there is no such endpoint.
    private JsonNode fetchUserInfo(String accessToken, JsonNode claims) throws HttpRefusal, InterruptedException {
        if (metadata.userInfo().isEmpty()) {
            return claims;
        }
        if (!accessToken.matches("[!-~]+")) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider has sent no valid access token: have an administrator check the client there");
        }
        JsonNode userInfo = connection
                .fetch(HttpRequest.newBuilder(metadata.userInfo().get())
                        .header("Authorization", "Bearer " + accessToken))
                .json();
        if (!userInfo.path("sub").equals(claims.path("sub"))) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider's userinfo describes another account: have an administrator check that no cache is in front of the provider");
        }
        return userInfo;
    }

    private static Optional<String> findName(JsonNode claims) {
        return Stream.of("preferred_username", "email", "name")
                .map(claim -> claims.path(claim).stringValue(""))
                .filter(name -> !name.isBlank())
                .findFirst();
    }

    private static String encodeForm(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
                .sorted()
                .collect(Collectors.joining("&"));
    }
}
