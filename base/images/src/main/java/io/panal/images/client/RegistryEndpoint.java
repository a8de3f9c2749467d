package io.panal.images.client;

import java.net.URI;

/// The base URL of a registry, with the security policy for connections.
///
/// @param base the scheme, host and port, such as `http://127.0.0.1:5000`
/// @param isChecked whether the server's certificate must be valid; false only for [InsecureRegistries]
/// @param isConfined whether redirects to loopback and link-local addresses are forbidden, see
///     [RegistryCredentials.Confined]
record RegistryEndpoint(URI base, boolean isChecked, boolean isConfined) {
    RegistryEndpoint(URI base, boolean isChecked) {
        this(base, isChecked, false);
    }

    /// Returns the absolute URL of a path on this registry.
    URI resolve(String pathAndQuery) {
        return base.resolve(pathAndQuery);
    }
}
