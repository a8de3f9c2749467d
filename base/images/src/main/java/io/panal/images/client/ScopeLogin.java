package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.images.manifest.LimitedJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Maintains the `Authorization` header for one registry and one set of scopes: no header until the registry sends
/// a challenge, then a password or a bearer token.
final class ScopeLogin {
    /// Limits how much of a registry token server's response is read.
    private static final int TOKEN_RESPONSE_BYTES_MAX = 1 << 20;
    /// The `client_id` sent when exchanging a refresh token at a registry's token server.
    private static final String OAUTH_CLIENT_ID = "panal";

    /// Sends the requests to the registry's token server.
    private final RegistryTransport transport;
    /// The base URL and certificate policy of the registry to authenticate to.
    private final RegistryEndpoint endpoint;
    /// The user's password or token for the registry, or anonymous access.
    private final RegistryCredentials credentials;
    /// The permissions to request in a token, such as `repository:library/nginx:pull`.
    private final List<String> scopes;
    /// The current value of the `Authorization` header; empty before authentication.
    private volatile Optional<String> header;

    /// Creates the authentication state for a session, without contacting the registry.
    ///
    /// @param scopes the token scopes, such as `repository:library/nginx:pull`; empty for the registry as a whole
    ScopeLogin(
            RegistryTransport transport,
            RegistryEndpoint endpoint,
            RegistryCredentials credentials,
            List<String> scopes) {
        this.transport = transport;
        this.endpoint = endpoint;
        this.credentials = credentials;
        this.scopes = List.copyOf(scopes);
        this.header = credentials instanceof RegistryCredentials.RegistryToken(String token)
                ? Optional.of("Bearer " + token)
                : Optional.empty();
    }

    /// Returns the current value of the `Authorization` header; empty before authentication.
    Optional<String> header() {
        return header;
    }

    /// Handles a 401 response by obtaining a new `Authorization` header, unless another thread has already
    /// replaced the header.
    ///
    /// @param rejectedHeader the `Authorization` header that the registry did not accept
    /// @return whether to retry the request
    /// @throws RegistryException if credentials are missing, or the token server rejects the credentials
    boolean onUnauthorized(List<LoginChallenge> challenges, Optional<String> rejectedHeader) throws IOException {
        synchronized (this) {
            if (!header.equals(rejectedHeader)) {
                return true;
            }
            for (LoginChallenge challenge : challenges) {
                Optional<String> newHeader = authorizationFor(challenge);
                if (newHeader.isPresent() && !newHeader.equals(rejectedHeader)) {
                    header = newHeader;
                    return true;
                }
            }
            return false;
        }
    }

    /// Returns the `Authorization` header that satisfies a challenge; empty for an unsupported scheme.
    private Optional<String> authorizationFor(LoginChallenge challenge) throws IOException {
        return switch (challenge.scheme()) {
            case "bearer" -> Optional.of("Bearer " + fetchToken(challenge));
            case "basic" -> Optional.of(basicAuthHeader());
            default -> Optional.empty();
        };
    }

    /// Returns the `Authorization` value for HTTP Basic; throws if the credentials have no password.
    private String basicAuthHeader() throws RegistryException {
        if (credentials instanceof RegistryCredentials.Password password) {
            return password.basicAuthHeader();
        }
        throw new RegistryException(
                RegistryException.Kind.DENIED, RegistryException.NO_LOGIN, PullText.NO_REGISTRY_LOGIN.format());
    }

