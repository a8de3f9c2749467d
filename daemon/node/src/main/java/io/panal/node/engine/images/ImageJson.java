package io.panal.node.engine.images;

import io.panal.api.codec.Codec;
import io.panal.api.text.ImagePatterns;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.http.HttpRefusal;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.Times;
import io.panal.node.host.ImageNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts images to the JSON of the Engine API. The API counts each image configuration as one image, however
/// many names and manifests refer to the configuration.
public final class ImageJson {
    private final ImageStore store;

    /// Creates a converter that reads the images of a store.
    public ImageJson(ImageStore store) {
        this.store = store;
    }

    /// An image with all names that refer to the same image ID.
    ///
    /// @param names the names in the image store, including digest names and internal names
    public record NamedImage(StoredImage image, List<String> names) {
        /// Returns the image's `RepoTags`, such as `nginx:latest`.
        List<String> tags() {
            return names.stream()
                    .filter(name -> !name.contains("@") && !ImageStore.isInternal(name))
                    .map(ImageNames::shortName)
                    .toList();
        }

        /// Returns a copy with only the names that match a `reference` filter, because that filter also hides
        /// an image's other names.
        NamedImage withMatchingNames(ImagePatterns patterns) {
            var kept = patterns.filterNames(
                    Stream.concat(tags().stream(), digests().stream()).toList());
            return new NamedImage(
                    image,
                    names.stream()
                            .filter(name -> !ImageStore.isInternal(name) && kept.contains(ImageNames.shortName(name)))
                            .toList());
        }

        /// Returns whether the image is only the intermediate result of a build step.
        boolean isBuildStep() {
            return names.stream().allMatch(name -> name.startsWith(ImageStore.BUILD_STEP));
        }

        /// Returns the image's `RepoDigests`, in the form `repository@digest`.
        List<String> digests() {
            return names.stream()
                    .filter(name -> name.contains("@"))
                    .map(ImageNames::shortName)
                    .toList();
        }
    }

    /// Returns all stored images, grouped by image ID, newest first.
    public List<NamedImage> all() throws ContainersException {
        Map<String, List<StoredImage>> byId = new LinkedHashMap<>();
        for (StoredImage image : store.list()) {
            byId.computeIfAbsent(image.configuration().id(), _ -> new ArrayList<>())
                    .add(image);
        }
        return byId.values().stream()
                .map(same -> new NamedImage(
                        same.getFirst(),
                        List.copyOf(new TreeSet<>(same.stream()
                                .flatMap(image -> image.names().stream())
                                .toList()))))
                .sorted((one, other) ->
                        other.image().createdAt().compareTo(one.image().createdAt()))
                .toList();
    }

    /// Pairs an image with every stored name that refers to the same image ID.
    NamedImage withAllNames(StoredImage image) throws ContainersException {
        return all().stream()
                .filter(one -> one.image()
                        .configuration()
                        .id()
                        .equals(image.configuration().id()))
                .findFirst()
                .orElse(new NamedImage(image, image.names()));
    }

    /// Returns an image's entry for `GET /images/json`.
    ///
    /// @param containers the number of containers that use the image
    public static ObjectNode toListEntry(NamedImage namedImage, long containers, Optional<NamedImage> parent) {
        StoredImage image = namedImage.image();
        ObjectNode node = JsonBodies.object();
        node.put("Containers", containers);
        node.put("Created", image.createdAt().getEpochSecond());
        node.put("Id", image.configuration().id());
        node.set("Labels", labels(image.configuration()));
        node.put("ParentId", id(parent));
        node.set("RepoDigests", Codec.JSON.tree(namedImage.digests()));
        node.set("RepoTags", Codec.JSON.tree(namedImage.tags()));
        node.put("SharedSize", -1);
        node.put("Size", image.sizeBytes());
        return node;
    }

    /// Returns the image ID, or an empty string without an image.
    private static String id(Optional<NamedImage> image) {
        return image.map(namedImage -> namedImage.image().configuration().id()).orElse("");
    }

    /// Returns an image's labels as JSON, or JSON null without labels.
    private static JsonNode labels(ImageConfiguration image) {
        return image.labels().isEmpty() ? Codec.JSON.tree(Optional.empty()) : Codec.JSON.tree(image.labels());
    }

