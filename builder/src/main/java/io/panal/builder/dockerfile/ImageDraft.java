package io.panal.builder.dockerfile;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Platform;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// An image's configuration while a build changes it. Only one thread may use it.
final class ImageDraft {
    private static final List<String> DEFAULT_SHELL = List.of("/bin/sh", "-c");
    private static final String DEFAULT_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private final ObjectNode document;

    private ImageDraft(ObjectNode document) {
        this.document = document;
    }

    /// Begins with an image's configuration.
    static ImageDraft of(ImageStore store, StoredImage image) throws ContainersException {
        return ConfigurationDocument.read(store.readConfigurationJson(image)) instanceof ObjectNode known
                ? new ImageDraft(known)
                : scratch();
    }

    /// Begins as `FROM scratch` does.
    static ImageDraft scratch() {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.put("architecture", BuildPlatform.NATIVE.architecture());
        document.put("os", "linux");
        ImageDraft draft = new ImageDraft(document);
        draft.setConfigList("Env", List.of(DEFAULT_PATH));
        return draft;
    }

    Platform platform() {
        return Platform.of(document);
    }

    void setPlatform(Platform platform) {
        platform.writeTo(document);
    }

    /// A copy that can be changed independently.
    ImageDraft copy() {
        return new ImageDraft(document.deepCopy());
    }

    /// The part with the defaults for containers.
    private ObjectNode config() {
        return document.withObjectProperty("config");
    }

    private List<String> configList(String key) {
        return config().path(key).valueStream().map(JsonNode::asString).toList();
    }

    void setConfigList(String key, List<String> words) {
        ArrayNode list = config().putArray(key);
        words.forEach(list::add);
    }

    void setConfigString(String key, String text) {
        config().put(key, text);
    }

    String configString(String key) {
        return config().path(key).asString("");
    }

    void addToConfigSet(String key, String name) {
        config().withObjectProperty(key).putObject(name);
    }

    List<String> volumes() {
        return List.copyOf(config().path("Volumes").propertyNames());
    }

    void setLabel(String name, String value) {
        config().withObjectProperty("Labels").put(name, value);
    }

    void set(String key, JsonNode value) {
        config().set(key, value);
    }

    /// Replaces the fields of an object for which `fields` has a value other than zero or an empty list.
    void merge(String key, JsonNode fields) {
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            if (!field.getValue().isEmpty() || field.getValue().asLong(0) != 0) {
                config().withObjectProperty(key).set(field.getKey(), field.getValue());
            }
        }
    }

    List<String> shell() {
        List<String> shell = configList("Shell");
        return shell.isEmpty() ? DEFAULT_SHELL : shell;
    }

    Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String pair : configList("Env")) {
            String[] parts = pair.split("=", 2);
            variables.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return variables;
    }

    void setEnvironmentVariable(String name, String value) {
        Map<String, String> variables = environment();
        variables.put(name, value);
        setConfigList(
                "Env",
                variables.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList());
    }

    /// Removes and returns the `ONBUILD` triggers.
    List<String> takeTriggers() {
        List<String> triggers = new ArrayList<>(configList("OnBuild"));
        config().remove("OnBuild");
        return triggers;
    }

    void addTrigger(String text) {
        List<String> triggers = new ArrayList<>(configList("OnBuild"));
        triggers.add(text);
        setConfigList("OnBuild", triggers);
    }

    void setAuthor(String name) {
        document.put("author", name);
    }

    /// Adds a step to the image's history.
    ///
    /// @param createdBy the text that `docker history` shows
    /// @param empty whether it changed no files
    void addHistoryEntry(String createdBy, String comment, boolean empty, Instant now) {
        document.put("created", now.toString());
        ObjectNode step = document.withArrayProperty("history").addObject();
        step.put("created", now.toString());
        step.put("created_by", createdBy);
        if (!comment.isEmpty()) {
            step.put("comment", comment);
        }
        if (empty) {
            step.put("empty_layer", true);
        }
    }

    /// The whole configuration, without layers. The import adds them.
    ObjectNode document() {
        return document;
    }

    /// Records the id of the image that a committed container was created from.
    void recordParent(String id) {
        document.put("parent", id);
    }
}
