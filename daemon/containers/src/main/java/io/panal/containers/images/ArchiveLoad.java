package io.panal.containers.images;

import io.panal.containers.store.ContentWriter;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.ListBudget;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.LimitedJson;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Implements `docker load`: imports images from the old and new formats of `docker save` and from OCI layouts. An
/// image keeps its digest if the archive has the original manifest, as archives from Docker's containerd store do.
///
/// Source: moby's `image/tarexport/load.go`; opencontainers/image-spec, `image-layout.md`.
public final class ArchiveLoad {
    /// The buffer size for copying a blob from the archive to the store.
    private static final int BUFFER_BYTES = 1 << 16;

    private final ImageStore store;
    /// The contents of the archive that `docker load` has sent.
    private final ArchiveFiles files;
    /// The platform to select from a multi-platform image.
    private final Platform platform;

    private ArchiveLoad(ImageStore store, ArchiveFiles files, Platform platform) {
        this.store = store;
        this.files = files;
        this.platform = platform;
    }

    /// An image that was imported from an archive into the store.
    ///
    /// @param tags the image's tags in the archive; may be empty
    public record LoadedImage(StoredImage image, List<Reference> tags) {
        public LoadedImage {
            tags = List.copyOf(tags);
        }
    }

    /// Imports all images of a tar archive into the store.
    ///
    /// @param archive the uncompressed stream, which is read to the end
    /// @param scratch a file that this method creates and the caller deletes
    /// @param platform the platform to select from a multi-platform image
    /// @throws IOException if the archive contains no images, with a message for the user
    public static List<LoadedImage> load(ImageStore store, InputStream archive, Path scratch, Platform platform)
            throws IOException {
        try (ImageImport holder = store.beginImport();
                var budget = new ListBudget()) {
            ArchiveFiles files = ArchiveFiles.receive(archive, store, holder, scratch, budget);
            // A compressed archive's checksum comes after its last file.
            archive.transferTo(OutputStream.nullOutputStream());
            return load(store, files, platform);
        }
    }

    /// Detects the archive's format (Docker manifest, OCI layout or legacy), and imports the images.
    private static List<LoadedImage> load(ImageStore store, ArchiveFiles files, Platform platform) throws IOException {
        ArchiveLoad load = new ArchiveLoad(store, files, platform);
        try {
            boolean isForHere = platform.equals(Platform.ofHost());
            if (files.find("manifest.json").isPresent()
                    && (isForHere || files.find("index.json").isEmpty())) {
                return load.loadDockerManifest(json(files.readDocument("manifest.json")));
            }
            if (files.find("index.json").isPresent()) {
                return load.loadOciLayout();
            }
            if (files.find("repositories").isPresent()) {
                return load.loadLegacyArchive(json(files.readDocument("repositories")));
            }
        } catch (JacksonException wrong) {
            throw new IOException("invalid archive: " + wrong.getOriginalMessage(), wrong);
        }
        throw new IOException("invalid archive: does not contain a manifest.json");
    }

    /// Parses an untrusted JSON document from the archive, with a size limit.
    private static JsonNode json(byte[] bytes) {
        return LimitedJson.read("manifest.json", bytes, Manifest.LARGEST_BYTES);
    }

    /// Imports each image that the archive's `manifest.json` lists, keeping the original digest where possible.
    private List<LoadedImage> loadDockerManifest(JsonNode list) throws IOException {
        List<LoadedImage> all = new ArrayList<>();
        // Docker's classic store writes `LayerSources`, and new manifests whose digests no registry knows.
        List<LayoutImage> layout = list.path(0).has("LayerSources") ? List.of() : LayoutImage.all(files, platform);
        for (JsonNode one : list) {
            String configuration = one.path("Config").asString("");
            List<Reference> tags = parseTags(toStrings(one.path("RepoTags")));
            List<String> paths = toStrings(one.path("Layers"));
            List<LayoutImage> originals = layout.stream()
                    .filter(image -> image.consistsOf(configuration, paths))
                    .toList();
            if (originals.isEmpty()) {
                all.add(importWithNewManifest(files.readDocument(configuration), paths, tags));
            } else {
                all.addAll(importOriginals(originals, tags));
            }
        }
        return all;
    }