    /// Obtains a bearer token from the token server that the registry's challenge names.
    private String fetchToken(LoginChallenge challenge) throws IOException {
        URI realm = realm(challenge);
        transport.requireAllowed(realm, endpoint);
        // The token server receives the password, so the server's certificate is verified at least as strictly as
        // the registry's. The exemption of an insecure registry extends only to other ports of its host.
        boolean isChecked = endpoint.isChecked()
                || (realm.getScheme().equals("https")
                        && !realm.getHost().equalsIgnoreCase(endpoint.base().getHost())
                        && transport.endpoint(realm.getAuthority()).isChecked());
        HttpResponse<InputStream> response = transport.send(
                buildTokenRequest(realm, challenge),
                new RegistryEndpoint(endpoint.base(), isChecked, endpoint.isConfined()));
        try (InputStream body = response.body()) {
            byte[] bytes = body.readNBytes(TOKEN_RESPONSE_BYTES_MAX);
            boolean hasLogin = !(credentials instanceof RegistryCredentials.Anonymous);
            if (response.statusCode() == 401 && hasLogin && !RegistryException.hasReason(bytes)) {
                throw new RegistryException(
                        RegistryException.Kind.DENIED, "UNAUTHORIZED", PullText.WRONG_REGISTRY_LOGIN.format());
            }
            if (response.statusCode() != 200) {
                throw RegistryException.of(response.statusCode(), bytes, false);
            }
            return parseToken(bytes);
        }
    }

    /// Returns the URL of the token server that a challenge names. Rejects plain HTTP if the registry uses
    /// verified HTTPS.
    private URI realm(LoginChallenge challenge) throws RegistryException {
        URI realm = WebAddresses.resolve(endpoint.base(), challenge.parameter("realm"));
        // If the registry has a certificate, never send the password unencrypted.
        boolean isWeaker = endpoint.isChecked() && !"https".equals(realm.getScheme());
        if (isWeaker) {
            throw RegistryException.invalid(PullText.INSECURE_TOKEN_SERVER.format(challenge.parameter("realm")));
        }
        return realm;
    }

    /// Builds the request to the token server at `realm`: an OAuth POST for a refresh token, and otherwise a GET.
    private HttpRequest.Builder buildTokenRequest(URI realm, LoginChallenge challenge) {
        String service = challenge.parameter("service");
        if (credentials instanceof RegistryCredentials.IdentityToken(String _, String token)) {
            String form = encodeForm(Map.of(
                            "grant_type", "refresh_token",
                            "refresh_token", token,
                            "service", service,
                            "client_id", OAUTH_CLIENT_ID))
                    + "&scope=" + urlEncode(String.join(" ", scopes));
            return HttpRequest.newBuilder(realm)
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(BodyPublishers.ofString(form));
        }
        String scope = scopes.stream().map(one -> "&scope=" + urlEncode(one)).collect(Collectors.joining());
        String query = "service=" + urlEncode(service) + scope;
        if (credentials instanceof RegistryCredentials.Password password) {
            query = "account=" + urlEncode(password.username()) + "&" + query;
            return get(realm, query).header("Authorization", password.basicAuthHeader());
        }
        return get(realm, query);
    }

    /// Builds a GET request for the token server's URL `realm`, with `query` appended.
    private static HttpRequest.Builder get(URI realm, String query) {
        String joint = realm.getRawQuery() == null ? "?" : "&";
        return HttpRequest.newBuilder(URI.create(realm + joint + query)).GET();
    }

    /// Extracts and validates `token` or `access_token` from a token server's JSON response.
    private static String parseToken(byte[] bytes) throws RegistryException {
        try {
            JsonNode json = LimitedJson.read("the registry's token", bytes, TOKEN_RESPONSE_BYTES_MAX);
            String token = json.path("token").asString("");
            String either = token.isEmpty() ? json.path("access_token").asString("") : token;
            if (either.chars().anyMatch(character -> character < ' ' || character > '~')) {
                throw RegistryException.invalid("the token server's token has characters that no header may contain");
            }
            if (!either.isEmpty()) {
                return either;
            }
        } catch (JacksonException notJson) {
            throw RegistryException.invalid("the token server's response is not JSON: " + notJson.getOriginalMessage());
        }
        throw RegistryException.invalid("authorization server did not include a token in the response");
    }

    /// Encodes fields as an `application/x-www-form-urlencoded` body.
    private static String encodeForm(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + urlEncode(field.getValue()))
                .sorted()
                .collect(Collectors.joining("&"));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
