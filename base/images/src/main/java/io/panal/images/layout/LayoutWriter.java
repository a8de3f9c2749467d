package io.panal.images.layout;

import io.panal.api.Hashes;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Digest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.json.JsonMapper;

/// Writes a single-layer image as an OCI image layout into an empty directory: first the layer, then the
/// configuration, then the manifest and the index.
public final class LayoutWriter {
    /// The root directory of the OCI image layout being written.
    private final Path directory;

    /// Creates a writer for an OCI image layout in `directory`, and creates the directory for blobs.
    public LayoutWriter(Path directory) throws IOException {
        this.directory = directory;
        Files.createDirectories(directory.resolve("blobs/sha256"));
    }

    /// Identifies a layer that has been written to the layout.
    ///
    /// @param blob the descriptor of the compressed layer
    /// @param diffId the digest of the uncompressed tar
    public record Layer(Descriptor blob, Digest diffId) {}

    /// Compresses a tar stream with gzip, and stores the result as a layer blob. Equal tars give equal layers.
    public Layer writeLayer(InputStream tar) throws IOException {
        Path draft = Files.createTempFile(directory, "layer", "");
        MessageDigest plain = Hashes.sha256();
        MessageDigest packed = Hashes.sha256();
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(draft), 1 << 16);
                OutputStream gzip = new QuickGzip(new DigestOutputStream(file, packed));
                OutputStream sink = new DigestOutputStream(gzip, plain)) {
            tar.transferTo(sink);
        }
        Descriptor blob =
                new Descriptor(MediaType.OCI_LAYER_GZIP, Digest.fromSha256Hash(packed.digest()), Files.size(draft));
        Files.move(draft, OciLayout.blobPath(directory, blob.digest()), StandardCopyOption.REPLACE_EXISTING);
        return new Layer(blob, Digest.fromSha256Hash(plain.digest()));
    }

    /// Compresses with gzip's fastest level. The built images stay on the host, so speed matters more than a tenth
    /// of the size.
    private static final class QuickGzip extends GZIPOutputStream {
        QuickGzip(OutputStream out) throws IOException {
            super(out, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /// Completes the image by writing the configuration, the manifest and the index.
    ///
    /// @param config the fields of the OCI image configuration; `rootfs` is added
    /// @param annotations the annotations of the manifest
    public OciLayout finish(Layer layer, Map<String, Object> config, Map<String, String> annotations)
            throws IOException {
        Map<String, Object> whole = new LinkedHashMap<>(config);
        Map<String, Object> files = new LinkedHashMap<>();
        files.put("type", "layers");
        files.put("diff_ids", List.of(layer.diffId.toString()));
        whole.put("rootfs", files);
        Descriptor configuration = writeJsonBlob(MediaType.OCI_CONFIG, whole);
        Map<String, Object> manifest = new LinkedHashMap<>();
        manifest.put("schemaVersion", 2);
        manifest.put("mediaType", MediaType.OCI_MANIFEST);
        manifest.put("config", json(configuration));
        manifest.put("layers", List.of(json(layer.blob)));
        manifest.put("annotations", annotations);
        Descriptor image = writeJsonBlob(MediaType.OCI_MANIFEST, manifest);
        Files.writeString(directory.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        Map<String, Object> index = new LinkedHashMap<>();
        index.put("schemaVersion", 2);
        index.put("mediaType", MediaType.OCI_INDEX);
        index.put("manifests", List.of(json(image)));
        Files.writeString(directory.resolve("index.json"), serialize(index));
        return OciLayout.open(directory);
    }

    /// Serializes a document, stores the result under the digest, and returns the descriptor.
    private Descriptor writeJsonBlob(String mediaType, Map<String, Object> json) throws IOException {
        byte[] bytes = serialize(json).getBytes(StandardCharsets.UTF_8);
        Descriptor blob = Descriptor.of(mediaType, bytes);
        Files.write(OciLayout.blobPath(directory, blob.digest()), bytes);
        return blob;
    }

    /// Returns an OCI descriptor's media type, digest and size as JSON fields.
    private static Map<String, Object> json(Descriptor descriptor) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("mediaType", descriptor.mediaType());
        fields.put("digest", descriptor.digest().toString());
        fields.put("size", descriptor.size());
        return fields;
    }

    /// Converts the map to a JSON string.
    private static String serialize(Map<String, Object> json) {
        return JsonMapper.shared().writeValueAsString(json);
    }
}