    private static List<String> toStrings(JsonNode array) {
        return array.valueStream().map(text -> text.asString("")).toList();
    }

    /// Imports an image from the configuration and the layers at `paths`, and generates the manifest that the
    /// archive lacks.
    private LoadedImage importWithNewManifest(byte[] configuration, List<String> paths, List<Reference> tags)
            throws IOException {
        JsonNode diffIds =
                ConfigurationDocument.read(configuration).path("rootfs").path("diff_ids");
        if (diffIds.size() != paths.size()) {
            throw new IOException("invalid manifest, layers length mismatch: expected %d, got %d"
                    .formatted(paths.size(), diffIds.size()));
        }
        try (ImageImport imageImport = store.beginImport()) {
            List<ImageLayer> layers = new ArrayList<>();
            for (int i = 0; i < paths.size(); i++) {
                layers.add(importLayer(
                        imageImport, paths.get(i), Optional.of(diffIds.path(i).asString(""))));
            }
            return new LoadedImage(
                    imageImport.createImage(layers, configuration, namesToAdd(configuration, tags)), tags);
        }
    }

    /// Imports the OCI layout images behind one entry of `manifest.json`, and assigns each tag to the right image.
    ///
    /// Several indexes can list the same image, and `manifest.json` then has one entry with the tags of all
    /// indexes.
    private List<LoadedImage> importOriginals(List<LayoutImage> originals, List<Reference> tags) throws IOException {
        Map<Digest, List<Reference>> tagsByDigest = new HashMap<>();
        for (Reference tag : tags) {
            LayoutImage owner = originals.stream()
                    .filter(image -> image.name().equals(Optional.of(tag.toString())))
                    .findFirst()
                    .orElse(originals.getFirst());
            tagsByDigest.computeIfAbsent(owner.digest(), _ -> new ArrayList<>()).add(tag);
        }
        Map<Digest, LoadedImage> all = new LinkedHashMap<>();
        for (LayoutImage image : originals) {
            if (!all.containsKey(image.digest())) {
                all.put(image.digest(), importUnchanged(image, tagsByDigest.getOrDefault(image.digest(), List.of())));
            }
        }
        return List.copyOf(all.values());
    }

    /// Imports the images of a legacy archive, which has chains of parent layers instead of a manifest.
    ///
    /// @param repositories the ID of each image's top layer, by name and tag
    private List<LoadedImage> loadLegacyArchive(JsonNode repositories) throws IOException {
        List<LoadedImage> all = new ArrayList<>();
        for (Map.Entry<String, JsonNode> repository : repositories.properties()) {
            for (Map.Entry<String, JsonNode> tag : repository.getValue().properties()) {
                List<Reference> tags = parseTags(List.of(repository.getKey() + ":" + tag.getKey()));
                LayerChain chain = LayerChain.read(files, tag.getValue().asString(""));
                try (ImageImport imageImport = store.beginImport()) {
                    List<ImageLayer> layers = new ArrayList<>();
                    for (String path : chain.paths()) {
                        layers.add(importLayer(imageImport, path, Optional.empty()));
                    }
                    byte[] configuration = chain.configuration(layers);
                    List<String> names = namesToAdd(configuration, tags);
                    all.add(new LoadedImage(imageImport.createImage(layers, configuration, names), tags));
                }
            }
        }
        return all;
    }

    /// Parses image references, with `latest` as the default tag.
    private static List<Reference> parseTags(List<String> texts) throws IOException {
        List<Reference> tags = new ArrayList<>();
        for (String text : texts) {
            try {
                tags.add(Reference.parse(text).withDefaultTag());
            } catch (InvalidReferenceException wrong) {
                throw new IOException("invalid tag %s: %s".formatted(text, wrong.getMessage()), wrong);
            }
        }
        return tags;
    }

    /// Returns the names to register for a loaded image without an original manifest. Existing images are compared
    /// by image ID, because no manifest digest is known.
    private List<String> namesToAdd(byte[] configuration, List<Reference> tags) throws IOException {
        String id = Digest.of(configuration).toString();
        return namesToAdd(
                tags, Optional.empty(), image -> image.configuration().id().equals(id));
    }

