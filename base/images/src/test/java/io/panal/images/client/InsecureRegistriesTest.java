package io.panal.images.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which registries may be used without a valid TLS certificate.
class InsecureRegistriesTest {
    private static final InsecureRegistries REGISTRIES =
            new InsecureRegistries(List.of("registry.example.com:5000", "10.1.0.0/16"));

    /// Verifies that a public registry name requires a certificate even at a private address, because a spoofed
    /// DNS response could point `registry-1.docker.io` to such an address.
    @ParameterizedTest(name = "{0} at {1}: {2}")
    @CsvSource({
        "registry-1.docker.io, 192.168.1.66, false",
        "registry-1.docker.io, 127.0.0.1, false",
        "ghcr.io, fd00::1, false",
        "registry.example.com, 192.168.1.66, false",
        "registry.example.com:5000, 192.168.1.66, true",
        "registry.example.com:5000, 8.8.8.8, true",
        "other.example.com, 10.1.2.3, true",
        "192.168.1.66:5000, 192.168.1.66, false",
        "[fd00::1]:5000, fd00::1, false",
        "10.1.2.3:5000, 10.1.2.3, true",
        "[::1]:5000, ::1, true",
        "registry.localhost:5000, 127.0.0.1, true",
        "registry.localhost:5000, 10.0.0.7, false",
        "8.8.8.8:5000, 8.8.8.8, false",
        "localhost:5000, 127.0.0.1, true",
        "registry:5000, 10.0.0.7, false",
        "registry.internal, 10.0.0.7, false",
        "notlocal, 10.0.0.7, false",
        "not-local.io, 10.0.0.7, false",
    })
    void aRegistryNeedsACertificateUnlessItIsListedOrOnThisHost(String host, String address, boolean isInsecure) {
        assertThat(REGISTRIES.isInsecure(host, List.of(InetAddress.ofLiteral(address))))
                .isEqualTo(isInsecure);
    }
}
