package io.panal.images.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.images.FlakyTcpProxy;
import io.panal.images.MemoryContent;
import io.panal.images.SampleImage;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies image pulls and pushes under faults: cut connections, corrupt blobs, concurrent pulls and an
/// unresponsive registry.
class FaultTest {
    @TempDir
    Path directory;

    private final RegistryClient client = new RegistryClient("panal-test");
    private final MemoryContent sourceStore = new MemoryContent();
    private RegistryServer server;
    private Manifest.Image image;

    @BeforeEach
    void startServer() throws Exception {
        server = RegistryServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), directory);
        image = SampleImage.create(sourceStore, 21, MediaType.OCI_LAYER_GZIP, 3_000_000, 40_000);
    }

    @AfterEach
    void stopServer() {
        client.close();
        server.close();
    }

    private Reference reference(String host) throws Exception {
        return Reference.parse(host + "/web:1");
    }

    private Reference directReference() throws Exception {
        return reference("127.0.0.1:" + server.address().getPort());
    }

    private void push(Reference name) throws IOException {
        new Pusher(client, sourceStore)
                .push(new Pusher.Order(name, image.descriptor(), RegistryCredentials.anonymous()), _ -> {});
    }

    private void pull(Reference name, MemoryContent into) throws IOException {
        new Puller(client, into).pull(new Puller.Order(name, RegistryCredentials.anonymous()), _ -> {});
    }

    @Test
    void aPullResumesAfterAConnectionLoss() throws Exception {
        push(directReference());
        try (FlakyTcpProxy relay = new FlakyTcpProxy(server.address(), 3, 700_000)) {
            MemoryContent there = new MemoryContent();
            pull(reference(relay.host()), there);
            assertThat(relay.remainingCuts()).isZero();
            assertThat(there.blobs.keySet()).isEqualTo(sourceStore.blobs.keySet());
        }
    }

    @Test
    void aPushResumesAfterAConnectionLoss() throws Exception {
        try (FlakyTcpProxy relay = new FlakyTcpProxy(server.address(), 3, 700_000)) {
            push(reference(relay.host()));
            assertThat(relay.remainingCuts()).isZero();
        }
        MemoryContent there = new MemoryContent();
        pull(directReference(), there);
        assertThat(there.blobs.keySet()).isEqualTo(sourceStore.blobs.keySet());
    }

    @Test
    void aBlobWithAWrongDigestIsDiscarded() throws Exception {
        push(directReference());
        Descriptor layer = image.layers().getFirst();
        String hex = layer.digest().hex();
        Path file =
                directory.resolve("blobs/sha256").resolve(hex.substring(0, 2)).resolve(hex);
        byte[] bytes = Files.readAllBytes(file);
        bytes[2_000_000] ^= 1;
        Files.write(file, bytes);
        MemoryContent there = new MemoryContent();
        assertThatThrownBy(() -> pull(directReference(), there))
                .hasMessage("filesystem layer verification failed for digest " + layer.digest());
        assertThat(there.has(layer.digest())).isFalse();
        assertThat(there.open(layer).offset()).isZero();
        assertThat(there.names).isEmpty();
    }

    @RepeatedTest(10)
    void concurrentPullsFetchEachBlobOnce() throws Exception {
        push(directReference());
        MemoryContent there = new MemoryContent();
        Puller puller = new Puller(client, there);
        List<Future<PulledImage>> pulls = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int number = 0; number < 10; number++) {
                pulls.add(threads.submit(() ->
                        puller.pull(new Puller.Order(directReference(), RegistryCredentials.anonymous()), _ -> {})));
            }
        }
        for (Future<PulledImage> pull : pulls) {
            assertThat(pull.get().manifest().descriptor()).isEqualTo(image.descriptor());
        }
        assertThat(there.writerCounts.values()).allMatch(writers -> writers.get() == 1);
    }

    @Test
    void anInterruptedPullEndsSoonThoughTheRegistryIsSilent() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Reference name = reference("127.0.0.1:" + silent.getLocalPort());
            Future<?> pull = threads.submit(() -> {
                pull(name, new MemoryContent());
                return null;
            });
            silent.accept();
            Instant before = Instant.now();
            threads.shutdownNow();
            assertThatThrownBy(() -> pull.get(20, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(InterruptedIOException.class);
            assertThat(Duration.between(before, Instant.now())).isLessThan(Duration.ofSeconds(15));
        }
    }
}
