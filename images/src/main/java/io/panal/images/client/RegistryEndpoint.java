package io.panal.images.client;

import java.net.URI;

/// How to connect to a registry.
///
/// @param base such as `http://127.0.0.1:5000`
/// @param isChecked whether its certificate must be valid; false only for [InsecureRegistries]
/// @param isConfined see [RegistryCredentials.Confined]
record RegistryEndpoint(URI base, boolean isChecked, boolean isConfined) {
    RegistryEndpoint(URI base, boolean isChecked) {
        this(base, isChecked, false);
    }

    URI resolve(String pathAndQuery) {
        return base.resolve(pathAndQuery);
    }
}
