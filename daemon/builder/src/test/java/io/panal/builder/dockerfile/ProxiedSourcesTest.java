package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import io.panal.images.outside.OutboundSettings;
import io.panal.kernel.testing.RequiresPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that remote build contexts are fetched through the daemon's HTTP proxy, without leaking the proxy's
/// password.
@RequiresPrograms("git")
class ProxiedSourcesTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://files.invalid/context.tar", "http://files.invalid/context.git"})
    void downloadsAndGitUseTheDaemonsProxy(String address, @TempDir Path directory) throws IOException {
        List<String> requestedUrls = new CopyOnWriteArrayList<>();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                requestedUrls.add(exchange.getRequestURI().toString());
                exchange.sendResponseHeaders(404, -1);
            }
        });
        proxy.start();
        OutboundSettings.override(Map.of(
                "HTTP_PROXY", "ann:m@rker@127.0.0.1:" + proxy.getAddress().getPort()));
        try {
            var request = new RemoteContexts.Request(address, "Dockerfile", false);

            assertThatIOException()
                    .isThrownBy(
                            () -> RemoteContexts.fetch(request, Build.SecretProvider.NOTHING, directory.resolve("a")))
                    .withMessageNotContaining("rker");
            assertThat(requestedUrls).isNotEmpty().allMatch(url -> url.startsWith(address));
        } finally {
            OutboundSettings.override(Map.of());
            proxy.stop(0);
        }
    }
}
