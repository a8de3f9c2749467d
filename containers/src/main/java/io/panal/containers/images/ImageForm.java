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

/// The form in which an image is published: compression, annotations and media types. None changes its id.
///
/// @param hasDockerTypes whether its documents have Docker's media types instead of OCI's
public record ImageForm(LayerCompression packing, List<Annotation> annotations, boolean hasDockerTypes) {
    public static final ImageForm DEFAULT = new ImageForm(LayerCompression.DEFAULT, List.of(), false);

    public ImageForm {
        annotations = List.copyOf(annotations);
    }

    /// What carries an annotation. A descriptor is the reference to a document.
    public enum AnnotationTarget {
        MANIFEST,
        MANIFEST_DESCRIPTOR,
        INDEX,
        INDEX_DESCRIPTOR
    }

    /// @param platform empty for the images of all platforms
    public record Annotation(AnnotationTarget place, Optional<Platform> platform, String name, String value) {}

    /// The annotations of a place; one for the platform replaces one for all.
    public Map<String, String> annotations(AnnotationTarget place, Optional<Platform> platform) {
        Map<String, String> chosen = new TreeMap<>();
        for (Optional<Platform> requested : List.of(Optional.<Platform>empty(), platform)) {
            annotations.stream()
                    .filter(annotation -> annotation.place() == place && annotation.platform().equals(requested))
                    .forEach(annotation -> chosen.put(annotation.name(), annotation.value()));
        }
        return chosen;
    }

    public boolean annotates(AnnotationTarget place) {
        return annotations.stream().anyMatch(annotation -> annotation.place() == place);
    }

    /// Stores images in this form.
    ///
    /// @param images the images, by platform; the first is the one that runs here
    /// @param isIndexed whether an index lists them; otherwise there must be only one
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
                    ? imageImport.createIndex(members, List.of(name), index -> applyToIndex(index, List.copyOf(images.keySet())))
                    : members.getFirst();
        }
    }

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

    /// Adds the annotations of a place to a document or a descriptor.
    public void annotate(ObjectNode node, AnnotationTarget place, Optional<Platform> platform) {
        annotations(place, platform)
                .forEach((name, value) -> node.withObjectProperty("annotations").put(name, value));
    }
}
