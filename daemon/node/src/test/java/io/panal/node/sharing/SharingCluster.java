package io.panal.node.sharing;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Cluster.ClusterSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ContainerdProcess;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.core.sharing.ImageDistribution;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.core.sharing.SharingEffect;
import io.panal.core.sharing.SharingEvent;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import io.panal.images.client.RegistryClient;
import io.panal.images.transfer.Substitutes;
import io.panal.kernel.crypto.Pem;
import io.panal.node.images.TaskImages;
import io.panal.node.registry.SwarmRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Runs a test cluster for image sharing: several nodes with a containerd each, and the leader's sharing actor.
final class SharingCluster implements AutoCloseable {
    static final int LAYER_BYTES = 3 << 20;
    private static final int LAYERS = 3;
    private static final Id<Revision> REVISION = new Id<>("revision");

    final List<SharingEffect> deliveredEffects = new CopyOnWriteArrayList<>();
    private final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private volatile View view = View.EMPTY;
    private final ActorLoop<SharingEvent, SharingEffect> leader = new ActorLoop<SharingEvent, SharingEffect>(
                    "sharing", new ImageDistribution(), () -> new SharingEvent.Woken(view), this::deliver, reason -> {
                        throw new IllegalStateException(reason);
                    })
            .start();

    private void deliver(SharingEffect effect) {
        deliveredEffects.add(effect);
        members.get(effect.node().value()).sharing.onLeaderMessage(effect.message());
    }

    private void put(Change change) {
        view = view.after(new Batch(Instant.now(), List.of(change)));
    }

    Identity identity(String id) throws IOException {
        return identity(id, NodeRole.WORKER);
    }

    private Identity identity(String id, NodeRole role) throws IOException {
        KeyPair key = SigningRequest.newKey();
        var certificate = ca.issue(
                SigningRequest.parse(SigningRequest.createPem(key)).orElseThrow(),
                new NodeName(id, role, "town"),
                Instant.now(),
                CertificateAuthority.NODE_VALIDITY);
        return new Identity(Credentials.of(key.getPrivate(), Pem.text(List.of(certificate)), ca.certificateText()));
    }

    /// Assigns a task with the image to every node of the test cluster.
    void assignImage(String image) {
        assignImage(new TaskImage(image, "", ""));
    }

