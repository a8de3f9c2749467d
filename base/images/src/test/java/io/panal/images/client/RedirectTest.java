package io.panal.images.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.panal.images.manifest.Descriptor;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the registry client validates redirects and other URLs from a registry, and leaks no credentials
/// to other hosts.
class RedirectTest {
    /// Verifies that a redirect to another host drops the `Authorization` header. Public registries store blobs on
    /// other hosts, which reject requests with credentials.
    @Test
    void credentialsAreNotSentToARedirectedBlobHost() throws Exception {
        AtomicReference<Optional<String>> receivedAuthorization = new AtomicReference<>();
        HttpServer blobHost = startServer(exchange -> {
            receivedAuthorization.set(
                    Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization")));
            String range = String.valueOf(exchange.getRequestHeaders().getFirst("Range"));
            byte[] response = range.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(206, response.length);
            exchange.getResponseBody().write(response);
        });
        HttpServer registry = startServer(exchange -> {
            if (exchange.getRequestHeaders().getFirst("Authorization") == null) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"tests\"");
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            exchange.getResponseHeaders()
                    .set("Location", "http://127.0.0.1:" + blobHost.getAddress().getPort() + "/blob");
            exchange.sendResponseHeaders(307, -1);
        });
        try (RegistryClient client = new RegistryClient("panal-test")) {
            Reference name =
                    Reference.parse("127.0.0.1:" + registry.getAddress().getPort() + "/web");
            Repository repository =
                    client.repository(name, new RegistryCredentials.Password("ann", "s3cret"), Access.PULL);
            try (InputStream body = repository.blob(Descriptor.of("", new byte[100]), 7)) {
                assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                        .isEqualTo("bytes=7-");
            }
            assertThat(receivedAuthorization.get()).isEmpty();
        } finally {
            registry.stop(0);
            blobHost.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            307 | Location         | http://127.0.0.1:99999/ | {}                      | invalid address
            307 | Location         | file:///marker          | {}                      | invalid address
            401 | WWW-Authenticate | Bearer realm="a b"      | {}                      | invalid address
            401 | WWW-Authenticate | Bearer realm="/token"   | {"token":"a\\nb"}       | no header may contain
            200 | Link             | <mailto:a>; rel=next    | {}                      | invalid address
            200 | Server           | hostile                 | {"tags":["../../a:b"]}  | invalid tag
            202 | Location         | file:///marker          | {}                      | invalid address
            """)
    void urlsFromARegistryAreValidated(int status, String header, String value, String body, String reason)
            throws Exception {
        HttpServer registry = startServer(exchange -> {
            exchange.getResponseHeaders().set(header, value);
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().contains("/web/") ? status : 200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        });
        try (RegistryClient client = new RegistryClient("panal-test")) {
            Reference name =
                    Reference.parse("127.0.0.1:" + registry.getAddress().getPort() + "/web");
            Repository repository = client.repository(name, new RegistryCredentials.Password("ann", "a"), Access.PULL);

            assertThatThrownBy(
                            status == 202
                                    ? () -> repository.push(
                                            Descriptor.of("", new byte[1]), _ -> InputStream.nullInputStream(), _ -> {})
                                    : repository::tags)
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining(reason);
        } finally {
            registry.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            401 | WWW-Authenticate | Bearer realm="http://127.0.0.1:%d/"
            307 | Location         | http://localhost:%d/
            307 | Location         | http://0.0.0.0:%d/
            200 | Link             | <http://127.0.0.1:%d/>; rel=next
            """)
    void aDeployersRegistryCannotRedirectToOtherLocalServices(int status, String header, String value)
            throws Exception {
        var requests = new AtomicInteger();
        byte[] body = "{\"token\":\"t\",\"tags\":[\"a\"]}".getBytes(StandardCharsets.UTF_8);
        HttpServer inner = startServer(exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body);
        });
        HttpServer registry = startServer(exchange -> {
            exchange.getResponseHeaders()
                    .set(header, value.formatted(inner.getAddress().getPort()));
            exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Authorization") ? 200 : status, 0);
            exchange.getResponseBody().write(body);
        });
        try (var client = new RegistryClient("panal-test", List.of(), List.of(), OutboundSettings.direct())) {
            Reference name =
                    Reference.parse("127.0.0.1:" + registry.getAddress().getPort() + "/web");
            Reference plain = Reference.parse("127.0.0.1:" + inner.getAddress().getPort() + "/web");
            RegistryCredentials deployer = RegistryCredentials.anonymous().confinedIf(true);

            assertThatThrownBy(client.repository(name, deployer, Access.PULL)::tags)
                    .hasMessageContaining("loopback or link-local");
            assertThat(requests).hasValue(0);

            assertThat(client.repository(plain, deployer, Access.PULL).tags()).contains("a");
            if (status == 401) {
                assertThat(client.repository(name, RegistryCredentials.anonymous(), Access.PULL)
                                .tags())
                        .contains("a");
                client.reconfigure(List.of(name.domain()), List.of());
                assertThat(client.repository(name, deployer, Access.PULL).tags())
                        .contains("a");
            }
        } finally {
            registry.stop(0);
            inner.stop(0);
        }
    }

    @Test
    void theTargetOfARedirectCannotAskForTheLogin() throws Exception {
        List<String> paths = new CopyOnWriteArrayList<>();
        HttpServer storage = startServer(exchange -> {
            paths.add(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders()
                    .set(
                            "WWW-Authenticate",
                            "Bearer realm=\"http://127.0.0.1:%d/token\""
                                    .formatted(exchange.getLocalAddress().getPort()));
            exchange.sendResponseHeaders(401, -1);
        });
        HttpServer registry = startServer(exchange -> {
            exchange.getResponseHeaders()
                    .set(
                            "Location",
                            "http://127.0.0.1:%d/tags"
                                    .formatted(storage.getAddress().getPort()));
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().contains("/web/") ? 307 : 200, -1);
        });
        try (var client = new RegistryClient("panal-test")) {
            Reference name =
                    Reference.parse("127.0.0.1:" + registry.getAddress().getPort() + "/web");
            Repository repository = client.repository(name, new RegistryCredentials.Password("ann", "a"), Access.PULL);

            assertThatThrownBy(repository::tags).isInstanceOf(RegistryException.class);
            assertThat(paths).containsExactly("/tags");
        } finally {
            registry.stop(0);
            storage.stop(0);
        }
    }

    private interface Responder {
        void respond(HttpExchange exchange) throws IOException;
    }

    private static HttpServer startServer(Responder responder) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                responder.respond(exchange);
            }
        });
        server.start();
        return server;
    }
}
