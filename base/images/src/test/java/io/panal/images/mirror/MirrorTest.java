package io.panal.images.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.images.MemoryContent;
import io.panal.images.SampleImage;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import io.panal.images.registry.Upstream;
import io.panal.images.transfer.Puller;
import io.panal.images.transfer.Pusher;
import io.panal.images.transfer.Substitutes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies pulls through a pull-through registry mirror, and pulls that fall back to a locally built substitute
/// image.
class MirrorTest {
    private static final InetSocketAddress ANY_LOOPBACK_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /// The settings for outbound connections without a proxy. Created before this class's plain HTTP client, which
    /// would freeze the JDK's settings for all later tests.
    private static final OutboundSettings DIRECT = OutboundSettings.direct();

    @TempDir
    Path directory;

    private static RegistryClient clientOf(RegistryServer mirror) {
        return new RegistryClient(
                "panal-test",
                List.of(),
                List.of("http://127.0.0.1:" + mirror.address().getPort()),
                DIRECT);
    }

    @Test
    void aMirrorFetchesAnImageOnceForManyPullsOfThePublicName() throws Exception {
        MemoryContent there = new MemoryContent();
        Manifest.Image image = SampleImage.create(there, 1, MediaType.OCI_LAYER_GZIP, 100_000, 10);
        AtomicInteger pushes = new AtomicInteger();
        try (RegistryClient plain = new RegistryClient("panal-test");
                RegistryServer mirror =
                        RegistryServer.start(ANY_LOOPBACK_PORT, directory, (registry, path, tag, isHere) -> {
                            if (!isHere && path.equals("library/thing")) {
                                pushes.incrementAndGet();
                                Reference name = parseReference(registry + "/" + path + ":" + tag);
                                new Pusher(plain, there)
                                        .push(
                                                new Pusher.Order(
                                                        name, image.descriptor(), RegistryCredentials.anonymous()),
                                                _ -> {});
                            }
                        });
                RegistryClient client = clientOf(mirror)) {
            Reference name = parseReference("thing");
            for (int node = 0; node < 3; node++) {
                MemoryContent here = new MemoryContent();
                new Puller(client, here).pull(new Puller.Order(name, RegistryCredentials.anonymous()), _ -> {});
                assertThat(here.blobs.keySet()).isEqualTo(there.blobs.keySet());
                assertThat(here.names).containsKey(name.withDefaultTag());
            }
        }
        assertThat(pushes).hasValue(1);
    }

    @Test
    void aPullReportsThatItWaitsForTheMirror() throws Exception {
        MemoryContent upstream = new MemoryContent();
        Manifest.Image image = SampleImage.create(upstream, 1, MediaType.OCI_LAYER_GZIP, 1_000, 10);
        Semaphore progressReported = new Semaphore(0);
        try (RegistryClient plain = new RegistryClient("panal-test");
                RegistryServer mirror =
                        RegistryServer.start(ANY_LOOPBACK_PORT, directory, (registry, path, tag, isHere) -> {
                            if (!isHere) {
                                progressReported.acquireUninterruptibly();
                                Reference name = parseReference(registry + "/" + path + ":" + tag);
                                var order = new Pusher.Order(name, image.descriptor(), RegistryCredentials.anonymous());
                                new Pusher(plain, upstream).push(order, _ -> {});
                            }
                        });
                RegistryClient client = clientOf(mirror)) {
            List<String> lines = new ArrayList<>();
            new Puller(client, new MemoryContent())
                    .pull(new Puller.Order(parseReference("slow"), RegistryCredentials.anonymous()), line -> {
                        lines.add(line.status());
                        progressReported.release();
                    });
            assertThat(lines.getFirst()).startsWith("Waiting for the mirror");
            assertThat(lines.getLast()).startsWith("Status: Downloaded newer image");
        }
    }