    void assignImage(TaskImage image) {
        TaskSpec spec = Codec.JSON.read(
                "{\"ContainerSpec\":{\"Image\":\"%s\"}}"
                        .formatted(image.reference())
                        .getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
        put(new Change.Put(new Revision(REVISION, Meta.UNSTAMPED, new Id<>("service"), spec, List.of(), "")
                .withManagerDigest(image.managerDigest())));
        for (String id : members.keySet()) {
            Task.Origin origin = new Task.Origin(new Id<Service>("service"), 1, REVISION, 0);
            put(new Change.Put(Task.create(new Id<>("task-" + id), origin, TaskState.RUNNING, Instant.now())
                    .assignedTo(new Id<>(id), Instant.now())));
        }
    }

    /// Adds a service without tasks that was updated from the image `previous` to `image`.
    void deploy(String previous, String image) {
        Function<String, ServiceSpec> spec = name -> Codec.JSON.read(
                "{\"Name\":\"app\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"%s\"}}}"
                        .formatted(name)
                        .getBytes(StandardCharsets.UTF_8),
                ServiceSpec.class);
        put(new Change.Put(Service.create(new Id<>("app"), spec.apply(previous), REVISION, Instant.now())
                .withUpdatedSpec(spec.apply(image), REVISION)));
    }

    /// Enables the swarm's built-in registry on a node.
    ///
    /// @param keeper the ID of the node that hosts the registry; empty to disable the registry
    void setRegistryNode(String keeper) {
        ObjectNode labelled = (ObjectNode) Codec.JSON.tree(ClusterSpec.DEFAULT);
        labelled.putObject("Labels").put(ClusterSpec.REGISTRY, keeper);
        ClusterSpec spec = Codec.JSON.bind(labelled, ClusterSpec.class);
        Cluster.RootCa nobody = new Cluster.RootCa(
                "", "", new Cluster.JoinTokens("", ""), new Node.TlsInfo("", "", ""), Optional.empty(), "");
        put(new Change.Put(new Cluster(
                new Id<>("town"),
                Meta.UNSTAMPED,
                spec,
                nobody,
                new Cluster.Addressing(List.of(), 24, 4789),
                Optional.empty())));
        leader.post(new SharingEvent.Woken(view));
    }

    Member join(String id) throws IOException {
        return join(id, NodeRole.WORKER);
    }

    /// Demotes a node to worker in the cluster state, and leaves the node's certificate unchanged.
    void demote(String id) {
        put(new Change.Put(view.nodes().require(new Id<>(id)).withRole(Node.Role.WORKER)));
    }

    Member join(String id, NodeRole role) throws IOException {
        Member member = new Member(id);
        members.put(id, member);
        put(new Change.Put(Node.create(new Id<>(id), Node.Role.valueOf(role.name()), "127.0.0.1")));
        member.sharing.onSwarmEntered(identity(id, role), word -> {
            if (word instanceof NodeImageMessage.Seeks seeks) {
                member.pieceRequests.add(seeks.piece() + " " + seeks.request());
            }
            if (word instanceof NodeImageMessage.Lends lends) {
                member.port = lends.port();
            }
            leader.post(new SharingEvent.MessageReceived(new Id<>(id), "session-" + id, word, view));
        });
        member.sharing.onSessionOpened();
        return member;
    }

    /// Returns how often the leader has permitted a node to fetch the piece from the registry instead of a peer.
    long registryFetchCount(String piece) {
        return deliveredEffects.stream()
                .filter(effect -> effect.message() instanceof LeaderImageMessage.Source source
                        && source.lender().isEmpty()
                        && members.get(effect.node().value()).pieceRequests.contains(piece + " " + source.request()))
                .count();
    }

    final class Member implements AutoCloseable {
        final Path directory = Files.createTempDirectory(Path.of("/tmp"), "panal-sharing-");
        final ImageStore store;
        final SharedImages sharing;
        final LocalImages local;
        final TaskImages images;
        final SwarmRegistry registry;
        final List<String> pieceRequests = new CopyOnWriteArrayList<>();
        /// The port on which this node serves images to other nodes.
        volatile int port;

        private final ContainerdProcess process;
        private final Containerd containerd;
        final Containers containers;
        private final RegistryClient registries = new RegistryClient("panal-test");

        private Member(String id) throws IOException {
            process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"));
            containerd = process.connect();
            containers = Containers.open(
                    containerd,
                    new ContainersSettings(
                            directory.resolve("data"), directory.resolve("run"), "/panal-test-sharing-" + id),
                    (_, _) -> {});
            store = containers.images();
            sharing = new SharedImages(store, 0);
            local = new LocalImages(store, registries, Substitutes.NONE);
            images = new TaskImages(local, sharing);
            registry = new SwarmRegistry(sharing, containers, directory.resolve("registry"), 0);
            registries.setOwnRegistry(registry);
        }

        /// Creates an image of three incompressible layers on this node.
        StoredImage build(String name) throws IOException {
            return build(name, 0, LAYERS);
        }

        /// Creates an image of `count` incompressible layers on this node.
        ///
        /// @param first the number of the lowest layer; a layer's number seeds the layer's content
        StoredImage build(String name, int first, int count) throws IOException {
            try (ImageImport making = store.beginImport()) {
                List<ImageLayer> layers = new ArrayList<>();
                for (int i = first; i < first + count; i++) {
                    Path archive = directory.resolve("layer-" + i);
                    byte[] content = new byte[LAYER_BYTES];
                    new SplittableRandom(i).nextBytes(content);
                    try (OutputStream out = Files.newOutputStream(archive)) {
                        TarWriter tar = new TarWriter(out);
                        tar.add(
                                TarEntry.file("file-" + i, 0644, TarEntry.Owner.ROOT, Instant.EPOCH, content.length),
                                new ByteArrayInputStream(content));
                        tar.finish();
                    }
                    layers.add(making.addLayer(archive));
                }
                return making.createImage(
                        layers,
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("architecture", "amd64")
                                .put("os", "linux"),
                        List.of(name + ":latest"));
            }
        }

        /// Counts the unpacked files of [#build]'s layers on this node's disk. Uses `find`, which tolerates
        /// files that vanish during the scan.
        int countUnpackedFiles() throws IOException {
            Process find = new ProcessBuilder("find", directory.toString(), "-path", "*/snapshots/*/file-*").start();
            return find.inputReader().readAllLines().size();
        }

        /// Removes the names of all images, and thereby the content that nothing else refers to.
        void removeAllImages() throws IOException {
            for (StoredImage image : store.list()) {
                for (String name : image.names()) {
                    store.remove(name);
                }
            }
        }

        /// Returns the file in which containerd stores the blob with the digest.
        Path blobFile(String digest) throws IOException {
            try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
                return files.filter(file -> file.endsWith(Path.of("sha256", digest.substring("sha256:".length()))))
                        .findFirst()
                        .orElseThrow();
            }
        }

        @Override
        public void close() throws IOException {
            registry.close();
            sharing.close();
            registries.close();
            containers.close();
            containerd.close();
            process.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        leader.close();
        for (Member member : members.values()) {
            member.close();
        }
    }
}
