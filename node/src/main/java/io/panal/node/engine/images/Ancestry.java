package io.panal.node.engine.images;

import io.panal.containers.build.BuildHistory;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.reference.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Finds images' parents: a parent is an image whose history is the beginning of the child's, as the classic builder
/// creates them.
///
/// Images built with BuildKit have no parents, nor do the steps in its cache.
final class Ancestry {
    /// Images by their history.
    private final Map<String, ImageJson.Shown> images = new HashMap<>();
    /// For each image, a name for its history up to each step.
    private final Map<String, List<String>> steps = new HashMap<>();
    private final Set<String> parents = new HashSet<>();

    Ancestry(List<ImageJson.Shown> all) {
        for (ImageJson.Shown each : all) {
            List<String> own = steps(each);
            steps.put(id(each), own);
            if (!own.isEmpty()) {
                images.putIfAbsent(own.getLast(), each);
            }
        }
        all.forEach(each -> parent(each).map(Ancestry::id).ifPresent(parents::add));
    }

    private static String id(ImageJson.Shown image) {
        return image.image().configuration().id();
    }

    private static List<String> steps(ImageJson.Shown image) {
        List<String> steps = new ArrayList<>();
        String before = "";
        for (JsonNode step : history(image)) {
            before = Digest.of(before + step).toString();
            steps.add(before);
        }
        return steps;
    }

    private static JsonNode history(ImageJson.Shown image) {
        return ConfigurationDocument.read(image.image().configuration().source().getBytes(StandardCharsets.UTF_8))
                .path("history");
    }

    /// Whether BuildKit created the image.
    static boolean isCached(ImageJson.Shown image) {
        JsonNode history = history(image);
        return history.path(history.size() - 1).path("comment").asString("").equals(BuildHistory.CACHED);
    }

    /// Returns the image after each step of a history, newest first; empty for steps whose image is not stored
    /// here.
    List<Optional<ImageJson.Shown>> line(ImageJson.Shown image) {
        List<Optional<ImageJson.Shown>> line = new ArrayList<>();
        boolean isCached = isCached(image);
        for (String step : steps.getOrDefault(id(image), List.of()).reversed()) {
            line.add(
                    line.isEmpty()
                            ? Optional.of(image)
                            : Optional.ofNullable(images.get(step)).filter(_ -> !isCached));
        }
        return line;
    }

    Optional<ImageJson.Shown> parent(ImageJson.Shown image) {
        return line(image).stream().skip(1).flatMap(Optional::stream).findFirst();
    }

    /// Whether another image is based on this one.
    boolean hasChildren(ImageJson.Shown image) {
        return parents.contains(id(image));
    }
}
