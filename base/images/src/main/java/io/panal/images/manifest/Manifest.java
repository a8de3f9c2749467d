package io.panal.images.manifest;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;

/// A parsed OCI or Docker manifest, which a tag refers to: either one image, or an index of images for several
/// platforms.
public sealed interface Manifest {
    /// The maximum size of a manifest, as in other registries.
    int LARGEST_BYTES = 4 << 20;

    /// Returns the manifest's original bytes, whose digest identifies the manifest.
    Bytes bytes();

    /// Returns the media type, digest and size of this manifest.
    Descriptor descriptor();

    /// Returns the manifest to which this manifest is attached (OCI `subject`), if any.
    Optional<Descriptor> subject();

    /// Returns the OCI `artifactType`, which for an image defaults to the configuration's media type; empty if an
    /// index declares none.
    String artifactType();

    /// The manifest of one image or artifact: the configuration, and the layers from bottom to top.
    record Image(
            Bytes bytes,
            Descriptor descriptor,
            Optional<Descriptor> subject,
            String artifactType,
            Descriptor config,
            List<Descriptor> layers)
            implements Manifest {
        public Image {
            layers = List.copyOf(layers);
        }
    }

    /// An OCI image index or Docker manifest list, which names a manifest for each platform.
    record Index(
            Bytes bytes,
            Descriptor descriptor,
            Optional<Descriptor> subject,
            String artifactType,
            List<Descriptor> manifests)
            implements Manifest {
        public Index {
            manifests = List.copyOf(manifests);
        }

        /// Returns the manifest that best fits the requested platform; empty if the platform can run none of
        /// the images.
        public Optional<Descriptor> bestMatch(Platform requested) {
            return requested.best(manifests, Descriptor::platform);
        }
    }

    /// Parses a manifest or an index. The document's own `mediaType` takes precedence over `contentType`.
    ///
    /// @param contentType the `Content-Type` of the response or request that contained the manifest; empty if
    ///     unknown
    /// @throws IOException if the bytes are not a supported manifest
    static Manifest parse(byte[] bytes, String contentType) throws IOException {
        JsonNode json = parseJsonObject(bytes);
        String inner = json.path("mediaType").asString("");
        String type = inner.isEmpty() ? inferMediaType(json, contentType) : inner;
        JsonNode about = json.path("subject");
        Optional<Descriptor> subject = about.isObject() ? Optional.of(Descriptor.read(about)) : Optional.empty();
        Descriptor self = new Descriptor(
                type, Digest.of(bytes), bytes.length, Optional.empty(), false, Descriptor.annotationsOf(json));
        String artifactType = json.path("artifactType").asString("");
        if (MediaType.isIndex(type)) {
            return new Index(Bytes.copyOf(bytes), self, subject, artifactType, descriptors(json.path("manifests")));
        }
        if (MediaType.isManifest(type)) {
            Descriptor config = Descriptor.read(json.path("config"));
            String kind = artifactType.isEmpty() ? config.mediaType() : artifactType;
            return new Image(Bytes.copyOf(bytes), self, subject, kind, config, descriptors(json.path("layers")));
        }
        throw new IOException(
                json.path("schemaVersion").asInt(0) == 1
                        ? "Docker Image manifest version 2, schema 1 is not supported: push the image again with a current client"
                        : "unsupported manifest media type: " + (type.isEmpty() ? "none" : type));
    }

    /// Parses an untrusted manifest within the size limits; throws unless the result is a JSON object.
    private static JsonNode parseJsonObject(byte[] bytes) throws IOException {
        try {
            JsonNode json = LimitedJson.read("the manifest", bytes, LARGEST_BYTES);
            if (json.isObject()) {
                return json;
            }
        } catch (StreamConstraintsException large) {
            throw new IOException(large.getOriginalMessage(), large);
        } catch (JacksonException wrong) {
            throw new IOException("manifest is not JSON: " + wrong.getOriginalMessage(), wrong);
        }
        throw new IOException("manifest is not a JSON object");
    }

    /// Determines the type of a manifest without `mediaType`, from the `Content-Type` or else from the fields.
    private static String inferMediaType(JsonNode json, String contentType) {
        String plain = contentType.split(";", 2)[0].trim();
        if (MediaType.MANIFESTS.contains(plain)) {
            return plain;
        }
        // In OCI manifests mediaType is optional; their fields show the type.
        if (json.path("manifests").isArray()) {
            return MediaType.OCI_INDEX;
        }
        return json.path("layers").isArray() && json.path("schemaVersion").asInt(0) == 2
                ? MediaType.OCI_MANIFEST
                : plain;
    }

    /// Parses a JSON array of OCI descriptors, such as `layers`.
    private static List<Descriptor> descriptors(JsonNode array) throws IOException {
        List<Descriptor> descriptors = new ArrayList<>();
        for (JsonNode one : array) {
            descriptors.add(Descriptor.read(one));
        }
        return descriptors;
    }
}
