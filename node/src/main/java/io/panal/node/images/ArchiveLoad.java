package io.panal.node.images;

import io.panal.containers.store.ContentWriter;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.LimitedJson;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Loads images from an archive into the store. Reads the old and new formats of `docker save` and OCI layouts.
///
/// Source: moby's `image/tarexport/load.go`; opencontainers/image-spec, `image-layout.md`.
public final class ArchiveLoad {
    private static final int PIECE_BYTES = 1 << 16;

    private final ImageStore store;
    private final ArchiveFiles files;
    private final Platform platform;

    private ArchiveLoad(ImageStore store, ArchiveFiles files, Platform platform) {
        this.store = store;
        this.files = files;
        this.platform = platform;
    }

    /// A loaded image.
    ///
    /// @param tags its tags in the archive; may be empty
    public record Loaded(StoredImage image, List<Reference> tags) {
        public Loaded {
            tags = List.copyOf(tags);
        }
    }

    /// @param archive uncompressed
    /// @param platform selects one of several images
    /// @throws IOException if the archive contains no images, with a message for the user
    public static List<Loaded> load(ImageStore store, Path archive, Platform platform) throws IOException {
        ArchiveFiles files = ArchiveFiles.index(archive);
        ArchiveLoad load = new ArchiveLoad(store, files, platform);
        try {
            boolean isForHere = platform.equals(Platform.here());
            if (files.find("manifest.json").isPresent()
                    && (isForHere || files.find("index.json").isEmpty())) {
                return load.ofDocker(json(files.document("manifest.json")));
            }
            if (files.find("index.json").isPresent()) {
                return load.ofLayout(files.document("index.json"));
            }
            if (files.find("repositories").isPresent()) {
                return load.ofLayerChains(json(files.document("repositories")));
            }
        } catch (JacksonException wrong) {
            throw new IOException("invalid archive: " + wrong.getOriginalMessage(), wrong);
        }
        throw new IOException("invalid archive: does not contain a manifest.json");
    }

    private static JsonNode json(byte[] bytes) {
        return LimitedJson.read("manifest.json", bytes, Manifest.LARGEST_BYTES);
    }

    private List<Loaded> ofDocker(JsonNode list) throws IOException {
        List<Loaded> all = new ArrayList<>();
        for (JsonNode one : list) {
            byte[] configuration = files.document(one.path("Config").asString(""));
            List<Reference> tags = tags(one.path("RepoTags")
                    .valueStream()
                    .map(tag -> tag.asString(""))
                    .toList());
            List<String> paths = one.path("Layers")
                    .valueStream()
                    .map(path -> path.asString(""))
                    .toList();
            JsonNode unpacked =
                    ConfigurationDocument.read(configuration).path("rootfs").path("diff_ids");
            if (unpacked.size() != paths.size()) {
                throw new IOException("invalid manifest, layers length mismatch: expected %d, got %d"
                        .formatted(paths.size(), unpacked.size()));
            }
            try (ImageImport making = store.begin()) {
                List<ImageLayer> layers = new ArrayList<>();
                for (int i = 0; i < paths.size(); i++) {
                    layers.add(layer(
                            making, paths.get(i), Optional.of(unpacked.path(i).asString(""))));
                }
                StoredImage image = making.compose(
                        layers, configuration, names(Digest.of(configuration).toString(), tags));
                all.add(new Loaded(image, tags));
            }
        }
        return all;
    }

    /// @param repositories the id of each image's top layer, by name and tag
    private List<Loaded> ofLayerChains(JsonNode repositories) throws IOException {
        List<Loaded> all = new ArrayList<>();
        for (Map.Entry<String, JsonNode> repository : repositories.properties()) {
            for (Map.Entry<String, JsonNode> tag : repository.getValue().properties()) {
                List<Reference> tags = tags(List.of(repository.getKey() + ":" + tag.getKey()));
                LayerChain chain = LayerChain.read(files, tag.getValue().asString(""));
                try (ImageImport making = store.begin()) {
                    List<ImageLayer> layers = new ArrayList<>();
                    for (String path : chain.paths()) {
                        layers.add(layer(making, path, Optional.empty()));
                    }
                    byte[] configuration = chain.configuration(layers);
                    List<String> names = names(Digest.of(configuration).toString(), tags);
                    all.add(new Loaded(making.compose(layers, configuration, names), tags));
                }
            }
        }
        return all;
    }