    @Test
    void theProgressLineOfALongBuildStepIsRepeated() {
        Semaphore progressReported = new Semaphore(0);
        List<String> lines = new CopyOnWriteArrayList<>();
        Substitutes slow = (_, progress) -> {
            progress.accept("packing");
            progressReported.acquireUninterruptibly(2);
            throw new IOException("disk full");
        };
        try (RegistryClient client = new RegistryClient("panal-test")) {
            var order = new Puller.Order(parseReference("127.0.0.1:1/slow"), RegistryCredentials.anonymous());
            assertThatThrownBy(() -> new Puller(client, new MemoryContent(), slow).pull(order, line -> {
                        lines.add(line.json());
                        progressReported.release();
                    }))
                    .hasMessage("disk full");
        }
        assertThat(lines).hasSizeGreaterThan(1).allMatch(line -> line.matches(".*packing .*progressDetail.*"));
    }

    @Test
    void aSubstituteImageNeverReplacesTheUsersImage() throws IOException {
        var made = new MemoryContent();
        var standIn = SampleImage.create(made, 1, MediaType.OCI_LAYER_GZIP, 10).descriptor();
        var store = new MemoryContent();
        var loaded = SampleImage.create(store, 2, MediaType.OCI_LAYER_GZIP, 10)
                .descriptor()
                .digest();
        var order = new Puller.Order(parseReference("127.0.0.1:1/postgres"), RegistryCredentials.anonymous());
        try (RegistryClient client = new RegistryClient("panal-test")) {
            var puller =
                    new Puller(client, store, (_, _) -> Optional.of(new Substitutes.Substitute(made, standIn, "made")));
            assertThat(puller.pull(order, _ -> {})).isEqualTo(puller.pull(order, _ -> {}));
            store.names.put(order.name(), loaded);

            assertThatThrownBy(() -> puller.pull(order, _ -> {})).hasMessageContaining("connection refused");
        }
        assertThat(store.names).containsEntry(order.name(), loaded);
    }

    /// Verifies that the mirror retries a failed upstream download, and that the client gets a response in the
    /// meantime.
    @Test
    void aMirrorRetriesAFailedUpstreamOnTheNextRequest() throws Exception {
        AtomicInteger upstreamCalls = new AtomicInteger();
        try (RegistryServer mirror = RegistryServer.start(ANY_LOOPBACK_PORT, directory, (_, _, _, _) -> {
                    upstreamCalls.incrementAndGet();
                    throw new IllegalStateException("broken");
                });
                HttpClient client = HttpClient.newHttpClient()) {
            URI tag = URI.create("http://127.0.0.1:%d/v2/library/thing/manifests/1"
                    .formatted(mirror.address().getPort()));
            HttpRequest request =
                    HttpRequest.newBuilder(tag).timeout(Duration.ofSeconds(10)).build();
            for (int i = 1; i <= 2; i++) {
                assertThat(client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode())
                        .isEqualTo(404);
                assertThat(upstreamCalls).hasValue(i);
            }
        }
    }

    /// Verifies that a pull falls back to the registry, so that the client gets the registry's error and not the
    /// mirror's error.
    @Test
    void anImageMissingFromTheMirrorIsRequestedFromTheRegistry() throws Exception {
        try (RegistryServer mirror = RegistryServer.start(ANY_LOOPBACK_PORT, directory, Upstream.NONE);
                RegistryClient client = clientOf(mirror)) {
            Puller.Order order =
                    new Puller.Order(parseReference("panal/there-is-no-such-image"), RegistryCredentials.anonymous());
            assertThatThrownBy(() -> new Puller(client, new MemoryContent()).resolve(order))
                    .isInstanceOf(RegistryException.class)
                    .hasMessageNotContaining("127.0.0.1:" + mirror.address().getPort());
        }
    }

    private static Reference parseReference(String text) {
        try {
            return Reference.parse(text);
        } catch (InvalidReferenceException invalid) {
            throw new IllegalArgumentException(invalid);
        }
    }
}
