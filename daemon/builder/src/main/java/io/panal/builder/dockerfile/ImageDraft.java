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

/// The mutable OCI configuration of an image under construction. Not thread-safe.
final class ImageDraft {
    private static final List<String> DEFAULT_SHELL = List.of("/bin/sh", "-c");
    /// The `PATH` environment entry of an image built `FROM scratch`.
    private static final String DEFAULT_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// The whole OCI image configuration, as mutable JSON.
    private final ObjectNode document;

    private ImageDraft(ObjectNode document) {
        this.document = document;
    }

    /// Returns a draft that starts from a stored image's configuration.
    static ImageDraft of(ImageStore store, StoredImage image) throws ContainersException {
        return ConfigurationDocument.read(store.readConfigurationJson(image)) instanceof ObjectNode known
                ? new ImageDraft(known)
                : scratch();
    }

    /// Returns the draft for `FROM scratch`: this host's architecture and the default `PATH`.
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

    /// Returns a deep copy that can be changed independently.
    ImageDraft copy() {
        return new ImageDraft(document.deepCopy());
    }

    /// Returns the `config` object, which holds the image's defaults for containers.
    private ObjectNode config() {
        return document.withObjectProperty("config");
    }

    /// Returns a string array of the image configuration, such as `Env`; empty if unset.
    private List<String> configList(String key) {
        return config().path(key).valueStream().map(JsonNode::asString).toList();
    }

    /// Replaces a string array of the image configuration, such as `Cmd`.
    void setConfigList(String key, List<String> words) {
        ArrayNode list = config().putArray(key);
        words.forEach(list::add);
    }

    void setConfigString(String key, String text) {
        config().put(key, text);
    }

    /// Returns a field of the image configuration, such as `User`; an empty string if unset.
    String configString(String key) {
        return config().path(key).asString("");
    }

    /// Adds a name to a set of the image configuration, such as `Volumes` or `ExposedPorts`.
    void addToConfigSet(String key, String name) {
        config().withObjectProperty(key).putObject(name);
    }

    /// Returns the paths that the image declares with `VOLUME`.
    List<String> volumes() {
        return List.copyOf(config().path("Volumes").propertyNames());
    }

    void setLabel(String name, String value) {
        config().withObjectProperty("Labels").put(name, value);
    }

    /// Replaces a field of the image's `config` object, such as `Healthcheck`.
    void set(String key, JsonNode value) {
        config().set(key, value);
    }

    /// Merges `fields` into the config object under `key`, skipping values that are zero or an empty list.
    void merge(String key, JsonNode fields) {
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            if (!field.getValue().isEmpty() || field.getValue().asLong(0) != 0) {
                config().withObjectProperty(key).set(field.getKey(), field.getValue());
            }
        }
    }

    /// Returns the command prefix for shell-form instructions: the image's `SHELL`, or `/bin/sh -c`.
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

    /// Adds or replaces variables. Each call rewrites the whole environment.
    void setEnvironmentVariables(Map<String, String> changes) {
        Map<String, String> variables = environment();
        variables.putAll(changes);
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

    /// Appends an instruction to the image's `ONBUILD` triggers.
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
    /// @param empty whether the step changed no files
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

    /// Returns the whole JSON configuration, without the layers, which the image import adds.
    ObjectNode document() {
        return document;
    }

    /// Records the id of the image that a committed container was created from.
    void recordParent(String id) {
        document.put("parent", id);
    }
}
