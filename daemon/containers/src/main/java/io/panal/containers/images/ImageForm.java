package io.panal.containers.images;

import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.MediaType;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The output format in which an image is published: layer compression, annotations and media types. None of these
/// changes the image ID.
///
/// @param hasDockerTypes whether the documents use Docker's media types instead of OCI's
public record ImageForm(LayerCompression packing, List<Annotation> annotations, boolean hasDockerTypes) {
    /// The default format for publishing an image: gzip layers, OCI media types and no annotations.
    public static final ImageForm DEFAULT = new ImageForm(LayerCompression.DEFAULT, List.of(), false);

    public ImageForm {
        annotations = List.copyOf(annotations);
    }

    /// The part of an image that holds an annotation: a manifest, an index, or the descriptor that refers to
    /// either.
    public enum AnnotationTarget {
        /// Annotates one platform's image manifest.
        MANIFEST,
        /// Annotates the index entry that refers to a manifest.
        MANIFEST_DESCRIPTOR,
        /// Annotates the multi-platform image index.
        INDEX,
        /// Annotates the descriptor that refers to the image index.
        INDEX_DESCRIPTOR
    }

    /// An OCI annotation to add to a published image.
    ///
    /// @param platform the platform whose image is annotated; empty for all platforms
    public record Annotation(AnnotationTarget place, Optional<Platform> platform, String name, String value) {}

    /// Returns the annotations for one part of an image. A platform's annotation overrides a general annotation of
    /// the same name.
    public Map<String, String> annotations(AnnotationTarget place, Optional<Platform> platform) {
        Map<String, String> chosen = new TreeMap<>();
        for (Optional<Platform> requested : List.of(Optional.<Platform>empty(), platform)) {
            annotations.stream()
                    .filter(annotation ->
                            annotation.place() == place && annotation.platform().equals(requested))
                    .forEach(annotation -> chosen.put(annotation.name(), annotation.value()));
        }
        return chosen;
    }

    /// Returns whether any annotation targets the given part of the image.
    public boolean annotates(AnnotationTarget place) {
        return annotations.stream().anyMatch(annotation -> annotation.place() == place);
    }

    /// Converts images to this format, and stores the result under the given name.
    ///
    /// @param images the images by platform, beginning with the image that runs on this host
    /// @param isIndexed whether to create an index; otherwise there must be only one image
    public StoredImage store(ImageStore store, Map<Platform, StoredImage> images, boolean isIndexed, String name)
            throws IOException {
        try (ImageImport imageImport = store.beginImport()) {
            List<StoredImage> members = new ArrayList<>();
            for (var image : images.entrySet()) {
                members.add(imageImport.createImage(
                        packing.convertLayers(store, imageImport, image.getValue()),
                        store.readConfigurationJson(image.getValue()),
                        isIndexed ? List.of() : List.of(name),
                        manifest -> applyToManifest(manifest, image.getKey())));
            }
            return isIndexed
                    ? imageImport.createIndex(
                            members, List.of(name), index -> applyToIndex(index, List.copyOf(images.keySet())))
                    : members.getFirst();
        }
    }

    /// Adds the requested annotations to a manifest in place, and switches to Docker's media types if requested.
    private void applyToManifest(ObjectNode manifest, Platform platform) {
        annotate(manifest, AnnotationTarget.MANIFEST, Optional.of(platform));
        if (hasDockerTypes) {
            manifest.put("mediaType", MediaType.DOCKER_MANIFEST);
            manifest.withObjectProperty("config").put("mediaType", MediaType.DOCKER_CONFIG);
            for (JsonNode layer : manifest.path("layers")) {
                ((ObjectNode) layer)
                        .put(
                                "mediaType",
                                ImageLayer.dockerType(layer.path("mediaType").asString()));
            }
        }
    }

    /// Adds the requested annotations to an image index and its entries, and switches to Docker's media type if
    /// requested.
    private void applyToIndex(ObjectNode index, List<Platform> platforms) {
        annotate(index, AnnotationTarget.INDEX, Optional.empty());
        for (int i = 0; i < platforms.size(); i++) {
            annotate(
                    (ObjectNode) index.path("manifests").path(i),
                    AnnotationTarget.MANIFEST_DESCRIPTOR,
                    Optional.of(platforms.get(i)));
        }
        if (hasDockerTypes) {
            index.put("mediaType", MediaType.DOCKER_LIST);
        }
    }

    /// Adds the annotations for the given target and platform to the JSON of a manifest, index or descriptor.
    public void annotate(ObjectNode node, AnnotationTarget place, Optional<Platform> platform) {
        annotations(place, platform)
                .forEach((name, value) -> node.withObjectProperty("annotations").put(name, value));
    }
}
