package io.panal.containers.images;

import io.panal.containers.store.Compression;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageManifest;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Implements `docker save`: writes images to an archive that is an OCI layout and that every `docker load` can
/// read.
///
/// Gzip layers are decompressed, so that the layer digests equal the diff IDs in the image's configuration.
///
/// Source: moby's `image/tarexport/save.go` as of Docker 25.
public final class ArchiveSave {
    private final ImageStore store;
    /// Writes the output archive of `docker save`.
    private final TarWriter tar;
    /// The blobs already in the archive, so that shared layers are written once.
    private final Set<String> writtenDigests = new HashSet<>();
    /// The descriptors collected for the archive's `index.json`.
    private final ArrayNode manifests = JsonMapper.shared().createArrayNode();
    /// The entries collected for the archive's `manifest.json`.
    private final ArrayNode dockerManifest = JsonMapper.shared().createArrayNode();
    /// The content of the legacy `repositories` file: each image's top layer, by name and tag.
    private final ObjectNode repositories = JsonMapper.shared().createObjectNode();

    private ArchiveSave(ImageStore store, TarWriter tar) {
        this.store = store;
        this.tar = tar;
    }

    /// An image to write to an archive.
    ///
    /// @param tags the tags to record for the image in the archive
    public record TaggedImage(StoredImage image, List<Reference> tags) {
        public TaggedImage {
            tags = List.copyOf(tags);
        }
    }

    /// Writes the images to a tar stream in the format of `docker save`. Shared layers are written only once.
    public static void save(ImageStore store, List<TaggedImage> images, OutputStream out) throws IOException {
        ArchiveSave save = new ArchiveSave(store, new TarWriter(out));
        save.writeDirectory("blobs");
        save.writeDirectory("blobs/sha256");
        for (TaggedImage image : images) {
            save.writeImage(image);
        }
        save.finish();
    }

    /// Writes an archive like [#save] for one image without an index, but keeps the manifest and the layers
    /// exactly as stored.
    ///
    /// @param annotations the annotations for the manifest's descriptor
    public static void saveWithStoredLayers(
            ImageStore store, TaggedImage tagged, Map<String, String> annotations, OutputStream out)
            throws IOException {
        ArchiveSave save = new ArchiveSave(store, new TarWriter(out));
        save.writeDirectory("blobs");
        save.writeDirectory("blobs/sha256");
        save.writeStoredBlobs(tagged.image());
        save.addToIndexes(tagged, store.manifest(tagged.image()), store.layers(tagged.image()));
        for (JsonNode descriptor : save.manifests) {
            annotations.forEach((name, value) ->
                    ((ObjectNode) descriptor).withObjectProperty("annotations").put(name, value));
        }
        save.finish();
    }

    /// Writes one image's stored blobs and an `index.json` to a tar stream, so that loading preserves the digest.
    ///
    /// @param mediaType the media type of the image's manifest or index
    public static void saveUnchanged(ImageStore store, StoredImage image, String mediaType, OutputStream out)
            throws IOException {
        ArchiveSave save = new ArchiveSave(store, new TarWriter(out));
        save.writeStoredBlobs(image);
        long sizeBytes = store.size(image.digest()).orElseThrow();
        fillDescriptor(save.manifests.addObject(), mediaType, image.digest(), sizeBytes);
        save.writeIndex();
        save.tar.finish();
    }

    /// Copies an image's index, manifest, configuration and layers to the archive unchanged.
    private void writeStoredBlobs(StoredImage image) throws IOException {
        Set<String> blobs = new TreeSet<>(List.of(
                image.digest(),
                store.manifest(image).digest(),
                image.configuration().id()));
        store.layers(image).forEach(layer -> blobs.add(layer.digest()));
        for (String digest : blobs) {
            try (InputStream in = store.open(digest, 0)) {
                writeFile(blobPath(digest), store.size(digest).orElseThrow(), in);
            }
        }
    }

    /// Adds a root-owned directory entry to the tar archive.
    private void writeDirectory(String name) throws IOException {
        tar.add(TarEntry.directory(name, 0755, TarEntry.Owner.ROOT, Instant.EPOCH));
    }

    /// Adds a root-owned file to the tar archive.
    private void writeFile(String name, byte[] content) throws IOException {
        writeFile(name, content.length, new ByteArrayInputStream(content));
    }

    /// Streams a root-owned file into the tar archive.
    private void writeFile(String name, long sizeBytes, InputStream content) throws IOException {
        tar.add(TarEntry.file(name, 0644, TarEntry.Owner.ROOT, Instant.EPOCH, sizeBytes), content);
    }

    /// Returns a blob's path in an OCI layout, such as `blobs/sha256/HEX`.
    private static String blobPath(String digest) {
        return "blobs/" + digest.replace(':', '/');
    }

    /// Writes an image's layers, configuration and a new manifest to the archive, and records the tags.
    private void writeImage(TaggedImage tagged) throws IOException {
        StoredImage image = tagged.image();
        byte[] configuration = store.readConfigurationJson(image);
        List<ImageLayer> layers = new ArrayList<>();
        for (ImageLayer layer : store.layers(image)) {
            layers.add(writeLayer(layer));
        }
        writeBlobOnce(image.configuration().id(), configuration, image.createdAt());
        byte[] manifest = createManifest(image.configuration().id(), configuration.length, layers);
        String digest = Digest.of(manifest).toString();
        writeBlobOnce(digest, manifest, Instant.EPOCH);
        addToIndexes(tagged, new ImageManifest(MediaType.OCI_MANIFEST, digest, manifest.length), layers);
    }

