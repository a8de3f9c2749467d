package io.panal.node.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.panal.api.model.Id;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RetryDelays;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import io.panal.images.transfer.Origin;
import io.panal.images.transfer.Puller;
import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests peer-to-peer image sharing between nodes that each run a real containerd.
@Timeout(120)
@RequiresRoot
class SharedImagesTest {
    /// An image name whose registry address is unreachable.
    private static final String UNREACHABLE_IMAGE = "127.0.0.1:1/app";

    @TempDir
    Path folder;

    private final SharingCluster cluster = new SharingCluster();

    @AfterEach
    void tearDown() throws IOException {
        cluster.close();
    }

    private static List<Future<String>> ensureImageConcurrently(List<SharingCluster.Member> members, String image) {
        List<Future<String>> fetched = new ArrayList<>();
        try (ExecutorService scope = Executors.newVirtualThreadPerTaskExecutor()) {
            members.forEach(
                    member -> fetched.add(scope.submit(() -> member.images.ensure(new TaskImage(image, "", "")))));
        }
        return fetched;
    }

    private static void assertImageComplete(SharingCluster.Member member, StoredImage image, String name)
            throws IOException {
        StoredImage there = member.store.describe(image.digest());
        assertThat(there.names()).containsExactly(name);
        assertThat(there.layers()).zipSatisfy(image.layers(), (copy, original) -> {
            assertThat(copy.chain()).isEqualTo(original.chain());
            // containerd counts blocks, and ext4 needs one more for a file that lies in more than four pieces.
            assertThat(copy.sizeBytes()).isCloseTo(original.sizeBytes(), within(4096L));
        });
        for (ImageLayer layer : member.store.layers(there)) {
            assertThat(member.store.size(layer.digest())).contains(layer.sizeBytes());
        }
    }

    @Test
    void anImageThatWasBuiltOnOneNodeRunsOnTheOthers() throws Exception {
        SharingCluster.Member builder = cluster.join("builder");
        List<SharingCluster.Member> others = List.of(cluster.join("one"), cluster.join("two"));
        StoredImage image = builder.build(UNREACHABLE_IMAGE);
        String pinned = UNREACHABLE_IMAGE + ":latest@" + image.digest();
        cluster.assignImage(pinned);

        for (Future<String> one : ensureImageConcurrently(others, pinned)) {
            assertThat(one.get()).isEqualTo(UNREACHABLE_IMAGE + "@" + image.digest());
        }
        for (SharingCluster.Member member : others) {
            assertImageComplete(member, image, UNREACHABLE_IMAGE + "@" + image.digest());
        }
        assertThat(builder.images.ensure(new TaskImage(pinned, "", "")))
                .isEqualTo(UNREACHABLE_IMAGE + "@" + image.digest());
    }

    @Test
    void aTaskFindsAnImageOfItsNodeByItsId() throws Exception {
        SharingCluster.Member builder = cluster.join("builder");
        StoredImage image = builder.build(UNREACHABLE_IMAGE);

        assertThat(builder.images.ensure(new TaskImage(image.configuration().id(), "", "")))
                .isIn(image.names());
    }

    @Test
    void aBareTagResolvesToTheManagersImageUnlessAnotherCameFromARegistry() throws Exception {
        SharingCluster.Member manager = cluster.join("manager");
        SharingCluster.Member worker = cluster.join("worker");
        String name;
        try (RegistryServer registry = startRegistry()) {
            name = "127.0.0.1:" + registry.address().getPort() + "/app";
            buildAndPush(worker, name);
        }
        var pulled = new TaskImage(name, "", manager.build(name, 5, 1).digest());
        cluster.assignImage(pulled);
        assertThat(worker.images.ensure(pulled)).isEqualTo(name + ":latest");

        for (int build = 6; build <= 7; build++) {
            StoredImage image = manager.build(UNREACHABLE_IMAGE, build, 1);
            var desired = new TaskImage(UNREACHABLE_IMAGE, "", image.digest());
            cluster.assignImage(desired);

            assertImageComplete(worker, image, worker.images.ensure(desired));
            assertThat(manager.images.ensure(desired)).isEqualTo(UNREACHABLE_IMAGE + ":latest");
            // For the next build, the worker already has a different image under the same tag.
            worker.build(UNREACHABLE_IMAGE, 8, 1);
        }
    }

