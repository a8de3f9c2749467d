package io.panal.node.engine.images;

import io.panal.api.host.ImageParameters;
import io.panal.api.host.PlatformSpec;
import io.panal.containers.images.ArchiveLoad;
import io.panal.containers.images.ArchiveSave;
import io.panal.containers.lifecycle.PlainArchive;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.formats.Refusals;
import io.panal.node.engine.formats.UploadedArchive;
import io.panal.node.engine.formats.UploadedArchives;
import io.panal.node.host.EventFeed;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Handles `docker save` and `docker load`, which export and import images as tar archives.
public final class SaveCalls {
    /// The first minor API version that accepts several `platform` parameters.
    private static final int WITH_MULTIPLE_PLATFORMS = 52;

    private final ImageStore store;
    /// Resolves image names and IDs in the local store.
    private final ImageNames names;
    /// Provides temporary directories for `docker load`.
    private final UploadedArchives uploads;
    /// Receives the `save` and `load` events for `docker events`.
    private final EventFeed events;

    /// Creates the save and load handlers for an image store.
    ///
    /// @param uploads the temporary storage for archives that are being loaded
    public SaveCalls(ImageStore store, UploadedArchives uploads, EventFeed events) {
        this.uploads = uploads;
        this.store = store;
        this.names = new ImageNames(store);
        this.events = events;
    }

    /// Registers the handlers of `GET /images/get`, `GET /images/X/get` and `POST /images/load`.
    public void routes(Router router) {
        router.on(
                        "GET",
                        "/images/get",
                        call -> save(
                                call, call.read(ImageParameters.Archive.class).names()))
                .on("GET", "/images/{name...}/get", call -> save(call, List.of(call.name("name"))))
                .on("POST", "/images/load", this::load);
    }

    /// Collects the images to save in one archive, with the tags to record for each image.
    private static final class ImageSelection {
        /// The images to export, by image ID.
        private final Map<String, StoredImage> images = new LinkedHashMap<>();
        /// The tags to record in the archive, by image ID.
        private final Map<String, Set<Reference>> tags = new LinkedHashMap<>();

        /// Includes an image in the `docker save` archive, optionally under a tag.
        void add(StoredImage image, Optional<Reference> tag) {
            String id = image.configuration().id();
            images.putIfAbsent(id, image);
            tag.ifPresent(tags.computeIfAbsent(id, _ -> new LinkedHashSet<>())::add);
        }

        /// Returns each selected image once, with the tags to record.
        List<ArchiveSave.TaggedImage> all() {
            return images.entrySet().stream()
                    .map(entry -> new ArchiveSave.TaggedImage(
                            entry.getValue(), List.copyOf(tags.getOrDefault(entry.getKey(), Set.of()))))
                    .toList();
        }
    }

    /// Streams the named images to the client as a tar archive, for `docker save`.
    private void save(Call call, List<String> requestedNames) throws IOException {
        call.exchange().allowHalfClose();
        ImageSelection selection = new ImageSelection();
        for (String text : requestedNames) {
            select(selection, text);
        }
        List<ArchiveSave.TaggedImage> images = selection.all();
        List<PlatformSpec> platforms = platforms(call);
        for (ArchiveSave.TaggedImage tagged : images) {
            String name = tagged.tags().isEmpty()
                    ? tagged.image().configuration().id()
                    : tagged.tags().getFirst().familiar();
            RequestedPlatforms.require(tagged.image(), name, platforms);
        }
        try (OutputStream out = call.exchange().stream(200, "application/x-tar")) {
            ArchiveSave.save(store, images, out);
        }
        for (ArchiveSave.TaggedImage tagged : images) {
            String id = tagged.image().configuration().id();
            events.publishLocal("image", "save", id, Map.of("name", id), Instant.now());
        }
    }

    /// Returns the requested platform as a list, which may be empty. Rejects several platforms with 400.
    private static List<PlatformSpec> platforms(Call call) throws HttpRefusal {
        List<PlatformSpec> platforms = call.read(ImageParameters.Archive.class).platforms();
        RequestedPlatforms.rejectMultiple(platforms, call.version().isAtLeast(WITH_MULTIPLE_PLATFORMS));
        return platforms;
    }

    /// Adds the images that a `docker save` argument names. A name without a tag selects all tags of the
    /// repository; an ID or digest selects the image without tags.
    private void select(ImageSelection selection, String nameOrId) throws IOException {
        Optional<Reference> reference = tryParseReference(nameOrId);
        boolean isWholeRepository = reference.isPresent()
                && reference.get().tag().isEmpty()
                && reference.get().digest().isEmpty();
        List<Reference> tags = isWholeRepository ? names.tagsOf(reference.get()) : List.of();
        for (Reference tag : tags) {
            selection.add(names.require(tag.toString()), Optional.of(tag));
        }
        if (tags.isEmpty()) {
            StoredImage image =
                    names.find(nameOrId).orElseThrow(() -> new HttpRefusal(404, "No such image: " + nameOrId));
            selection.add(
                    image,
                    reference.filter(
                            name -> name.tag().isPresent() && name.digest().isEmpty()));
        }
    }

    /// Parses an image name; empty for a digest or an invalid name.
    private static Optional<Reference> tryParseReference(String text) {
        if (Digest.isDigest(text)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Reference.parse(text));
        } catch (InvalidReferenceException anId) {
            return Optional.empty();
        }
    }

    /// Imports the images of an uploaded tar archive, for `docker load`.
    private void load(Call call) throws IOException {
        List<PlatformSpec> requestedPlatforms = platforms(call);
        Platform platform = requestedPlatforms.isEmpty()
                ? Platform.ofHost()
                : RequestedPlatforms.toPlatform(requestedPlatforms.getFirst());
        var lines = new ProgressLines(call.exchange());
        try (UploadedArchive scratch = uploads.createEmpty();
                PlainArchive archive = PlainArchive.of(call.exchange().body())) {
            for (ArchiveLoad.LoadedImage loaded : ArchiveLoad.load(store, archive, scratch.archive(), platform)) {
                String id = loaded.image().configuration().id();
                RequestedPlatforms.require(loaded.image(), id, requestedPlatforms);
                for (Reference tag : loaded.tags()) {
                    lines.sendText("Loaded image: %s\n".formatted(tag.familiar()));
                }
                if (loaded.tags().isEmpty()) {
                    lines.sendText("Loaded image ID: %s\n".formatted(id));
                }
                events.publishLocal("image", "load", id, Map.of("name", id), Instant.now());
            }
            lines.close();
        } catch (ContainersException failed) {
            drainAndFail(call, lines, Refusals.of(failed));
        } catch (IOException unreadable) {
            drainAndFail(call, lines, new HttpRefusal(400, String.valueOf(unreadable.getMessage())));
        }
    }

    /// Discards the rest of the upload, then sends an error. A client that is still sending would otherwise report
    /// a broken pipe instead of the error.
    private static void drainAndFail(Call call, ProgressLines lines, HttpRefusal reason) throws IOException {
        call.exchange().body().transferTo(OutputStream.nullOutputStream());
        lines.failInStream(reason);
    }
}