    /// Returns the response body of `GET /images/X/json`.
    ///
    /// @param source the image's raw configuration document
    static ObjectNode toInspectJson(NamedImage namedImage, JsonNode source, Optional<NamedImage> parent) {
        StoredImage image = namedImage.image();
        ImageConfiguration configuration = image.configuration();
        ObjectNode node = JsonBodies.object();
        node.put("Id", configuration.id());
        node.set("RepoTags", Codec.JSON.tree(namedImage.tags()));
        node.set("RepoDigests", Codec.JSON.tree(namedImage.digests()));
        putIfNotEmpty(node, "Parent", id(parent));
        putIfNotEmpty(node, "Comment", comment(source));
        putIfNotEmpty(node, "Created", configuration.created());
        putIfNotEmpty(node, "DockerVersion", source.path("docker_version").asString(""));
        putIfNotEmpty(node, "Author", source.path("author").asString(""));
        node.set("Config", config(configuration, source.path("config")));
        node.put("Architecture", configuration.architecture());
        if (!source.path("variant").asString("").isEmpty()) {
            node.put("Variant", source.path("variant").asString(""));
        }
        node.put("Os", configuration.operatingSystem());
        node.put("Size", image.sizeBytes());
        ObjectNode root = node.putObject("RootFS");
        root.put("Type", "layers");
        root.set("Layers", Codec.JSON.tree(configuration.layers()));
        node.putObject("Metadata").put("LastTagTime", "0001-01-01T00:00:00Z");
        return node;
    }

    /// Returns the comment in an image's configuration, or else the comment of the last history entry.
    private static String comment(JsonNode source) {
        JsonNode history = source.path("history");
        String comment = source.path("comment").asString("");
        return comment.isEmpty()
                ? history.path(history.size() - 1).path("comment").asString("")
                : comment;
    }

    private static void putIfNotEmpty(ObjectNode node, String key, String text) {
        if (!text.isEmpty()) {
            node.put(key, text);
        }
    }

    /// Returns an image's `Config`: the defaults for containers. Omits empty fields, and the fields that older
    /// builders stored about the build container.
    private static ObjectNode config(ImageConfiguration configuration, JsonNode source) {
        ObjectNode node = source instanceof ObjectNode object ? object.deepCopy() : JsonBodies.object();
        node.put("User", configuration.process().user());
        node.set("Env", Codec.JSON.tree(configuration.process().environment()));
        node.set("Cmd", Codec.JSON.tree(configuration.process().command()));
        node.set("Entrypoint", Codec.JSON.tree(configuration.process().entrypoint()));
        node.put("WorkingDir", configuration.process().directory());
        node.set("Labels", labels(configuration));
        node.remove(LegacyImageJson.CONTAINER_ONLY_FIELDS);
        List<String> empty = node.properties().stream()
                .filter(entry -> isEmpty(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        node.remove(empty);
        return node;
    }

    /// Returns whether a JSON value is null, false, or an empty string, array or object.
    private static boolean isEmpty(JsonNode value) {
        return value.isNull()
                || (value.isContainer() && value.isEmpty())
                || (value.isString() && value.asString("").isEmpty())
                || (value.isBoolean() && !value.asBoolean(false));
    }

    /// Returns the response body of `GET /images/X/history`, newest step first.
    ///
    /// @param lineage the image that resulted from each step, newest first
    static ArrayNode history(NamedImage namedImage, JsonNode source, List<Optional<NamedImage>> lineage) {
        StoredImage image = namedImage.image();
        List<JsonNode> steps =
                new ArrayList<>(source.path("history").valueStream().toList());
        Deque<StoredImage.Layer> layers = new ArrayDeque<>(image.layers());
        ArrayNode list = JsonBodies.object().putArray("history");
        for (JsonNode step : steps.reversed()) {
            Optional<NamedImage> stepImage = list.size() < lineage.size() ? lineage.get(list.size()) : Optional.empty();
            ObjectNode node = list.addObject();
            node.put("Comment", step.path("comment").asString(""));
            node.put("Created", parseEpochSeconds(step.path("created").asString("")));
            node.put("CreatedBy", step.path("created_by").asString(""));
            node.put("Id", stepImage.isPresent() ? id(stepImage) : "<missing>");
            boolean hasLayer = !step.path("empty_layer").asBoolean(false) && !layers.isEmpty();
            node.put("Size", hasLayer ? layers.removeLast().sizeBytes() : 0);
            List<String> tags = stepImage.map(NamedImage::tags).orElse(List.of());
            node.set("Tags", tags.isEmpty() ? Codec.JSON.tree(Optional.empty()) : Codec.JSON.tree(tags));
        }
        return list;
    }

    /// Converts a timestamp to Unix seconds; 0 if missing or invalid.
    private static long parseEpochSeconds(String text) {
        try {
            return Times.parse(text).map(at -> at.getEpochSecond()).orElse(0L);
        } catch (HttpRefusal unreadable) {
            return 0;
        }
    }
}