    @Test
    void aNodeWithoutAPermitCannotDownloadPieces() throws Exception {
        SharingCluster.Member builder = cluster.join("builder");
        StoredImage image = builder.build(UNREACHABLE_IMAGE);
        var lender = new LeaderImageMessage.Lender(new Id<>("builder"), "127.0.0.1", builder.port);

        assertThatThrownBy(() -> PieceDownload.open(
                        cluster.identity("curious"), lender, new SharingProtocol.Request(image.digest(), 0)))
                .hasMessageContaining("the leader has not allowed node curious");
        SharingCluster.Member curious = cluster.join("curious");
        assertThatThrownBy(() -> curious.images.ensure(new TaskImage(UNREACHABLE_IMAGE + "@" + image.digest(), "", "")))
                .hasMessageContaining("No such image");
    }

    /// Verifies that a node can fetch an image despite many idle connections from the node's own address.
    /// Connections from a container have the node's source address.
    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void idleConnectionsFromItsOwnAddressDoNotCutANodeOff(int count) throws Exception {
        SharingCluster.Member builder = cluster.join("builder");
        SharingCluster.Member wanting = cluster.join("wanting");
        StoredImage image = builder.build(UNREACHABLE_IMAGE);
        String pinned = UNREACHABLE_IMAGE + "@" + image.digest();
        cluster.assignImage(pinned);
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), builder.port));
            }

            assertThat(wanting.images.ensure(new TaskImage(pinned, "", ""))).isEqualTo(pinned);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private RegistryServer startRegistry() throws IOException {
        return RegistryServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), folder.resolve("registry"));
    }

    /// Builds an image on a node, and pushes the image to the registry in `name`.
    ///
    /// @return the image, which is now on the node and in the registry
    private StoredImage buildAndPush(SharingCluster.Member builder, String name) throws Exception {
        StoredImage image = builder.build(name);
        Descriptor pushed =
                builder.local.push(Reference.parse(name + ":latest"), image, RegistryCredentials.anonymous(), _ -> {});
        return builder.store.describe(pushed.digest().toString());
    }

    @Test
    void lowerLayersAreUnpackedDuringThePullButACorruptLayerIsNot() throws Exception {
        try (RegistryServer registry = startRegistry()) {
            String name = "127.0.0.1:%d/app".formatted(registry.address().getPort());
            SharingCluster.Member builder = cluster.join("builder");
            List<ImageLayer> layers = builder.store.layers(buildAndPush(builder, name));
            SharingCluster.Member wanting = cluster.join("wanting");
            var order = new Puller.Order(Reference.parse(name), RegistryCredentials.anonymous());
            var origin = new DelayedLayerOrigin(wanting.local.registry(order), layers.getLast(), bytes -> {
                while (wanting.countUnpackedFiles() < layers.size() - 1) {
                    RetryDelays.sleep(Duration.ofMillis(50));
                }
                // The time in the gzip header.
                bytes[4] ^= 1;
            });

            assertThatThrownBy(() -> wanting.local.pull(order, origin, _ -> {}))
                    .hasMessageContaining("verification failed");

            assertThat(wanting.countUnpackedFiles()).isLessThan(layers.size());
            assertThat(wanting.store.list()).isEmpty();
            assertThat(wanting.images.ensure(new TaskImage(name, "", ""))).isEqualTo(name + ":latest");
        }
    }

    @Test
    void aPullKeepsTheLayersThatItSharesWithAnImageThatIsRemovedMeanwhile() throws Exception {
        try (RegistryServer registry = startRegistry()) {
            String name = "127.0.0.1:%d/app".formatted(registry.address().getPort());
            SharingCluster.Member builder = cluster.join("builder");
            List<ImageLayer> layers = builder.store.layers(buildAndPush(builder, name));
            Reference base = Reference.parse(name + ":base");
            StoredImage lower = builder.build("base", 0, layers.size() - 1);
            var _ = builder.local.push(base, lower, RegistryCredentials.anonymous(), _ -> {});
            SharingCluster.Member wanting = cluster.join("wanting");
            var _ = wanting.images.ensure(new TaskImage(base.storeName(), "", ""));
            var order = new Puller.Order(Reference.parse(name), RegistryCredentials.anonymous());
            var found = new CountDownLatch(layers.size() - 1);
            var origin = new DelayedLayerOrigin(wanting.local.registry(order), layers.getLast(), _ -> {
                assertThat(found.await(1, TimeUnit.MINUTES)).isTrue();
                wanting.removeAllImages();
            });

            var _ = wanting.local.pull(order, origin, line -> {
                if (line.status().equals("Already exists")) {
                    found.countDown();
                }
            });

            for (ImageLayer layer : layers) {
                assertThat(wanting.store.size(layer.digest())).isPresent();
            }
            assertThat(wanting.countUnpackedFiles()).isEqualTo(layers.size());
            wanting.removeAllImages();
            assertThat(wanting.countUnpackedFiles()).isZero();
        }
    }

    /// An image origin that delays the layer `late` until the callback `meanwhile` returns. The callback may
    /// corrupt the layer's bytes.
    private record DelayedLayerOrigin(Origin real, ImageLayer late, ThrowingConsumer<byte[]> meanwhile)
            implements Origin {
        @Override
        public InputStream blob(Descriptor blob, long offset) throws IOException {
            try (InputStream in = real.blob(blob, offset)) {
                byte[] bytes = in.readAllBytes();
                if (blob.digest().toString().equals(late.digest())) {
                    meanwhile.accept(bytes);
                }
                return new ByteArrayInputStream(bytes);
            }
        }

        @Override
        public Optional<Descriptor> resolve(String selector) throws IOException {
            return real.resolve(selector);
        }

        @Override
        public Manifest manifest(String selector) throws IOException {
            return real.manifest(selector);
        }

        @Override
        public void onStored(Descriptor part) {}

        @Override
        public Optional<Duration> retryDelay(Descriptor blob, int failures, IOException reason) {
            return Optional.empty();
        }
    }

    /// Verifies that a node falls back to the registry for layers that a peer cannot supply. The peer's first
    /// layer is corrupt, the second is truncated, and the third is missing.
    @Test
    void missingPiecesAreFetchedFromTheRegistry() throws Exception {
        try (RegistryServer registry = startRegistry()) {
            String name = "127.0.0.1:%d/app".formatted(registry.address().getPort());
            SharingCluster.Member bad = cluster.join("bad");
            SharingCluster.Member wanting = cluster.join("wanting");
            StoredImage image = buildAndPush(bad, name);
            List<ImageLayer> layers = bad.store.layers(image);
            try (FileChannel file = FileChannel.open(bad.blobFile(layers.get(0).digest()), StandardOpenOption.WRITE)) {
                int _ = file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), SharingCluster.LAYER_BYTES / 2);
            }
            try (FileChannel file = FileChannel.open(bad.blobFile(layers.get(1).digest()), StandardOpenOption.WRITE)) {
                FileChannel _ = file.truncate(SharingCluster.LAYER_BYTES / 2);
            }
            Files.delete(bad.blobFile(layers.get(2).digest()));
            String pinned = name + "@" + image.digest();
            cluster.assignImage(pinned);

            assertThat(wanting.images.ensure(new TaskImage(pinned, "", ""))).isEqualTo(pinned);

            assertImageComplete(wanting, image, pinned);
            assertThat(layers).allMatch(layer -> cluster.registryFetchCount(layer.digest()) == 1);
        }
    }

    @Test
    void aPullFromTheRegistryIsSharedToo() throws Exception {
        try (RegistryServer registry = startRegistry()) {
            String name = "127.0.0.1:%d/app".formatted(registry.address().getPort());
            List<SharingCluster.Member> members =
                    List.of(cluster.join("one"), cluster.join("two"), cluster.join("three"));
            SharingCluster.Member builder = cluster.join("builder");
            StoredImage image = buildAndPush(builder, name);
            List<ImageLayer> layers = builder.store.layers(image);
            builder.removeAllImages();
            String pinned = name + "@" + image.digest();
            cluster.assignImage(pinned);

            for (Future<String> one : ensureImageConcurrently(members, pinned)) {
                assertThat(one.get()).isEqualTo(pinned);
            }

            for (ImageLayer layer : layers) {
                assertThat(cluster.registryFetchCount(layer.digest())).isBetween(1L, 2L);
            }
        }
    }
}
