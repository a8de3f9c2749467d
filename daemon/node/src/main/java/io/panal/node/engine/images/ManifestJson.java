package io.panal.node.engine.images;

import io.panal.containers.images.LocalImages;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageManifest;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.Platform;
import io.panal.node.engine.formats.JsonBodies;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts image manifests to the JSON of the Engine API. Docker clients since version 29 read an image's size
/// from the manifests.
///
/// The field names are from `OCIDescriptor` and `ImageManifestSummary` in Docker's Engine API 1.52.
public record ManifestJson(LocalImages images) {
    /// The annotation that marks an entry of an image index as an attestation.
    private static final String REFERENCE_TYPE_ANNOTATION = "vnd.docker.reference.type";
    /// The annotation that names the image manifest to which an attestation applies.
    private static final String REFERENCE_DIGEST_ANNOTATION = "vnd.docker.reference.digest";

    /// Returns an image's `Descriptor` field, which describes the index or manifest that the image's names refer
    /// to.
    ObjectNode targetDescriptor(StoredImage image) throws IOException {
        return toJson(images.descriptor(image));
    }

    private static ObjectNode toJson(Descriptor descriptor) {
        ObjectNode node =
                descriptorJson(descriptor.mediaType(), descriptor.digest().toString(), descriptor.size());
        descriptor.platform().ifPresent(platform -> node.set("platform", toJson(platform)));
        if (!descriptor.annotations().isEmpty()) {
            ObjectNode annotations = node.putObject("annotations");
            descriptor.annotations().forEach(annotations::put);
        }
        return node;
    }

    private static ObjectNode descriptorJson(String mediaType, String digest, long size) {
        return JsonBodies.object()
                .put("mediaType", mediaType)
                .put("digest", digest)
                .put("size", size);
    }

    private static ObjectNode toJson(Platform platform) {
        ObjectNode node =
                JsonBodies.object().put("architecture", platform.architecture()).put("os", platform.os());
        return platform.variant().isEmpty() ? node : node.put("variant", platform.variant());
    }

    /// Returns a container's `ImageManifestDescriptor` field, which describes the manifest of the container's
    /// image.
    public static ObjectNode descriptor(ImageStore store, StoredImage image) throws ContainersException {
        ImageManifest manifest = store.manifest(image);
        ObjectNode node = descriptorJson(manifest.mediaType(), manifest.digest(), manifest.sizeBytes());
        node.set("platform", toJson(RequestedPlatforms.platformOf(image)));
        return node;
    }

    /// Returns an image's `Manifests` array: all manifests in the image's index, or the single manifest of an
    /// image without an index. Only one manifest is stored on this host.
    ///
    /// @param users the containers that use the image
    ArrayNode manifestSummaries(StoredImage image, List<Container> users) throws IOException {
        ArrayNode all = JsonBodies.object().putArray("Manifests");
        ImageManifest manifest = images.store().manifest(image);
        byte[] document = images.store().readAll(image.digest());
        Descriptor root = images.descriptor(image);
        if (Manifest.parse(document, root.mediaType()) instanceof Manifest.Index index) {
            for (Descriptor descriptor : index.manifests()) {
                boolean isOwn = descriptor.digest().toString().equals(manifest.digest());
                ObjectNode node = addSummary(all, descriptor, isOwn);
                if (descriptor.annotations().containsKey(REFERENCE_DIGEST_ANNOTATION)) {
                    node.put(
                            "Kind",
                            descriptor
                                            .annotations()
                                            .getOrDefault(REFERENCE_TYPE_ANNOTATION, "")
                                            .startsWith("attestation")
                                    ? "attestation"
                                    : "unknown");
                    node.putObject("AttestationData")
                            .put("For", descriptor.annotations().getOrDefault(REFERENCE_DIGEST_ANNOTATION, ""));
                } else if (isOwn) {
                    putStoredImageData(node, image, manifest, users);
                } else {
                    putImageData(node, descriptor.platform().orElse(Platform.ofHost()), 0, 0);
                }
            }
        } else {
            putStoredImageData(addSummary(all, root, true), image, manifest, users);
        }
        return all;
    }

    /// Appends an entry to an image's `Manifests` array, and returns the entry.
    ///
    /// @param isAvailable whether this host stores the manifest's content
    private static ObjectNode addSummary(ArrayNode all, Descriptor descriptor, boolean isAvailable) {
        ObjectNode node = all.addObject().put("ID", descriptor.digest().toString());
        node.set("Descriptor", toJson(descriptor));
        node.put("Available", isAvailable);
        node.putObject("Size").put("Content", 0).put("Total", 0);
        return node;
    }

    /// Adds the platform and sizes to a manifest summary, and returns the new `ImageData` object.
    ///
    /// @param content the size of the blobs in bytes
    /// @param unpacked the size of the extracted layers in bytes
    private static ObjectNode putImageData(ObjectNode node, Platform platform, long content, long unpacked) {
        node.put("Kind", "image");
        node.putObject("Size").put("Content", content).put("Total", content + unpacked);
        ObjectNode data = node.putObject("ImageData");
        data.set("Platform", toJson(platform));
        data.putArray("Containers");
        data.putObject("Size").put("Unpacked", unpacked);
        return data;
    }

    /// Adds a local image's platform, sizes and container IDs to a manifest summary.
    private void putStoredImageData(ObjectNode node, StoredImage image, ImageManifest manifest, List<Container> users)
            throws IOException {
        long content = manifest.sizeBytes() + images.store().readConfigurationJson(image).length;
        for (ImageLayer layer : images.store().layers(image)) {
            content += layer.sizeBytes();
        }
        ObjectNode data = putImageData(node, RequestedPlatforms.platformOf(image), content, image.sizeBytes());
        users.forEach(user -> data.withArrayProperty("Containers").add(user.id()));
    }
}
