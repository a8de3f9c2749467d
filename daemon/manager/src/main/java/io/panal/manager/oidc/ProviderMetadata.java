package io.panal.manager.oidc;

import io.panal.api.text.Printable;
import io.panal.http.HttpRefusal;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;

/// The endpoints that a provider publishes (OpenID Connect Discovery 1.0, section 3).
///
/// @param keys the URL of the keys that sign ID tokens
/// @param takesBasicAuth whether the client secret goes into the `Authorization` header, and not into the form
/// @param scopes the scopes that some client may request; empty if the provider does not say
/// @param algorithms the algorithms with which the provider can sign ID tokens; empty if it does not say
record ProviderMetadata(
        String issuer,
        URI authorization,
        URI token,
        URI keys,
        Optional<URI> userInfo,
        boolean takesBasicAuth,
        List<String> scopes,
        List<String> algorithms) {
    /// Fetches and validates the metadata of an issuer.
    ///
    /// @throws HttpRefusal if the provider does not respond, has another issuer, or has endpoints without HTTPS
    static ProviderMetadata discover(String issuer, ProviderConnection connection)
            throws HttpRefusal, InterruptedException {
        URI url = ProviderConnection.parseUrl(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration")
                .filter(parsed -> parsed.getRawQuery() == null)
                .orElseThrow(() -> new HttpRefusal(
                        400,
                        "\"%s\" is no OIDC issuer: write a URL such as https://id.example.com/realms/team"
                                .formatted(issuer)));
        ProviderConnection.Reply reply = connection.fetch(HttpRequest.newBuilder(url));
        if (reply.text("issuer").contains("{tenantid}")) {
            throw new HttpRefusal(
                    400,
                    "this issuer stands for all tenants of Entra: write %s in --oidc-issuer, with your tenant's ID"
                            .formatted(Printable.line(reply.text("issuer"), 200)));
        }
        if (!reply.text("issuer").equals(issuer)) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider at %s has another issuer, \"%s\": if that is your provider, write exactly that in --oidc-issuer"
                            .formatted(issuer, Printable.line(reply.text("issuer"), 200)));
        }
        List<String> methods = reply.texts("token_endpoint_auth_methods_supported");
        return new ProviderMetadata(
                issuer,
                requireUrl(reply, "authorization_endpoint"),
                requireUrl(reply, "token_endpoint"),
                requireUrl(reply, "jwks_uri"),
                reply.text("userinfo_endpoint").isEmpty()
                        ? Optional.empty()
                        : Optional.of(requireUrl(reply, "userinfo_endpoint")),
                methods.isEmpty() || methods.contains("client_secret_basic"),
                reply.texts("scopes_supported"),
                reply.texts("id_token_signing_alg_values_supported"));
    }

    /// Returns an endpoint's URL. A remote provider must not direct the daemon to plain ports of its own host.
    private static URI requireUrl(ProviderConnection.Reply reply, String field) throws HttpRefusal {
        return ProviderConnection.parseUrl(reply.text(field))
                .filter(url ->
                        url.getScheme().equals("https") || reply.text("issuer").startsWith("http://"))
                .orElseThrow(() -> new HttpRefusal(
                        502,
                        "the OIDC provider publishes no %s with HTTPS: check its settings for a reverse proxy"
                                .formatted(field)));
    }
}
