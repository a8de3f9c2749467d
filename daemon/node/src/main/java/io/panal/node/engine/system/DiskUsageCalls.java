package io.panal.node.engine.system;

import io.panal.api.codec.Codec;
import io.panal.api.host.SystemParameters;
import io.panal.api.request.Parameters;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.specification.Volumes;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.FileTrees;
import io.panal.node.engine.containers.ContainerJson;
import io.panal.node.engine.containers.LegacyContainerJson;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.images.ImageJson;
import io.panal.node.engine.images.LegacyImageJson;
import io.panal.node.host.ContainerServices;
import io.panal.node.images.ImageUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `GET /system/df`, which reports the disk usage of images, containers, volumes and build caches.
public final class DiskUsageCalls {
    /// The first minor API version that reports totals, such as `ImageUsage`.
    private static final int WITH_TOTALS = 52;
    /// The valid values of the `type` parameter of `GET /system/df`.
    private static final List<String> TYPES = List.of("container", "image", "volume", "build-cache");
    /// The container states whose disk space counts as reclaimable.
    private static final List<String> INACTIVE_STATES = List.of("created", "exited", "dead");

    /// The directories in the data root that `docker system df` reports as build cache.
    private static final List<BuildCacheDirectory> CACHES = List.of(
            new BuildCacheDirectory("build-caches", "exec.cachemount", true),
            new BuildCacheDirectory("build-contexts", "source.local", true),
            new BuildCacheDirectory("made-images", "regular", false));

    /// A directory that is reported as one build cache record.
    ///
    /// @param directory the directory's name in the data root
    /// @param type BuildKit's name for such a record
    /// @param isPruned whether `docker builder prune` empties the directory
    private record BuildCacheDirectory(String directory, String type, boolean isPruned) {}

    private final Containers containers;
    private final Volumes volumes;
    /// Builds the container entries of the response, including sizes.
    private final ContainerJson containerJson;
    private final Path dataRoot;

    /// Creates the disk usage handler.
    ///
    /// @param dataRoot the daemon's data root, which contains the build caches
    public DiskUsageCalls(ContainerServices host, ContainerJson containerJson, Volumes volumes, Path dataRoot) {
        this.containers = host.containers();
        this.containerJson = containerJson;
        this.volumes = volumes;
        this.dataRoot = dataRoot;
    }

    /// Registers the handler of `GET /system/df`.
    public void routes(Router router) {
        router.on("GET", "/system/df", this::usage);
    }

    /// Selects the fields of a disk usage response.
    ///
    /// @param hasTotals whether to add totals, for API 1.52 and later
    /// @param isListed whether the totals also list each object
    /// @param isOlder whether to add the fields of older API versions
    private record ResponseFormat(boolean hasTotals, boolean isListed, boolean isOlder) {}

    /// One category of a disk usage response, such as images or volumes.
    ///
    /// @param totalsField the name of the category's field since API 1.52
    /// @param legacyField the name of the older field, which lists the objects
    /// @param bytes the total size of all objects
    /// @param reclaimableBytes the bytes that removing an unused object would reclaim
    private record UsageCategory(
            String totalsField,
            String legacyField,
            long bytes,
            Predicate<JsonNode> isActive,
            ToLongFunction<JsonNode> reclaimableBytes) {
        /// Adds this category's objects and totals to a disk usage response, as the format requires.
        void writeTo(ObjectNode node, ArrayNode items, ResponseFormat form) {
            if (form.isOlder()) {
                node.set(legacyField, items);
            }
            if (form.hasTotals()) {
                ObjectNode totals = node.putObject(totalsField);
                totals.put("ActiveCount", items.valueStream().filter(isActive).count());
                totals.put("TotalCount", items.size());
                totals.put("TotalSize", bytes);
                totals.put(
                        "Reclaimable",
                        items.valueStream()
                                .filter(isActive.negate())
                                .mapToLong(reclaimableBytes)
                                .sum());
                if (form.isListed()) {
                    totals.set("Items", items);
                }
            }
        }
    }

