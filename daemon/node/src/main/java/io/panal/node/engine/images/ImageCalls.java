package io.panal.node.engine.images;

import io.panal.api.host.ImageParameters;
import io.panal.api.text.ImagePatterns;
import io.panal.containers.images.LocalImages;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.engine.Filters;
import io.panal.core.sharing.NeededImages;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.PullProgress;
import io.panal.images.transfer.Puller;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.host.EventFeed;
import io.panal.node.host.ImageNames;
import io.panal.node.images.ImageUsers;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/images` routes, which list, pull, inspect, tag, push, remove and prune this host's images.
public final class ImageCalls {
    /// The filter names that `docker image ls` accepts.
    private static final List<String> FILTERS = List.of("before", "dangling", "label", "reference", "since", "until");

    /// Pulls and pushes this host's images.
    private final LocalImages images;
    private final ImageStore store;
    /// This host's containers, for checking which images are in use.
    private final Containers containers;
    /// Resolves image names and IDs in the local store.
    private final ImageNames names;
    /// Groups the stored images by ID for list and inspect responses.
    private final ImageJson imageJson;
    /// Builds the `Descriptor` and `Manifests` fields of responses.
    private final ManifestJson manifests;
    /// Receives the image events for `docker events`.
    private final EventFeed events;
    /// Handles `docker import`, which shares an endpoint with pull.
    private final CommitCalls commits;
    /// Identifies the images that a prune must keep for swarm services.
    private final ServiceImages services;

    /// Creates the handlers for this host's images.
    ///
    /// @param services the source of the images that a prune must keep for services
    /// @param commits the handler of `docker import`
    public ImageCalls(
            LocalImages images, ServiceImages services, Containers containers, EventFeed events, CommitCalls commits) {
        this.commits = commits;
        this.services = services;
        this.images = images;
        this.store = images.store();
        this.containers = containers;
        this.names = new ImageNames(store);
        this.imageJson = new ImageJson(store);
        this.manifests = new ManifestJson(images);
        this.events = events;
    }

    /// Registers the handlers of the `/images` routes, except for save and load.
    public void routes(Router router) {
        router.on("GET", "/images/json", this::list)
                .on("POST", "/images/create", this::pullOrImport)
                .on("POST", "/images/prune", this::prune)
                .on("GET", "/images/{name...}/json", this::inspect)
                .on("GET", "/images/{name...}/history", this::history)
                .on("POST", "/images/{name...}/tag", this::tag)
                .on("POST", "/images/{name...}/push", this::push)
                .on("DELETE", "/images/{name...}", this::remove);
    }

    private void publishEvent(String action, String id, String name) {
        events.publishLocal("image", action, id, Map.of("name", name), Instant.now());
    }

    /// Handles `docker image ls`, with the requested filters.
    private void list(Call call) throws IOException {
        Filters filters = Filters.of(call.query(), FILTERS);
        List<String> requested = new ArrayList<>(filters.all("reference"));
        ImageParameters.Listing parameters = call.read(ImageParameters.Listing.class);
        if (!parameters.filter().isEmpty()) {
            requested.add(parameters.filter());
        }
        var patterns = new ImagePatterns(requested);
        List<ImageJson.NamedImage> listed = new ArrayList<>();
        Instant before =
                creationTimes(filters, "before").min(Comparator.naturalOrder()).orElse(Instant.MAX);
        Instant since =
                creationTimes(filters, "since").max(Comparator.naturalOrder()).orElse(Instant.MIN);
        Instant until = PruneFilters.earliestUntil(filters, Instant.now()).orElse(Instant.MAX);
        Optional<Boolean> dangling = filters.flag("dangling");
        List<ImageJson.NamedImage> all = imageJson.all();
        boolean includesIntermediate = parameters.all();
        ImageAncestry ancestry = new ImageAncestry(store, includesIntermediate ? all : List.of());
        ImageUsers users = ImageUsers.of(containers);
        SharedLayers shared = SharedLayers.of(parameters.sharedSize() ? all : List.of());
        for (ImageJson.NamedImage image : all) {
            boolean matches = filters.matchesLabels(
                            "label", image.image().configuration().labels())
                    && dangling.map(isDangling -> isDangling == image.tags().isEmpty())
                            .orElse(true)
                    && (requested.isEmpty()
                            || !image.withMatchingNames(patterns).names().isEmpty());
            Instant createdAt = image.image().createdAt();
            boolean isBetween = createdAt.isAfter(since) && createdAt.isBefore(before) && createdAt.isBefore(until);
            boolean hidden = image.isBuildStep() && (!includesIntermediate || ancestry.isFromBuildKit(image));
            if (matches && isBetween && !hidden) {
                listed.add(image);
            }
        }
        JsonBodies.respondArray(call, listed, image -> {
            List<Container> containers = users.containersUsing(image.image());
            ObjectNode node =
                    ImageJson.toListEntry(image.withMatchingNames(patterns), containers.size(), ancestry.parent(image));
            node.set("Descriptor", manifests.targetDescriptor(image.image()));
            if (parameters.manifests()) {
                node.set("Manifests", manifests.manifestSummaries(image.image(), containers));
            }
            if (parameters.sharedSize()) {
                node.put("SharedSize", shared.sharedBytesOf(image.image()));
            }
            LegacyImageJson.adaptListEntry(node, call.version());
            return node;
        });
    }

    /// Returns the creation times of the images that a `before` or `since` filter names.
    private Stream<Instant> creationTimes(Filters filters, String key) throws IOException {
        List<Instant> times = new ArrayList<>();
        for (String name : filters.all(key)) {
            times.add(require(name).createdAt());
        }
        return times.stream();
    }

    /// Returns the local image with this name or ID, or fails with 404.
    private StoredImage require(String name) throws IOException {
        return names.find(name).orElseThrow(() -> new HttpRefusal(404, "No such image: " + ImageNames.familiar(name)));
    }

    private void inspect(Call call) throws IOException {
        String name = call.name("name");
        ImageParameters.Inspection parameters = call.read(ImageParameters.Inspection.class);
        if (parameters.manifests() && parameters.platform().isPresent()) {
            throw new HttpRefusal(400, "conflicting options: manifests and platform options cannot both be set");
        }
        ImageJson.NamedImage image = imageJson.withAllNames(require(name));
        if (parameters.platform().isPresent()) {
            Platforms.check(
                    RequestedPlatforms.toPlatform(parameters.platform().get()),
                    image.image(),
                    image.tags().isEmpty() ? name : image.tags().getFirst());
        }
        JsonNode source = ConfigurationDocument.read(store.readConfigurationJson(image.image()));
        ObjectNode node =
                ImageJson.toInspectJson(image, source, new ImageAncestry(store, imageJson.all()).parent(image));
        // Where Docker shows a descriptor, its digest is the image's id. Here the id is the configuration's digest.
        if (parameters.manifests()) {
            node.set("Descriptor", manifests.targetDescriptor(image.image()));
            node.set(
                    "Manifests",
                    manifests.manifestSummaries(
                            image.image(), ImageUsers.of(containers).containersUsing(image.image())));
        }
        LegacyImageJson.adaptInspectResponse(node, source.path("container_config"), call.version());
        JsonBodies.respondJson(call, 200, node);
    }

    /// Handles `docker history`, which lists an image's build steps.
    private void history(Call call) throws IOException {
        String name = call.name("name");
        ImageJson.NamedImage image = imageJson.withAllNames(require(name));
        RequestedPlatforms.require(
                image.image(),
                ImageNames.familiar(name),
                call.read(ImageParameters.History.class).platform().stream().toList());
        JsonNode source = ConfigurationDocument.read(store.readConfigurationJson(image.image()));
        JsonBodies.respondJson(
                call, 200, ImageJson.history(image, source, new ImageAncestry(store, imageJson.all()).lineage(image)));
    }

    /// Handles `POST /images/create`: pulls `fromImage`, or else imports the uploaded archive.
    private void pullOrImport(Call call) throws IOException {
        String from = call.query().text("fromImage");
        if (from.isEmpty()) {
            commits.importArchive(call);
            return;
        }
        Reference name = RegistryCalls.parseReference(from, call.query().text("tag"));
        if (name.familiarName().equals("scratch")) {
            throw new HttpRefusal(403, "'scratch' is a reserved name");
        }
        Platform platform = Platforms.requestedPlatform(call).orElse(Platform.ofHost());
        var lines = new ProgressLines(call.exchange());
        try {
            for (Reference reference : referencesToPull(name, RegistryCalls.credentials(call))) {
                images.pull(new Puller.Order(reference, RegistryCalls.credentials(call), platform), lines::accept);
                publishEvent("pull", reference.familiar(), reference.familiarName());
            }
            lines.close();
        } catch (IOException failure) {
            lines.fail(failure);
        }
    }

    /// Returns the name itself if a tag or digest is present, otherwise all tags of the repository, for
    /// `docker pull --all-tags`. Falls back to `latest` if the registry is unreachable.
    private List<Reference> referencesToPull(Reference name, RegistryCredentials credentials) throws IOException {
        if (name.tag().isPresent() || name.digest().isPresent()) {
            return List.of(name);
        }
        try {
            return images.tags(new Puller.Order(name, credentials)).stream()
                    .map(name::withTag)
                    .toList();
        } catch (RegistryException failure) {
            if (failure.kind() != RegistryException.Kind.UNREACHABLE) {
                throw failure;
            }
            return List.of(name.withDefaultTag());
        }
    }

    /// Handles `docker tag`, which adds a name to a local image.
    private void tag(Call call) throws IOException {
        String source = call.name("name");
        StoredImage image = require(source);
        Reference target = RegistryCalls.parseNewName(
                call.query().text("repo"), call.query().text("tag"));
        store.tag(image.names().getFirst(), target.storeName());
        publishEvent("tag", image.configuration().id(), target.familiar());
        JsonBodies.respondEmpty(call, 201);
    }

    /// Pushes an image to a registry and streams the progress. A name without a tag pushes all local tags of the
    /// repository.
    private void push(Call call) throws IOException {
        ImageParameters.Push parameters = call.read(ImageParameters.Push.class);
        Reference name = RegistryCalls.parseReference(call.name("name"), parameters.tag());
        boolean isOne = name.tag().isPresent() || name.digest().isPresent();
        Map<Reference, StoredImage> found = new LinkedHashMap<>();
        for (Reference candidate : isOne ? List.of(name) : names.tagsOf(name)) {
            Optional<StoredImage> image = store.find(candidate.storeName());
            if (image.isPresent()) {
                RequestedPlatforms.require(
                        image.get(),
                        candidate.familiar(),
                        parameters.platform().stream().toList());
                found.put(candidate, image.get());
            }
        }
        var lines = new ProgressLines(call.exchange());
        if (found.isEmpty()) {
            lines.accept(PullProgress.line("The push refers to repository [%s]".formatted(name.name())));
            lines.fail(new HttpRefusal(404, "An image does not exist locally with the tag: " + name.familiarName()));
            return;
        }
        try {
            for (Map.Entry<Reference, StoredImage> entry : found.entrySet()) {
                Reference reference = entry.getKey();
                Descriptor pushed =
                        images.push(reference, entry.getValue(), RegistryCalls.credentials(call), lines::accept);
                lines.sendAux(JsonBodies.object()
                        .put("Tag", reference.selector())
                        .put("Digest", pushed.digest().toString())
                        .put("Size", pushed.size()));
                publishEvent("push", reference.familiar(), reference.familiarName());
            }
            lines.close();
        } catch (IOException failure) {
            lines.fail(failure);
        }
    }

    /// Handles `docker rmi`. A request by name removes only that name, and deletes the image with the last name. A
    /// request by ID removes all names.
    private void remove(Call call) throws IOException {
        String nameOrId = call.name("name");
        if (nameOrId.isBlank()) {
            throw new HttpRefusal(400, "image name cannot be blank");
        }
        ImageParameters.Removal parameters = call.read(ImageParameters.Removal.class);
        boolean force = parameters.force();
        Optional<Map.Entry<String, List<String>>> damaged = force ? names.findDamaged(nameOrId) : Optional.empty();
        if (damaged.isPresent()) {
            JsonBodies.respondJson(
                    call,
                    200,
                    deleteDamaged(damaged.get().getKey(), damaged.get().getValue()));
            return;
        }
        StoredImage image = require(nameOrId);
        ImageJson.NamedImage namedImage = imageJson.withAllNames(image);
        boolean byName = names.isName(nameOrId);
        boolean isLastName = !byName || namedImage.tags().size() <= (nameOrId.contains("@") ? 0 : 1);
        RequestedPlatforms.require(image, ImageNames.familiar(nameOrId), parameters.platforms());
        if (!force && !parameters.platforms().isEmpty()) {
            throw new HttpRefusal(
                    409,
                    "Content will be removed from all images referencing this variant. Use --force to force delete.");
        }
        List<Container> users = ImageUsers.of(containers).containersUsing(image);
        Optional<Container> running =
                users.stream().filter(user -> user.state().isRunning()).findFirst();
        if (isLastName && !users.isEmpty() && (!force || (!byName && running.isPresent()))) {
            throw inUseError(nameOrId, byName, image, running.orElse(users.getFirst()));
        }
        if (!byName && namedImage.tags().size() > 1 && !force) {
            throw new HttpRefusal(
                    409,
                    "conflict: unable to delete %s (must be forced) - image is referenced in multiple repositories"
                            .formatted(shortId(image)));
        }
        ArrayNode deleted = JsonBodies.object().putArray("deleted");
        if (isLastName && running.isEmpty()) {
            boolean isPruning = !parameters.noprune();
            long _ = delete(namedImage, isPruning ? prunableParents(namedImage) : List.of(), deleted);
        } else {
            Reference name = RegistryCalls.parseReference(nameOrId);
            if (isLastName) {
                // A running container keeps its image, without a name.
                store.alias(name.storeName(), CommitCalls.newInternalName());
            }
            untag(image, name.storeName(), deleted);
            for (String rest : orphanedDigestNames(namedImage.names(), name)) {
                untag(image, rest, deleted);
            }
        }
        JsonBodies.respondJson(call, 200, deleted);
    }

    /// Deletes a corrupt image with all names, and returns the response entries. Any remaining name would keep the
    /// damaged blobs, which a pull would then reuse.
    private ArrayNode deleteDamaged(String digest, List<String> imageNames) throws IOException {
        ArrayNode deleted = JsonBodies.object().putArray("deleted");
        for (String name : imageNames) {
            untag(digest, name, deleted);
        }
        deleted.addObject().put("Deleted", digest);
        publishEvent("delete", digest, digest);
        return deleted;
    }

    /// Returns an image's `repository@digest` names that must be removed with the image's last tag in that
    /// repository; empty while another tag remains.
    private static List<String> orphanedDigestNames(List<String> names, Reference removedName) {
        List<String> others = names.stream()
                .filter(name -> !name.equals(removedName.storeName()))
                .toList();
        boolean hasTag = others.stream().anyMatch(name -> name.startsWith(removedName.name() + ":"));
        return removedName.digest().isPresent() || hasTag
                ? List.of()
                : others.stream()
                        .filter(name -> name.startsWith(removedName.name() + "@"))
                        .toList();
    }

    /// Removes a name from an image, and appends an `Untagged` entry to the response array `deleted`.
    private void untag(StoredImage image, String name, ArrayNode deleted) throws IOException {
        untag(image.configuration().id(), name, deleted);
    }

    /// Removes a name from the image with this ID. Unless the name is internal, publishes an event and appends an
    /// `Untagged` entry to `deleted`.
    private void untag(String id, String name, ArrayNode deleted) throws IOException {
        store.remove(name);
        if (!ImageStore.isInternal(name)) {
            deleted.addObject().put("Untagged", ImageNames.shortName(name));
            publishEvent("untag", id, ImageNames.shortName(name));
        }
    }

    /// Returns the classic builder's intermediate images that only this image depends on, nearest first.
    private List<ImageJson.NamedImage> prunableParents(ImageJson.NamedImage image) throws IOException {
        List<ImageJson.NamedImage> left = new ArrayList<>(imageJson.all());
        List<ImageJson.NamedImage> parents = new ArrayList<>();
        ImageUsers users = ImageUsers.of(containers);
        Optional<ImageJson.NamedImage> next = Optional.of(image);
        while (next.isPresent()) {
            Optional<ImageJson.NamedImage> parent = new ImageAncestry(store, left).parent(next.get());
            left.remove(next.get());
            ImageAncestry others = new ImageAncestry(store, left);
            next = parent.filter(above -> above.isBuildStep() && !others.hasChildren(above));
            if (next.isPresent() && !users.containersUsing(next.get().image()).isEmpty()) {
                next = Optional.empty();
            }
            next.ifPresent(parents::add);
        }
        return parents;
    }

    /// Deletes an image and the given parents, and appends the `Untagged` and `Deleted` entries to the response.
    ///
    /// @return the image's size in bytes, which is reported as reclaimed space
    private long delete(ImageJson.NamedImage image, List<ImageJson.NamedImage> parents, ArrayNode deleted)
            throws IOException {
        List<ImageJson.NamedImage> all = new ArrayList<>(List.of(image));
        all.addAll(parents);
        for (ImageJson.NamedImage target : all) {
            String id = target.image().configuration().id();
            for (String name : target.names()) {
                untag(target.image(), name, deleted);
            }
            deleted.addObject().put("Deleted", id);
            publishEvent("delete", id, id);
        }
        return image.image().sizeBytes();
    }

    private static String shortId(StoredImage image) {
        return image.configuration().id().replaceFirst("^sha256:", "").substring(0, 12);
    }

    /// Builds Docker's 409 error for removing an image that a container uses.
    private static HttpRefusal inUseError(String nameOrId, boolean byName, StoredImage image, Container container) {
        String id = container.id().substring(0, 12);
        if (byName) {
            return new HttpRefusal(
                    409,
                    "conflict: unable to remove repository reference \"%s\" (must force) - container %s is using its referenced image %s"
                            .formatted(nameOrId, id, shortId(image)));
        }
        String how = container.state().isRunning()
                ? "cannot be forced) - image is being used by running"
                : "must be forced) - image is being used by stopped";
        return new HttpRefusal(
                409, "conflict: unable to delete %s (%s container %s".formatted(shortId(image), how, id));
    }

    /// Handles `docker image prune`, but keeps the images that swarm services need.
    private void prune(Call call) throws IOException {
        PruneFilters filters = PruneFilters.of(call.query(), Instant.now(), "dangling");
        boolean all = !filters.filters().flag("dangling").orElse(true);
        ObjectNode node = JsonBodies.object();
        ArrayNode deleted = node.putArray("ImagesDeleted");
        long reclaimed = store.prunePartialBlobs();
        List<ImageJson.NamedImage> images = imageJson.all();
        ImageAncestry ancestry = new ImageAncestry(store, images);
        ImageUsers users = ImageUsers.of(containers);
        Set<String> needed = services.neededImageKeys();
        for (ImageJson.NamedImage image : images) {
            // Images of steps belong to the build cache, or are removed with the final image.
            boolean isUnused = !image.isBuildStep()
                    && (image.tags().isEmpty() ? !ancestry.hasChildren(image) : all)
                    && users.containersUsing(image.image()).isEmpty()
                    && !isNeededByService(image, needed);
            if (isUnused
                    && filters.matches(
                            image.image().configuration().labels(),
                            image.image().createdAt())) {
                reclaimed += delete(image, prunableParents(image), deleted);
            }
        }
        events.publishPruned("image", reclaimed);
        node.put("SpaceReclaimed", reclaimed);
        JsonBodies.respondJson(call, 200, node);
    }

    /// Returns whether the image's digest or any of the image's names is in the set that swarm services need.
    private static boolean isNeededByService(ImageJson.NamedImage image, Set<String> needed) {
        return needed.contains(image.image().digest())
                || image.names().stream().map(NeededImages::key).anyMatch(needed::contains);
    }
}