    /// Records an image and its tags for the archive's `index.json`, `repositories` and `manifest.json`.
    private void addToIndexes(TaggedImage tagged, ImageManifest manifest, List<ImageLayer> layers) {
        if (tagged.tags().isEmpty()) {
            fillDescriptor(manifests.addObject(), manifest.mediaType(), manifest.digest(), manifest.sizeBytes());
        }
        for (Reference tag : tagged.tags()) {
            ObjectNode one = manifests.addObject();
            fillDescriptor(one, manifest.mediaType(), manifest.digest(), manifest.sizeBytes());
            String name = tag.tag().orElse("latest");
            one.putObject("annotations")
                    .put("io.containerd.image.name", tag.toString())
                    .put("org.opencontainers.image.ref.name", name);
            String top = layers.isEmpty() ? "" : layers.getLast().digest();
            repositories.withObjectProperty(tag.familiarName()).put(name, top.replaceFirst("^sha256:", ""));
        }
        addToDockerManifest(tagged, layers);
    }

    /// Adds the image to `manifest.json`, which older programs read.
    private void addToDockerManifest(TaggedImage tagged, List<ImageLayer> layers) {
        ObjectNode one = dockerManifest.addObject();
        one.put("Config", blobPath(tagged.image().configuration().id()));
        if (tagged.tags().isEmpty()) {
            one.putNull("RepoTags");
        } else {
            ArrayNode tags = one.putArray("RepoTags");
            tagged.tags().forEach(tag -> tags.add(tag.familiar()));
        }
        ArrayNode paths = one.putArray("Layers");
        ObjectNode sources = JsonMapper.shared().createObjectNode();
        for (ImageLayer layer : layers) {
            paths.add(blobPath(layer.digest()));
            fillDescriptor(sources.putObject(layer.unpacked()), layer.mediaType(), layer.digest(), layer.sizeBytes());
        }
        one.set("LayerSources", sources);
    }

    /// Adds a blob to the archive, unless that digest was already written.
    private void writeBlobOnce(String digest, byte[] content, Instant modified) throws IOException {
        if (writtenDigests.add(digest)) {
            tar.add(
                    TarEntry.file(blobPath(digest), 0644, TarEntry.Owner.ROOT, modified, content.length),
                    new ByteArrayInputStream(content));
        }
    }

    /// Writes a layer to the archive once, decompressing gzip.
    ///
    /// @return the layer's digest, media type and size in the archive
    private ImageLayer writeLayer(ImageLayer layer) throws IOException {
        Compression compression = store.compression(layer.digest());
        boolean zipped = compression == Compression.GZIP;
        long size = zipped ? measureUncompressedSize(layer) : layer.sizeBytes();
        ImageLayer plain = zipped
                ? new ImageLayer(MediaType.OCI_LAYER, layer.unpacked(), layer.unpacked(), size)
                : new ImageLayer(compression.mediaType(), layer.digest(), layer.unpacked(), size);
        if (writtenDigests.add(plain.digest())) {
            try (InputStream in = open(layer, zipped)) {
                writeFile(blobPath(plain.digest()), size, in);
            }
        }
        return plain;
    }

    /// Opens a stored layer for reading, and decompresses gzip if `zipped`.
    private InputStream open(ImageLayer layer, boolean zipped) throws IOException {
        InputStream blob = store.open(layer.digest(), 0);
        return zipped ? new GZIPInputStream(blob, 1 << 16) : blob;
    }

    /// Returns a gzip layer's uncompressed bytes by reading the whole layer, because a tar header needs the size
    /// before the content.
    private long measureUncompressedSize(ImageLayer layer) throws IOException {
        try (InputStream in = open(layer, true)) {
            return in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /// Builds an OCI image manifest as JSON.
    ///
    /// @param configuration the digest of the image's configuration
    /// @param sizeBytes the configuration's size
    private static byte[] createManifest(String configuration, long sizeBytes, List<ImageLayer> layers) {
        ObjectNode manifest = JsonMapper.shared().createObjectNode();
        manifest.put("schemaVersion", 2);
        manifest.put("mediaType", MediaType.OCI_MANIFEST);
        fillDescriptor(manifest.putObject("config"), MediaType.OCI_CONFIG, configuration, sizeBytes);
        ArrayNode all = manifest.putArray("layers");
        layers.forEach(layer -> fillDescriptor(all.addObject(), layer.mediaType(), layer.digest(), layer.sizeBytes()));
        return JsonMapper.shared().writeValueAsBytes(manifest);
    }

    /// Sets the three required fields of an OCI descriptor in `node`.
    private static void fillDescriptor(ObjectNode node, String mediaType, String digest, long sizeBytes) {
        node.put("mediaType", mediaType);
        node.put("digest", digest);
        node.put("size", sizeBytes);
    }

    /// Writes the OCI layout's `index.json`, which lists all saved images.
    private void writeIndex() throws IOException {
        ObjectNode index = JsonMapper.shared().createObjectNode();
        index.put("schemaVersion", 2);
        index.put("mediaType", MediaType.OCI_INDEX);
        index.set("manifests", manifests);
        writeFile("index.json", JsonMapper.shared().writeValueAsBytes(index));
    }

    /// Writes the archive's metadata files, such as `index.json` and `manifest.json`, and ends the tar stream.
    private void finish() throws IOException {
        writeIndex();
        writeFile("manifest.json", JsonMapper.shared().writeValueAsBytes(dockerManifest));
        writeFile("oci-layout", "{\"imageLayoutVersion\": \"1.0.0\"}".getBytes(StandardCharsets.UTF_8));
        if (!repositories.isEmpty()) {
            writeFile("repositories", JsonMapper.shared().writeValueAsBytes(repositories));
        }
        tar.finish();
    }
}