    /// Handles `docker system df` for the requested object types.
    private void usage(Call call) throws IOException {
        SystemParameters.Usage parameters = call.read(SystemParameters.Usage.class);
        for (String type : parameters.types()) {
            if (!TYPES.contains(type)) {
                throw new HttpRefusal(400, "unknown object type: " + type);
            }
        }
        List<String> types = parameters.types().isEmpty() ? TYPES : parameters.types();
        boolean isOlder = parameters.verbose().isEmpty();
        boolean isListed = !isOlder && Parameters.parseStrictBoolean("verbose", parameters.verbose());
        ResponseFormat form = new ResponseFormat(call.version().isAtLeast(WITH_TOTALS), isListed, isOlder);
        ObjectNode node = JsonBodies.object();
        if (types.contains("image")) {
            putImageUsage(call, node, form);
        }
        if (types.contains("container")) {
            ArrayNode all = containers(call);
            long bytes = totalOfField(all, "SizeRw");
            new UsageCategory(
                            "ContainerUsage",
                            "Containers",
                            bytes,
                            DiskUsageCalls::isActive,
                            item -> item.path("SizeRw").asLong(0))
                    .writeTo(node, all, form);
        }
        if (types.contains("volume")) {
            ArrayNode all = volumes();
            long bytes = all.valueStream()
                    .mapToLong(item -> item.at("/UsageData/Size").asLong(0))
                    .sum();
            new UsageCategory(
                            "VolumeUsage",
                            "Volumes",
                            bytes,
                            item -> item.at("/UsageData/RefCount").asLong(0) > 0,
                            item -> item.at("/UsageData/Size").asLong(0))
                    .writeTo(node, all, form);
        }
        if (types.contains("build-cache")) {
            ArrayNode all = buildCaches();
            new UsageCategory(
                            "BuildCacheUsage",
                            "BuildCache",
                            totalOfField(all, "Size"),
                            item -> item.path("InUse").asBoolean(false),
                            item -> item.path("Size").asLong(0))
                    .writeTo(node, all, form);
        }
        JsonBodies.respondJson(call, 200, node);
    }

    /// Sums a numeric field over the objects of a JSON array.
    private static long totalOfField(ArrayNode all, String field) {
        return all.valueStream().mapToLong(one -> one.path(field).asLong(0)).sum();
    }

    /// Returns whether a listed container is running, paused or restarting.
    private static boolean isActive(JsonNode container) {
        return !INACTIVE_STATES.contains(container.path("State").asString(""));
    }

    private void putImageUsage(Call call, ObjectNode node, ResponseFormat form) throws IOException {
        List<ImageJson.NamedImage> images = new ImageJson(containers.images()).all();
        ImageDiskUsage space = ImageDiskUsage.of(containers.images());
        ImageUsers users = ImageUsers.of(containers);
        ArrayNode all = JsonBodies.object().putArray("all");
        for (ImageJson.NamedImage image : images) {
            int count = users.containersUsing(image.image()).size();
            ObjectNode entry = ImageJson.toListEntry(image, count, Optional.empty())
                    .put("Size", space.bytesOf(image.image()))
                    .put("SharedSize", space.sharedBytesOf(image.image()));
            LegacyImageJson.adaptListEntry(entry, call.version());
            all.add(entry.put("Containers", count));
        }
        if (form.isOlder()) {
            node.put("LayersSize", space.bytes());
        }
        new UsageCategory(
                        "ImageUsage",
                        "Images",
                        space.bytes(),
                        entry -> entry.path("Containers").asLong(0) > 0,
                        entry -> entry.path("Size").asLong(0)
                                - entry.path("SharedSize").asLong(0))
                .writeTo(node, all, form);
    }

    /// Returns all containers as JSON with sizes, counting log files toward `SizeRw`.
    private ArrayNode containers(Call call) throws IOException {
        ArrayNode all = JsonBodies.object().putArray("all");
        ContainerJson.Listing listing = containerJson.listing();
        for (Container container : containers.list()) {
            ObjectNode one = listing.entry(container, true);
            one.put("SizeRw", one.path("SizeRw").asLong(0) + containers.logBytes(container.id()));
            LegacyContainerJson.adaptListEntry(one, call.version());
            all.add(one);
        }
        return all;
    }

    /// Returns a record for each non-empty build cache directory. The results of build steps are not included, but
    /// count as images.
    private ArrayNode buildCaches() throws IOException {
        ArrayNode all = JsonBodies.object().putArray("all");
        for (BuildCacheDirectory cache : CACHES) {
            Path directory = dataRoot.resolve(cache.directory());
            long bytes = FileTrees.sizeBytes(directory);
            if (bytes > 0) {
                all.addObject()
                        .put("ID", cache.directory())
                        .put("Type", cache.type())
                        .put("Description", directory.toString())
                        .put("InUse", !cache.isPruned())
                        .put("Shared", false)
                        .put("Size", bytes)
                        .put(
                                "CreatedAt",
                                Codec.formatInstant(
                                        Files.getLastModifiedTime(directory).toInstant()));
            }
        }
        return all;
    }

    /// Returns all volumes as JSON, each with size and container count.
    private ArrayNode volumes() throws IOException {
        ArrayNode all = JsonBodies.object().putArray("all");
        List<Container> existing = containers.list();
        for (Volumes.Volume volume : volumes.list()) {
            ObjectNode one = all.addObject();
            one.put("Name", volume.name());
            one.put("Driver", "local");
            one.put("Mountpoint", volume.data().toString());
            one.put("Scope", "local");
            one.set("CreatedAt", Codec.JSON.tree(volume.createdAt()));
            one.set("Labels", Codec.JSON.tree(volume.labels()));
            String data = volume.data().toString();
            long users = existing.stream()
                    .filter(container -> Volumes.isUsedBy(container, data))
                    .count();
            one.putObject("UsageData").put("Size", volume.measureBytes()).put("RefCount", users);
        }
        return all;
    }
}