    /// Returns the store names to add: the tags that the image still lacks, or a generated name for a new untagged
    /// image.
    ///
    /// @param digest the only digest that a name may contain, because containers trust the names in the store
    private List<String> namesToAdd(List<Reference> tags, Optional<Digest> digest, Predicate<StoredImage> isSame)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (Reference tag : tags) {
            if (tag.digest().isPresent() && !tag.digest().equals(digest)) {
                throw new IOException(
                        "invalid tag %s: the image in the archive does not have this digest; save it by a tag"
                                .formatted(tag.familiar()));
            }
            if (store.find(tag.storeName()).filter(isSame).isEmpty()) {
                names.add(tag.storeName());
            }
        }
        if (names.isEmpty() && store.list().stream().noneMatch(isSame)) {
            names.add(ImageStore.UNNAMED + UUID.randomUUID());
        }
        return names;
    }

    /// Copies the layer at an archive path into the image store, unless already stored while the archive was
    /// received.
    private ImageLayer importLayer(ImageImport imageImport, String path, Optional<String> diffId) throws IOException {
        ArchiveFiles.Location place = files.require(path);
        if (place.stored().isPresent()) {
            ImageLayer stored = place.stored().get();
            return new ImageLayer(
                    stored.mediaType(), stored.digest(), diffId.orElse(stored.digest()), stored.sizeBytes());
        }
        try (InputStream in = files.open(place)) {
            return imageImport.addLayer(in, place.sizeBytes(), diffId);
        }
    }

    /// Reads up to `left` bytes into `piece`, and returns the count. Throws at the end of the stream.
    private static int readChunk(InputStream in, byte[] piece, long left) throws IOException {
        int count = in.readNBytes(piece, 0, (int) Math.min(piece.length, left));
        if (count == 0) {
            throw new EOFException("unexpected EOF");
        }
        return count;
    }

    /// Copies an archive file into the content store under `digest`, skipping the bytes that the store already
    /// has.
    private void importBlob(ImageImport imageImport, ArchiveFiles.Location place, String digest) throws IOException {
        byte[] piece = new byte[BUFFER_BYTES];
        try (ContentWriter writer = imageImport.write(digest, place.sizeBytes());
                InputStream in = files.open(place)) {
            if (!writer.isFinished()) {
                in.skipNBytes(writer.offset());
                for (long left = place.sizeBytes() - writer.offset(); left > 0; ) {
                    int count = readChunk(in, piece, left);
                    writer.write(piece, 0, count);
                    left -= count;
                }
                writer.commit();
            }
        }
    }

    /// Imports each image that the archive's `index.json` lists, with the digest unchanged.
    private List<LoadedImage> loadOciLayout() throws IOException {
        List<LoadedImage> all = new ArrayList<>();
        for (Descriptor entry : LayoutImage.entries(files)) {
            LayoutImage image = LayoutImage.find(files, entry, platform)
                    .orElseThrow(() -> new IOException("no image for %s in %s".formatted(platform, entry.digest())));
            all.add(importUnchanged(image, parseTags(image.name().stream().toList())));
        }
        if (all.isEmpty()) {
            throw new IOException("invalid archive: its index.json lists no image");
        }
        return all;
    }

    /// Imports an image with the original manifest and index, which preserves the digest. The store verifies the
    /// digest of each blob.
    private LoadedImage importUnchanged(LayoutImage image, List<Reference> tags) throws IOException {
        String root = image.digest().toString();
        String manifest = image.manifest().descriptor().digest().toString();
        List<String> names = namesToAdd(
                tags, Optional.of(image.digest()), stored -> stored.digest().equals(root));
        try (ImageImport imageImport = store.beginImport()) {
            for (Descriptor layer : image.manifest().layers()) {
                importBlob(
                        imageImport,
                        files.require(LayoutImage.blobPath(layer.digest())),
                        layer.digest().toString());
            }
            Digest configuration = image.manifest().config().digest();
            imageImport.write(configuration.toString(), files.readDocument(LayoutImage.blobPath(configuration)));
            imageImport.write(manifest, image.manifest().bytes().toArray());
            imageImport.write(root, image.root().bytes().toArray());
            return new LoadedImage(
                    imageImport.complete(names, root, image.root().descriptor().mediaType(), manifest), tags);
        }
    }
}
