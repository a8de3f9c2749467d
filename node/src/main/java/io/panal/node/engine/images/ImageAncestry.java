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

/// Finds images' parents: a parent is an image whose history is the beginning of the child's, as the classic builder
/// creates them.
///
/// Images built with BuildKit have no parents, nor do the steps in its cache.
final class ImageAncestry {
    /// Images by their history.
    private final Map<String, ImageJson.NamedImage> images = new HashMap<>();
    /// For each image, a name for its history up to each step.
    private final Map<String, List<String>> steps = new HashMap<>();
    private final Set<String> parents = new HashSet<>();

    private final Set<String> cached = new HashSet<>();
    private final Map<String, ImageJson.NamedImage> imagesById = new HashMap<>();
    /// For each image, the id that its last commit has recorded, because several images can have one history.
    private final Map<String, String> recordedParents = new HashMap<>();

    ImageAncestry(ImageStore store, List<ImageJson.NamedImage> all) throws ContainersException {
        for (ImageJson.NamedImage each : all) {
            JsonNode configuration = configuration(store, each);
            JsonNode history = configuration.path("history");
            imagesById.put(id(each), each);
            recordedParents.put(id(each), configuration.path("parent").asString(""));
            if (history.path(history.size() - 1).path("comment").asString("").equals(BuildHistory.CACHED)) {
                cached.add(id(each));
            }
            List<String> imageSteps = historyDigests(history);
            steps.put(id(each), imageSteps);
            if (!imageSteps.isEmpty()) {
                images.putIfAbsent(imageSteps.getLast(), each);
            }
        }
        all.forEach(each -> parent(each).map(ImageAncestry::id).ifPresent(parents::add));
    }

    private static String id(ImageJson.NamedImage image) {
        return image.image().configuration().id();
    }

    private static List<String> historyDigests(JsonNode history) {
        List<String> steps = new ArrayList<>();
        String before = "";
        for (JsonNode step : history) {
            before = Digest.of(before + step).toString();
            steps.add(before);
        }
        return steps;
    }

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

    /// Whether BuildKit created the image.
    boolean isFromBuildKit(ImageJson.NamedImage image) {
        return cached.contains(id(image));
    }

    /// Returns the image after each step of a history, newest first; empty for steps whose image is not stored
    /// here.
    List<Optional<ImageJson.NamedImage>> lineage(ImageJson.NamedImage image) {
        List<Optional<ImageJson.NamedImage>> line = new ArrayList<>();
        boolean isCached = isFromBuildKit(image);
        for (String step : steps.getOrDefault(id(image), List.of()).reversed()) {
            Optional<ImageJson.NamedImage> ancestor = isCached ? Optional.empty() : ancestorAt(step, image);
            line.add(line.isEmpty() ? Optional.of(image) : ancestor);
        }
        return line;
    }

    private Optional<ImageJson.NamedImage> ancestorAt(String step, ImageJson.NamedImage image) {
        String recorded = recordedParents.getOrDefault(id(image), "");
        List<String> recordedSteps = steps.getOrDefault(recorded, List.of());
        boolean isRecorded = !recordedSteps.isEmpty() && recordedSteps.getLast().equals(step);
        return Optional.ofNullable(isRecorded ? imagesById.get(recorded) : images.get(step));
    }

    Optional<ImageJson.NamedImage> parent(ImageJson.NamedImage image) {
        return lineage(image).stream().skip(1).flatMap(Optional::stream).findFirst();
    }

    /// Whether another image is based on this one.
    boolean hasChildren(ImageJson.NamedImage image) {
        return parents.contains(id(image));
    }
}
