package io.panal.program.cluster;

import io.panal.images.client.RegistryClient;
import io.panal.images.debian.DebianImages;
import io.panal.images.layout.OciLayout;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// An image registry on the test host that serves the machines of a [MachineFixture], also as a registry mirror.
/// Like the lab's mirror without internet, it makes an official image from Debian's packages when asked for one.
///
/// The images are built once, in the cache that the lab and the playground also use.
record ImageRegistry(RegistryServer server, String host) implements AutoCloseable {
    static final Path CACHE = Path.of("/var/cache/panal/images");
    private static final int PORT = 5000;

    /// Starts a registry for the test's machines, and pushes the named images. At least one machine must exist,
    /// because only then does this host have an address in the machines' network.
    ///
    /// @param names the image names, such as `nginx`; machines pull `library/postgres:15` as `postgres:15`
    static ImageRegistry start(MachineFixture place, String... names) throws IOException {
        return start(place.host(), place.storage(), names);
    }

    /// Starts a registry on an address of this host, with its files below `storage`, and pushes the named images.
    static ImageRegistry start(String host, Path storage, String... names) throws IOException {
        var registry = new ImageRegistry(
                RegistryServer.start(
                        new InetSocketAddress(host, PORT),
                        storage.resolve("registry"),
                        ImageRegistry::makeOfficialImage),
                host);
        try (var client = newClient(host + ":" + PORT)) {
            for (String name : names) {
                Reference made = Reference.parse(name).withDefaultTag();
                DebianImages.push(
                        DebianImages.find(made.path(), made.tag().orElseThrow(), CACHE, _ -> {})
                                .orElseThrow(),
                        Reference.parse(registry.image(name)).withDefaultTag(),
                        client);
            }
        } catch (IOException | InvalidReferenceException failed) {
            registry.close();
            throw new IOException(failed.getMessage(), failed);
        }
        return registry;
    }

    private static RegistryClient newClient(String registry) {
        return new RegistryClient("panal-it", List.of(registry), List.of(), OutboundSettings.direct());
    }

    private static void makeOfficialImage(String registry, String path, String tag, boolean isHere) throws IOException {
        if (isHere || !path.startsWith("library/")) {
            return;
        }
        Optional<OciLayout> image = DebianImages.find(path, tag, CACHE, _ -> {});
        if (image.isPresent()) {
            try (var client = newClient(registry)) {
                DebianImages.push(
                        image.get(), new Reference(registry, path, Optional.of(tag), Optional.empty()), client);
            }
        }
    }

    /// Returns the name of PostgreSQL's image with the version that this host's Debian has, such as `postgres:15`.
    /// Unlike `postgres:latest`, it keeps its data in `/var/lib/postgresql/data`.
    static String postgres() {
        try {
            var image = DebianImages.find("library/postgres", "latest", CACHE, _ -> {})
                    .orElseThrow()
                    .image();
            return "postgres:"
                    + image.descriptor()
                            .annotations()
                            .get("org.opencontainers.image.version")
                            .split("\\D")[0];
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String image(String name) {
        return "%s:%d/%s".formatted(host, PORT, name);
    }

    @Override
    public void close() {
        server.close();
    }
}
