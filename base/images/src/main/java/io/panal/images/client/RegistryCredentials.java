package io.panal.images.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The credentials with which the client authenticates to a registry.
public sealed interface RegistryCredentials {
    /// Requests anonymous access to a registry, without credentials.
    record Anonymous() implements RegistryCredentials {}

    /// A user name and password for a registry or the registry's token server.
    record Password(String username, String password) implements RegistryCredentials {
        /// Returns the value of the `Authorization` header for HTTP Basic authentication.
        String basicAuthHeader() {
            byte[] pair = (username + ":" + password).getBytes(StandardCharsets.UTF_8);
            return "Basic " + Base64.getEncoder().encodeToString(pair);
        }

        @Override
        public String toString() {
            return "Password[username=" + username + "]";
        }
    }

    /// A refresh token from an earlier login, which a token server exchanges for a short-lived bearer token.
    record IdentityToken(String username, String token) implements RegistryCredentials {
        @Override
        public String toString() {
            return "IdentityToken[username=" + username + "]";
        }
    }

    /// A bearer token that is sent to the registry unchanged.
    record RegistryToken(String token) implements RegistryCredentials {
        @Override
        public String toString() {
            return "RegistryToken[]";
        }
    }

    /// Wraps the credentials of a deployer. With such credentials, the registry may not redirect the daemon to a
    /// loopback or link-local address, which prevents server-side request forgery.
    record Confined(RegistryCredentials login) implements RegistryCredentials {}

    /// Returns these credentials wrapped in [Confined] for a deployer, and otherwise unchanged.
    default RegistryCredentials confinedIf(boolean isOfDeployer) {
        return isOfDeployer ? new Confined(this) : this;
    }

    /// Returns the credentials for anonymous access to a registry.
    static RegistryCredentials anonymous() {
        return new Anonymous();
    }

    /// Chooses credentials from the fields of docker's `X-Registry-Auth` header, where an absent field is an empty
    /// string.
    ///
    /// The order of precedence is registry token, identity token, password, and anonymous access.
    static RegistryCredentials of(String username, String password, String identityToken, String registryToken) {
        if (!registryToken.isEmpty()) {
            return new RegistryToken(registryToken);
        }
        if (!identityToken.isEmpty()) {
            return new IdentityToken(username, identityToken);
        }
        return username.isEmpty() ? anonymous() : new Password(username, password);
    }
}
