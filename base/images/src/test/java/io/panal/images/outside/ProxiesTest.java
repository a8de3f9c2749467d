package io.panal.images.outside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` select a proxy, and that proxy passwords are masked.
class ProxiesTest {
    private static final Proxies PROXIES = new Proxies(Map.of(
            "https_proxy", "http://proxy.example:3128",
            "HTTP_PROXY", "plain.example:8080",
            "http_proxy", "http://never.example:1",
            "NO_PROXY",
                    "Inside.example, .part.example,*.star.example,10.1.0.0/16,fd00::/8,port.example:5000,"
                            + "9.9.9.9,[2001:db8::1]:443,2001:db8::2,1.0.0.0/99"));

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "https://registry-1.docker.io/v2/, proxy.example:3128",
        "http://registry.example/v2/, plain.example:8080",
        "https://inside.example/, ''",
        "https://a.inside.example:5000/, ''",
        "https://outinside.example/, proxy.example:3128",
        "https://a.part.example/, ''",
        "https://part.example/, proxy.example:3128",
        "https://a.star.example/, ''",
        "https://port.example:5000/, ''",
        "https://port.example/, proxy.example:3128",
        "https://localhost:5000/, ''",
        "https://127.0.0.1:5000/, ''",
        "https://[::1]:5000/, ''",
        "https://10.1.2.3:5000/, ''",
        "https://10.2.2.3:5000/, proxy.example:3128",
        "https://[fd00::7]/, ''",
        "https://9.9.9.9:5000/, ''",
        "https://[2001:db8::1]/, ''",
        "https://[2001:db8::1]:5000/, proxy.example:3128",
        "https://[2001:db8:0::2]:5000/, ''",
        "https://1.0.0.0/, proxy.example:3128",
    })
    void aProxyIsUsedExceptForLocalhostAndNoProxyEntries(String url, String proxy) throws IOException {
        assertThat(PROXIES.server(URI.create(url)).map(ProxyServer::toString).orElse(""))
                .isEqualTo(proxy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://ann:marker@proxy:3128    | http://xxxxx:xxxxx@proxy:3128 | http://ann:marker@proxy:3128
            ann:marker@proxy                | xxxxx:xxxxx@proxy             | http://ann:marker@proxy:80
            http://ann:m@r/k:e r@proxy:1/   | http://xxxxx:xxxxx@proxy:1/   | http://ann:m%40r%2Fk%3Ae%20r@proxy:1
            http://a%5Cnn:m+%ä@[fd00::1]:1  | http://xxxxx:xxxxx@[fd00::1]:1 | http://a%5Cnn:m%2B%25%C3%A4@[fd00::1]:1
            http://ann:marker@proxy:port    | http://xxxxx:xxxxx@proxy:port | http://xxxxx:xxxxx@proxy:port
            """)
    void aPasswordIsMaskedForDisplayAndEscapedInEnvironmentVariables(
            String address, String masked, String variableValue) {
        assertThat(Proxies.maskCredentials(address)).isEqualTo(masked);
        assertThat(new Proxies(Map.of("HTTPS_PROXY", address)).variables())
                .containsEntry("https_proxy", variableValue)
                .containsEntry("HTTPS_PROXY", variableValue);
    }

    @Test
    void anInvalidProxyIsNotBypassed() {
        var proxies = new Proxies(Map.of("HTTPS_PROXY", "http://ann:marker@proxy:99999"));

        assertThatIOException()
                .isThrownBy(() -> proxies.server(URI.create("https://registry.example")))
                .withMessageContaining("is invalid")
                .withMessageNotContaining("marker");
    }
}
