package io.panal.node.engine.build;

import io.panal.api.host.BuildParameters;
import io.panal.api.request.Parameters;
import io.panal.api.request.Query;
import io.panal.builder.buildkit.Builds;
import io.panal.builder.buildkit.StepCache;
import io.panal.builder.dockerfile.Build;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.http.ApiVersion;
import io.panal.images.reference.Reference;
import io.panal.network.local.LocalNetwork;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.engine.images.CommitCalls;
import io.panal.node.host.BuildCommandRunner;
import io.panal.node.host.BuildOptions;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Gives BuildKit builds access to the engine's containers, images and temporary directories.
public final class BuildkitBuilds implements Builds {
    /// This host's container subsystems, which run the build commands.
    private final ContainerServices host;
    private final ImageStore store;
    /// Resolves image names and IDs in the local store.
    private final ImageNames names;
    /// Receives the image and prune events for `docker events`.
    private final EventFeed events;
    /// Provides temporary directories for builds.
    private final UploadedArchives uploads;

    /// Creates the adapter on top of this host's containers, image store and upload directory.
    public BuildkitBuilds(ContainerServices host, LocalImages images, UploadedArchives uploads) {
        this.host = host;
        this.store = images.store();
        this.names = new ImageNames(store);
        this.events = host.events();
        this.uploads = uploads;
    }

    @Override
    public TemporaryDirectory temporaryDirectory() throws IOException {
        return uploads.createEmpty();
    }

    @Override
    public Build.CommandRunner commandRunner(String network, boolean hasHost, Map<String, String> options)
            throws IOException {
        Map<String, List<String>> parameters = new TreeMap<>();
        options.forEach((name, value) -> parameters.put(name, List.of(value)));
        return new BuildCommandRunner(
                host,
                network,
                hasHost,
                BuildOptions.of(Parameters.read(
                        new Query(parameters), BuildParameters.Commands.class, ApiVersion.NEWEST.minor())));
    }

    @Override
    public Optional<StoredImage> find(String name) throws IOException {
        return names.find(name);
    }

    @Override
    public void tag(StoredImage image, List<Reference> tags) throws IOException {
        String known = image.stableName();
        if (tags.isEmpty() && image.names().stream().allMatch(name -> name.startsWith(ImageStore.BUILD_STEP))) {
            store.tag(known, CommitCalls.newInternalName());
        }
        String id = image.configuration().id();
        events.publishLocal("image", "create", id, Map.of("name", id), Instant.now());
        for (Reference tag : tags) {
            store.tag(known, tag.storeName());
            events.publishLocal(
                    "image", "tag", image.configuration().id(), Map.of("name", tag.familiar()), Instant.now());
        }
    }

    @Override
    public Optional<String> gateway() {
        return host.networks().local().find(LocalNetwork.DEFAULT).stream()
                .flatMap(network -> network.subnets().stream())
                .map(subnet -> subnet.gateway().replaceFirst("/.*", ""))
                .findFirst();
    }

    @Override
    public List<StepCache.CacheRecord> cacheMounts() throws IOException {
        return host.caches().list().stream()
                .map(cache -> new StepCache.CacheRecord(
                        cache.name(), "a cache mount", cache.usedAt(), cache.sizeBytes(), false))
                .toList();
    }

    @Override
    public boolean removeCacheMount(String id) throws IOException {
        return host.caches().remove(id);
    }

    @Override
    public void onCachePruned(long bytes) {
        events.publishPruned("builder", bytes);
    }
}
