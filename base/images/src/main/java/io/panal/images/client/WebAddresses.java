package io.panal.images.client;

import java.net.URI;
import java.net.URISyntaxException;

/// Parses and validates the URLs that a registry supplies for redirects, uploads, next pages and token servers.
final class WebAddresses {
    /// The highest valid port number in a URL.
    private static final int PORT_MAX = 65_535;

    private WebAddresses() {}

    /// Resolves and validates a URL from a registry's response.
    ///
    /// @param text an absolute URL, or a URL relative to `base`
    /// @throws RegistryException unless the result is an HTTP or HTTPS URL with a host
    static URI resolve(URI base, String text) throws RegistryException {
        try {
            URI address = base.resolve(new URI(text));
            if (address.getHost() != null
                    && address.getScheme().matches("(?i)https?")
                    && address.getPort() <= PORT_MAX) {
                return address;
            }
        } catch (URISyntaxException _) {
            throw invalid(text);
        }
        throw invalid(text);
    }

    /// Creates the failure for an unusable URL in a registry's response.
    private static RegistryException invalid(String text) {
        return RegistryException.invalid("the registry names an invalid address: %.200s".formatted(text));
    }
}
