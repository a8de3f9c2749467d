package io.panal.images.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// How we authenticate to a registry.
public sealed interface RegistryCredentials {
    /// Access without credentials.
    record Anonymous() implements RegistryCredentials {}

    /// A user's name and password.
    record Password(String username, String password) implements RegistryCredentials {
        String basicAuthHeader() {
            byte[] pair = (username + ":" + password).getBytes(StandardCharsets.UTF_8);
            return "Basic " + Base64.getEncoder().encodeToString(pair);
        }

        @Override
        public String toString() {
            return "Password[username=" + username + "]";
        }
    }

    /// A refresh token from an earlier login. A token server exchanges it for a short-lived one.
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

    /// A deployer's login. The registry then cannot send this program to a loopback or link-local address.
    record Confined(RegistryCredentials login) implements RegistryCredentials {}

    default RegistryCredentials confinedIf(boolean isOfDeployer) {
        return isOfDeployer ? new Confined(this) : this;
    }

    /// No credentials.
    static RegistryCredentials anonymous() {
        return new Anonymous();
    }

    /// The credentials in the fields of docker's `X-Registry-Auth`; an absent field is empty.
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
