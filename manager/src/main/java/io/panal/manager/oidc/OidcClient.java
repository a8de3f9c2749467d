package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.core.model.IdentityProvider;
import io.panal.core.text.Printable;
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
    /// @param authenticatedAt when the person last proved their identity to the provider, if the provider says so
    record Identity(String subject, String name, List<String> groups, Optional<Instant> authenticatedAt) {}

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

    /// Fails if the provider refuses the client's ID or secret. Sends an invalid code, because a provider
    /// authenticates the client before it looks at the code.
    void checkCredentials(String redirectUri) throws HttpRefusal, InterruptedException {
        var _ = requestTokens(new OidcAttempt("check", redirectUri), "panal-checks-its-credentials");
    }

    /// Exchanges an authorization code, and returns the verified identity.
    ///
    /// @throws HttpRefusal 401 for an invalid code or token, 502 if the provider fails
    Identity redeem(OidcAttempt attempt, String code) throws HttpRefusal, InterruptedException {
        ProviderConnection.Reply tokens = requestTokens(attempt, code);
        if (tokens.status() != 200) {
            throw new HttpRefusal(
                    tokens.status() == 400 ? 401 : 502,
                    "the OIDC provider refuses this sign-in (%s): sign in again"
                            .formatted(Printable.line(tokens.status() + " " + tokens.text("error"), 60)));
        }
        // Keys are fetched for each valid code, so a new or withdrawn key takes effect at once.
        String keys =
                connection.fetch(HttpRequest.newBuilder(metadata.keys())).json().toString();
        JsonNode claims = new IdTokenVerifier(provider, keys).verify(tokens.text("id_token"), attempt.nonce());
        boolean isComplete = findGroups(claims).isPresent() && findName(claims).isPresent();
        JsonNode userInfo = isComplete ? claims : fetchUserInfo(tokens.text("access_token"), claims);
        return new Identity(
                claims.path("sub").stringValue(""),
                findName(claims).or(() -> findName(userInfo)).orElse(""),
                findGroups(claims).or(() -> findGroups(userInfo)).orElse(List.of()),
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
    private ProviderConnection.Reply requestTokens(OidcAttempt attempt, String code)
            throws HttpRefusal, InterruptedException {
        IdentityProvider.Client client = provider.client();
        var request =
                HttpRequest.newBuilder(metadata.token()).header("Content-Type", "application/x-www-form-urlencoded");
        Map<String, String> form = new TreeMap<>(Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                attempt.redirectUri(),
                "code_verifier",
                attempt.codeVerifier()));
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
        // Keycloak 26.7 responds to a wrong secret with unauthorized_client.
        if (List.of("invalid_client", "unauthorized_client").contains(reply.text("error"))) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider refuses the client \"%s\" or its secret: check --oidc-client-id and --oidc-client-secret-file"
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
            throw new HttpRefusal(502, "the OIDC provider has sent no valid access token: tell an administrator");
        }
        JsonNode userInfo = connection
                .fetch(HttpRequest.newBuilder(metadata.userInfo().get())
                        .header("Authorization", "Bearer " + accessToken))
                .json();
        if (!userInfo.path("sub").equals(claims.path("sub"))) {
            throw new HttpRefusal(502, "the OIDC provider's userinfo describes another account: tell an administrator");
        }
        return userInfo;
    }

    /// Returns the groups in a list or a single string; empty if the claim is missing.
    private Optional<List<String>> findGroups(JsonNode claims) {
        String name = provider.groupsClaim();
        JsonNode groups = claims.has(name) ? claims.path(name) : claims.at("/" + name.replace('.', '/'));
        if (groups.isString()) {
            return Optional.of(List.of(groups.stringValue()));
        }
        return groups.isArray()
                ? Optional.of(groups.valueStream()
                        .filter(JsonNode::isString)
                        .map(JsonNode::stringValue)
                        .toList())
                : Optional.empty();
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