    private static List<Reference> tags(List<String> texts) throws IOException {
        List<Reference> tags = new ArrayList<>();
        for (String text : texts) {
            try {
                tags.add(Reference.parse(text).taggedByDefault());
            } catch (InvalidReferenceException wrong) {
                throw new IOException("invalid tag %s: %s".formatted(text, wrong.getMessage()), wrong);
            }
        }
        return tags;
    }

    /// Returns the names to add: a generated one for an image without tags, and one that keeps an image whose tag
    /// moves to another.
    private List<String> names(String id, List<Reference> tags) throws IOException {
        List<String> names = new ArrayList<>();
        for (Reference tag : tags) {
            String name = tag.storeName();
            Optional<StoredImage> before = store.find(name);
            boolean same =
                    before.isPresent() && before.get().configuration().id().equals(id);
            if (!same && before.isPresent() && before.get().names().size() == 1) {
                store.tag(name, ImageStore.UNNAMED + UUID.randomUUID());
            }
            if (!same) {
                names.add(name);
            }
        }
        if (names.isEmpty()
                && store.list().stream()
                        .noneMatch(image -> image.configuration().id().equals(id))) {
            names.add(ImageStore.UNNAMED + UUID.randomUUID());
        }
        return names;
    }

    private ImageLayer layer(ImageImport making, String path, Optional<String> unpacked) throws IOException {
        ArchiveFiles.Place place = files.require(path);
        try (InputStream in = files.open(place)) {
            return making.layer(in, place.sizeBytes(), unpacked);
        }
    }

    private static int read(InputStream in, byte[] piece, long left) throws IOException {
        int count = in.readNBytes(piece, 0, (int) Math.min(piece.length, left));
        if (count == 0) {
            throw new EOFException("unexpected EOF");
        }
        return count;
    }

    private void blob(ImageImport making, ArchiveFiles.Place place, String digest) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        try (ContentWriter writer = making.write(digest, place.sizeBytes());
                InputStream in = files.open(place)) {
            if (!writer.isFinished()) {
                in.skipNBytes(writer.offset());
                for (long left = place.sizeBytes() - writer.offset(); left > 0; ) {
                    int count = read(in, piece, left);
                    writer.write(piece, 0, count);
                    left -= count;
                }
                writer.commit();
            }
        }
    }

    private List<Loaded> ofLayout(byte[] index) throws IOException {
        List<Loaded> all = new ArrayList<>();
        if (Manifest.parse(index, MediaType.OCI_INDEX) instanceof Manifest.Index images) {
            for (Descriptor one : images.manifests()) {
                all.add(image(one, one));
            }
        }
        return all;
    }

    /// @param named entry of the layout's index
    private Loaded image(Descriptor named, Descriptor one) throws IOException {
        byte[] bytes = files.document(path(one.digest()));
        return switch (Manifest.parse(bytes, one.mediaType())) {
            case Manifest.Index platforms -> {
                Descriptor own = platforms
                        .matching(platform)
                        .orElseThrow(() -> new IOException("no image for %s in %s".formatted(platform, one.digest())));
                yield image(named, own);
            }
            case Manifest.Image image -> complete(named, image, bytes);
        };
    }

    private static String path(Digest digest) {
        return "blobs/%s/%s".formatted(digest.algorithm(), digest.hex());
    }

    private Loaded complete(Descriptor named, Manifest.Image image, byte[] manifest) throws IOException {
        String name = named.annotations().getOrDefault("io.containerd.image.name", "");
        String reference = named.annotations().getOrDefault("org.opencontainers.image.ref.name", "");
        boolean whole = reference.contains("/") || reference.contains(":");
        List<Reference> tags = tags(name.isEmpty() ? whole ? List.of(reference) : List.of() : List.of(name));
        String digest = image.descriptor().digest().toString();
        try (ImageImport making = store.begin()) {
            for (Descriptor layer : image.layers()) {
                blob(making, files.require(path(layer.digest())), layer.digest().toString());
            }
            Digest configuration = image.config().digest();
            making.write(configuration.toString(), files.document(path(configuration)));
            making.write(digest, manifest);
            List<String> names = names(configuration.toString(), tags);
            return new Loaded(making.complete(names, digest, image.descriptor().mediaType(), digest), tags);
        }
    }
}
