package io.panal.images.client;

import java.net.URI;
import java.net.URISyntaxException;

/// Reads the addresses that a registry names: of redirects, uploads, next pages and token servers.
final class WebAddresses {
    private static final int PORT_MAX = 65_535;

    private WebAddresses() {}

    /// @param text may be relative to `base`
    /// @throws RegistryException unless it is an address of HTTP or HTTPS with a host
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

    private static RegistryException invalid(String text) {
        return RegistryException.invalid("the registry names an invalid address: %.200s".formatted(text));
    }
}
