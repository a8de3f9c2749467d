package io.panal.images.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.panal.images.MemoryContent;
import io.panal.images.SampleImage;
import io.panal.images.StrictRegistry;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.MediaType;
import io.panal.images.manifest.Platform;
import io.panal.images.mirror.MirrorDiskLimits;
import io.panal.images.mirror.PublicImages;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import io.panal.kernel.testing.RequiresPrograms;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Pulls and pushes against the rules of Docker Hub, GHCR and ECR.
@RequiresPrograms({"docker-registry", "openssl", "curl"})
class PublicRegistriesTest {
    private static final RegistryCredentials ANONYMOUS = RegistryCredentials.anonymous();

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final MemoryContent published = new MemoryContent();
    private final MemoryContent node = new MemoryContent();
    private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened.reversed()) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }

    private StrictRegistry start(String profile) throws Exception {
        return open(new StrictRegistry(profile, directory.resolve(profile)));
    }

    /// Publishes an index with one image, as official images have, and returns the index's digest.
    private Digest publish(StrictRegistry registry, String name, long seed) throws Exception {
        Map<String, Object> image =
                new HashMap<>(SampleImage.json(SampleImage.create(published, seed, MediaType.OCI_LAYER_GZIP, 1000)
                        .descriptor()));
        image.put(
                "platform",
                Map.of("os", "linux", "architecture", Platform.ofHost().architecture()));
        Descriptor index = SampleImage.putManifest(
                        published,
                        Map.of("schemaVersion", 2, "mediaType", MediaType.OCI_INDEX, "manifests", List.of(image)))
                .descriptor();
        registry.publish(name, published, index);
        return index.digest();
    }

    private Digest pull(RegistryClient client, String name, RegistryCredentials login) throws Exception {
        var made = new MemoryContent();
        Descriptor standIn =
                SampleImage.create(made, -1, MediaType.OCI_LAYER_GZIP, 10).descriptor();
        Substitutes substitutes = (_, _) -> Optional.of(new Substitutes.Substitute(made, standIn, "made"));
        return new Puller(client, node, substitutes)
                .pull(new Puller.Order(Reference.parse(name), login), _ -> {})
                .target()
                .digest();
    }

    private String startMirror(StrictRegistry hub) throws Exception {
        Path storage = directory.resolve("mirror");
        var upstream = new PublicImages(
                open(hub.newClient()), directory.resolve("made"), MirrorDiskLimits.defaultsFor(directory), () -> now);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return "127.0.0.1:"
                + open(RegistryServer.start(address, storage, upstream))
                        .address()
                        .getPort();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limit?pulls=0     |                                  | toomanyrequests: You have reached your pull rate limit
            limit?pulls=1     |                                  | toomanyrequests: You have reached your pull rate limit
            outage?status=503 |                                  | received unexpected HTTP status: 503
            outage?status=429 |                                  | toomanyrequests
            pulls             | auth.docker.io                   | auth.docker.io
            pulls             | production.cloudflare.docker.com | production.cloudflare.docker.com
            """)
    void noImageIsSubstitutedOnceHubHasResponded(String fault, String silentHost, String message) throws Exception {
        StrictRegistry hub = start("hub");
        publish(hub, "library/postgres:latest", 1);
        hub.control(fault);
        Optional.ofNullable(silentHost).ifPresent(hub.silentHosts::add);

        assertThatIOException()
                .isThrownBy(() -> pull(open(hub.newClient()), "postgres", ANONYMOUS))
                .withMessageContaining(message);
        assertThat(node.names).isEmpty();
    }

    @Test
    void anImageIsSubstitutedIfNoRegistryResponds() throws Exception {
        StrictRegistry hub = start("hub");
        Digest official = publish(hub, "library/postgres:latest", 1);
        hub.silentHosts.add(Reference.DEFAULT_HOST);

        assertThat(pull(open(hub.newClient("http://127.0.0.1:1")), "postgres", ANONYMOUS))
                .isNotEqualTo(official);
    }

    @Test
    void aMirrorThatIsDownLeadsToHub() throws Exception {
        StrictRegistry hub = start("hub");
        Digest official = publish(hub, "library/postgres:latest", 1);

        assertThat(pull(open(hub.newClient("http://127.0.0.1:1")), "postgres", ANONYMOUS))
                .isEqualTo(official);
    }

    @Test
    void aMachineWithoutInternetGetsHubsLimitFromItsMirror() throws Exception {
        StrictRegistry hub = start("hub");
        publish(hub, "library/busybox:latest", 1);
        hub.control("limit?pulls=0");
        StrictRegistry unreachable = start("ghcr");
        unreachable.silentHosts.add(Reference.DEFAULT_HOST);
        RegistryClient machine = open(unreachable.newClient("http://" + startMirror(hub)));

        assertThatIOException()
                .isThrownBy(() -> pull(machine, "busybox", ANONYMOUS))
                .withMessageContaining("You have reached your pull rate limit");
        assertThat(node.names).isEmpty();
        assertThat(directory.resolve("made")).doesNotExist();
    }

    @Test
    void aMirrorFollowsAMovedTagButKeepsWhatAUserHasPushed() throws Exception {
        StrictRegistry hub = start("hub");
        String mirror = startMirror(hub);
        RegistryClient machine = open(hub.newClient("http://" + mirror));
        publish(hub, "grafana/grafana:latest", 1);
        pull(machine, "grafana/grafana", ANONYMOUS);

        Digest moved = publish(hub, "grafana/grafana:latest", 2);
        now = now.plus(Duration.ofMinutes(2));
        assertThat(pull(machine, "grafana/grafana", ANONYMOUS)).isEqualTo(moved);

        Descriptor pushed =
                SampleImage.create(published, 3, MediaType.OCI_LAYER_GZIP, 10).descriptor();
        new Pusher(machine, published)
                .push(new Pusher.Order(Reference.parse(mirror + "/grafana/grafana"), pushed, ANONYMOUS), _ -> {});
        publish(hub, "grafana/grafana:latest", 4);
        now = now.plus(Duration.ofMinutes(2));
        assertThat(pull(machine, "grafana/grafana", ANONYMOUS)).isEqualTo(pushed.digest());
    }

    @Test
    void anUnchangedTagCostsNoPull() throws Exception {
        StrictRegistry hub = start("hub");
        publish(hub, "library/nginx:latest", 1);
        var order = new Puller.Order(Reference.parse("nginx"), ANONYMOUS);
        RegistryClient client = open(hub.newClient());
        for (int start = 0; start < 50; start++) {
            new Puller(client, node).resolve(order);
            pull(client, "nginx", ANONYMOUS);
        }
        RegistryClient restarted = open(hub.newClient());
        pull(restarted, "nginx", ANONYMOUS);
        assertThat(hub.countPulls()).isEqualTo(2);

        Digest moved = publish(hub, "library/nginx:latest", 2);
        assertThat(new Puller(client, node).resolve(order).target().digest()).isEqualTo(moved);
        assertThat(pull(client, "nginx", ANONYMOUS)).isEqualTo(moved);
    }

    @Test
    void aKnownManifestStillNeedsTheLogin() throws Exception {
        StrictRegistry hub = start("hub");
        Digest digest = publish(hub, "private/app:1", 1);
        RegistryClient client = open(hub.newClient());
        pull(client, "private/app:1", StrictRegistry.LOGIN);

        for (String name : List.of("private/app:1", "private/app@" + digest)) {
            assertThatIOException()
                    .isThrownBy(() -> pull(client, name, ANONYMOUS))
                    .withMessageStartingWith("pull access denied for private/app");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hub, docker.io, 0",
        "hub, docker.io, 1000000",
        "ghcr, ghcr.io, 0",
        "ghcr, ghcr.io, 1000000",
        "ecr, " + StrictRegistry.ECR + ", 0",
        "ecr, " + StrictRegistry.ECR + ", 1000000"
    })
    void aLargeLayerArrivesAlsoAfterABrokenConnection(String profile, String host, int cutAfterBytes) throws Exception {
        StrictRegistry registry = start(profile);
        registry.control("cut?bytes=" + cutAfterBytes);
        RegistryClient client = open(registry.newClient());
        Descriptor image = SampleImage.create(published, 1, MediaType.OCI_LAYER_GZIP, 6 << 20)
                .descriptor();
        String name = host + "/private/app:1";

        new Pusher(client, published)
                .push(new Pusher.Order(Reference.parse(name), image, StrictRegistry.LOGIN), _ -> {});

        assertThat(pull(client, name, StrictRegistry.LOGIN)).isEqualTo(image.digest());
        assertThat(node.blobs.keySet()).isEqualTo(published.blobs.keySet());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ghcr | ghcr.io/team/typo |       | pull access denied for ghcr.io/team/typo, .*: denied
            ghcr | ghcr.io/team/typo | wrong | pull access denied for ghcr.io/team/typo, .*: denied
            hub  | team/typo         |       | pull access denied for team/typo, .*
            hub  | team/typo         | wrong | .*: unauthorized: incorrect username or password
            """)
    void aRefusalHasTheRegistrysWords(String profile, String name, String password, String message) throws Exception {
        RegistryClient client = open(start(profile).newClient());
        RegistryCredentials login = password == null ? ANONYMOUS : new RegistryCredentials.Password("ana", password);

        assertThatIOException().isThrownBy(() -> pull(client, name, login)).withMessageMatching(message);
    }
}
