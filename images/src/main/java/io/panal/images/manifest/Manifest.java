package io.panal.images.manifest;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;

/// The target of a tag: one image, or an index of images for several platforms.
public sealed interface Manifest {
    /// Larger manifests are refused, as in other registries.
    int LARGEST_BYTES = 4 << 20;

    /// The original bytes, whose digest names the manifest.
    Bytes bytes();

    /// Its type, digest and size.
    Descriptor descriptor();

    /// The manifest to which it is attached (OCI `subject`), if any.
    Optional<Descriptor> subject();

    /// The type of the attachment; empty if it does not say.
    String artifactType();

    /// One image (or artifact): its configuration, and its layers from bottom to top.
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

    /// Images by platform.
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

        /// The image that fits the platform best.
        public Optional<Descriptor> bestMatch(Platform requested) {
            return requested.best(manifests, Descriptor::platform);
        }
    }

    /// Reads a manifest. Its own `mediaType` takes precedence over the header's.
    ///
    /// @param contentType the content type of the response or request that contained it; empty if there was none
    /// @throws IOException if it is not a supported manifest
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

    private static List<Descriptor> descriptors(JsonNode array) throws IOException {
        List<Descriptor> descriptors = new ArrayList<>();
        for (JsonNode one : array) {
            descriptors.add(Descriptor.read(one));
        }
        return descriptors;
    }
}
