package io.panal.node.engine.images;

import io.panal.builder.dockerfile.BuildHistory;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageStore;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.reference.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Finds the parents of images. A parent is an image whose history is a prefix of the child's history, as the
/// classic builder produces.
///
/// Images built with BuildKit have no parents, nor do the steps in BuildKit's cache.
final class ImageAncestry {
    /// The stored images, by the digest of the complete history.
    private final Map<String, ImageJson.NamedImage> imagesByHistory = new HashMap<>();
    /// Maps each image ID to the digests of all prefixes of the image's history, shortest first.
    private final Map<String, List<String>> historyDigestsById = new HashMap<>();
    /// The IDs of the images that have a child image.
    private final Set<String> parentIds = new HashSet<>();

    /// The IDs of the images that BuildKit created, which have no parents.
    private final Set<String> buildKitImageIds = new HashSet<>();
    private final Map<String, ImageJson.NamedImage> imagesById = new HashMap<>();
    /// Maps each image ID to the parent ID that the last commit has recorded. Needed because several images can
    /// have the same history.
    private final Map<String, String> recordedParents = new HashMap<>();

    ImageAncestry(ImageStore store, List<ImageJson.NamedImage> allImages) throws ContainersException {
        for (ImageJson.NamedImage image : allImages) {
            JsonNode configuration = configuration(store, image);
            JsonNode history = configuration.path("history");
            imagesById.put(id(image), image);
            recordedParents.put(id(image), configuration.path("parent").asString(""));
            if (history.path(history.size() - 1).path("comment").asString("").equals(BuildHistory.BUILDKIT_COMMENT)) {
                buildKitImageIds.add(id(image));
            }
            List<String> imageSteps = historyDigests(history);
            historyDigestsById.put(id(image), imageSteps);
            if (!imageSteps.isEmpty()) {
                imagesByHistory.putIfAbsent(imageSteps.getLast(), image);
            }
        }
        allImages.forEach(image -> parent(image).map(ImageAncestry::id).ifPresent(parentIds::add));
    }

    private static String id(ImageJson.NamedImage image) {
        return image.image().configuration().id();
    }

    /// Returns a chained digest for each step of a history, which identifies the history up to that step.
    private static List<String> historyDigests(JsonNode history) {
        List<String> steps = new ArrayList<>();
        String before = "";
        for (JsonNode step : history) {
            before = Digest.of(before + step).toString();
            steps.add(before);
        }
        return steps;
    }

    /// Reads an image's config JSON; a missing node if the image was removed or is damaged.
    private static JsonNode configuration(ImageStore store, ImageJson.NamedImage image) throws ContainersException {
        try {
            return ConfigurationDocument.read(store.readConfigurationJson(image.image()));
        } catch (ContainersException failed) {
            if (failed.reason() == ContainersException.Reason.UNAVAILABLE) {
                throw failed;
            }
            // The image has been removed or damaged meanwhile, which must not fail requests about others.
            return MissingNode.getInstance();
        }
    }

    /// Returns whether BuildKit created the image, according to the last entry of the image's history.
    boolean isFromBuildKit(ImageJson.NamedImage image) {
        return buildKitImageIds.contains(id(image));
    }

    /// Returns the image that resulted from each step of an image's history, newest first. An element is empty if
    /// that step's image is not stored on this host.
    List<Optional<ImageJson.NamedImage>> lineage(ImageJson.NamedImage image) {
        List<Optional<ImageJson.NamedImage>> line = new ArrayList<>();
        boolean isCached = isFromBuildKit(image);
        for (String step : historyDigestsById.getOrDefault(id(image), List.of()).reversed()) {
            Optional<ImageJson.NamedImage> ancestor = isCached ? Optional.empty() : ancestorAt(step, image);
            line.add(line.isEmpty() ? Optional.of(image) : ancestor);
        }
        return line;
    }

    /// Finds the ancestor of `image` that an earlier build step has produced. `step` is the digest of the history
    /// up to that step. Among several matches, the recorded parent wins.
    private Optional<ImageJson.NamedImage> ancestorAt(String step, ImageJson.NamedImage image) {
        String recorded = recordedParents.getOrDefault(id(image), "");
        List<String> recordedSteps = historyDigestsById.getOrDefault(recorded, List.of());
        boolean isRecorded = !recordedSteps.isEmpty() && recordedSteps.getLast().equals(step);
        return Optional.ofNullable(isRecorded ? imagesById.get(recorded) : imagesByHistory.get(step));
    }

    /// Returns the image's nearest ancestor that is stored on this host.
    Optional<ImageJson.NamedImage> parent(ImageJson.NamedImage image) {
        return lineage(image).stream().skip(1).flatMap(Optional::stream).findFirst();
    }

    /// Returns whether the image is the parent of another stored image.
    boolean hasChildren(ImageJson.NamedImage image) {
        return parentIds.contains(id(image));
    }
}
