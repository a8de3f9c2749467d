package io.panal.images.outside;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.images.MemoryContent;
import io.panal.images.SampleImage;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.images.transfer.Pusher;
import io.panal.kernel.testing.RequiresPrograms;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.kernel.time.Deadline;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reaches servers whose first address does not work, from a network namespace that has only its own hosts file.
@RequiresRoot
@RequiresPrograms({"docker-registry", "openssl", "ip"})
class SeveralAddressesTest {
    private static final String NAMES = "registry-1.docker.io auth.docker.io production.cloudflare.docker.com";
    /// 192.0.2.0/24 has no route, and nobody responds in 198.51.100.0/24.
    private static final String SCRIPT = """
            ip link set lo up
            ip address add 2001:db8::1/128 dev lo
            ip address add 203.0.113.1/32 dev lo
            ip link add silent up type veth peer name other
            ip link set other up
            ip address add 198.51.100.2/24 dev silent
            ip neighbour add 198.51.100.1 lladdr 02:00:00:00:00:01 dev silent
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hub -keyout key.pem -out cert.pem \
                -addext subjectAltName=DNS:registry-1.docker.io,DNS:auth.docker.io,DNS:production.cloudflare.docker.com 2>/dev/null
            coproc "$1" hub store --address "$2" --port 443 --certificate cert.pem --key key.pem 2>requests.log
            read -r _ <&"${COPROC[0]}"
            SSL_CERT_FILE=cert.pem "$3" -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=hosts -cp "$4" "$5" "$2"
            # Otherwise bash replaces itself by java, which ends the registry's input.
            exit
            """;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a host with only IPv6, 192.0.2.1, 2001:db8::1",
        "a first address that refuses, 203.0.113.1, 2001:db8::1",
        "a first address that is silent, 198.51.100.1, 203.0.113.1"
    })
    void anyAddressThatWorksIsUsed(String situation, String first, String working, @TempDir Path directory)
            throws Exception {
        Files.writeString(directory.resolve("hosts"), "%s %s%n%s %2$s%n".formatted(first, NAMES, working));
        var builder = new ProcessBuilder("unshare", "--net", "bash", "-ec", SCRIPT, "-");
        builder.command()
                .addAll(List.of(
                        Path.of("../../setup/strict-registry").toAbsolutePath().toString(),
                        working,
                        System.getProperty("java.home") + "/bin/java",
                        System.getProperty("java.class.path"),
                        Client.class.getName()));
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("pulled 3 blobs", "plain 204", "library 401");
    }

    /// Pushes and pulls an image, and sends requests as alerts and the ACME library do.
    static final class Client {
        private Client() {}

        public static void main(String[] words) throws Exception {
            var source = new MemoryContent();
            var image = SampleImage.create(source, 1, MediaType.OCI_LAYER_GZIP, 5 << 20);
            var target = new MemoryContent();
            try (var client = new RegistryClient("panal-test")) {
                var login = new RegistryCredentials.Password("ana", "secret");
                new Pusher(client, source)
                        .push(new Pusher.Order(Reference.parse("ana/app"), image.descriptor(), login), _ -> {});
                new Puller(client, target).pull(new Puller.Order(Reference.parse("ana/app"), login), _ -> {});
            }
            System.out.printf("pulled %d blobs%n", target.blobs.size());

            HttpServer chat = HttpServer.create(new InetSocketAddress(words[0], 80), 0);
            chat.createContext("/hook", exchange -> exchange.sendResponseHeaders(204, -1));
            chat.start();
            Duration timeout = Duration.ofSeconds(30);
            URI hub = URI.create("https://registry-1.docker.io/v2/");
            try (var web = new WebClient(OutboundSettings.ofProcess(), timeout);
                    var library = web.clientFor(hub, List.of())) {
                var alert = HttpRequest.newBuilder(URI.create("http://auth.docker.io/hook"))
                        .POST(HttpRequest.BodyPublishers.noBody());
                System.out.println("plain "
                        + web.sendBuffered(alert.build(), 100, Deadline.after(timeout))
                                .statusCode());
                System.out.println("library "
                        + library.send(HttpRequest.newBuilder(hub).build(), HttpResponse.BodyHandlers.discarding())
                                .statusCode());
            } finally {
                chat.stop(0);
            }
        }
    }
}
