package io.panal.program.cluster;

import io.panal.images.client.RegistryClient;
import io.panal.images.debian.DebianImages;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// A registry on this host for the machines of one place, which also use it as their mirror.
///
/// Its images are made once, in the cache that the lab and the playground use too.
record ImageRegistry(RegistryServer server, String host) implements AutoCloseable {
    static final Path CACHE = Path.of("/var/cache/panal/images");
    private static final int PORT = 5000;

    /// The place must have a machine, because only then this host has its address.
    ///
    /// @param names such as `nginx`; machines pull `library/postgres:15` as `postgres:15`
    static ImageRegistry start(MachineFixture place, String... names) throws IOException {
        var address = new InetSocketAddress(place.host(), PORT);
        var registry =
                new ImageRegistry(RegistryServer.start(address, place.storage().resolve("registry")), place.host());
        try (var client = new RegistryClient("panal-it", List.of(), List.of(), OutboundSettings.direct())) {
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

    String image(String name) {
        return "%s:%d/%s".formatted(host, PORT, name);
    }

    @Override
    public void close() {
        server.close();
    }
}
