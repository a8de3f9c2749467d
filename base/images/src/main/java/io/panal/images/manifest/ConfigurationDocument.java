package io.panal.images.manifest;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Parses an image's JSON configuration with case-insensitive field names, like Docker, which accepts `RootFS` for
/// `rootfs`.
///
/// Source of the names: opencontainers/image-spec, `config.md`; moby's `image/image.go` for the others.
public final class ConfigurationDocument {
    /// The maximum size of an image's JSON configuration.
    public static final int LARGEST_BYTES = 1 << 20;

    /// The key for the configuration's top-level JSON object in [#FIELDS_BY_OBJECT].
    private static final String ROOT_OBJECT = "";
    /// The canonical spelling of the fields in an image's `config` and `container_config` objects.
    private static final List<String> CONTAINER_CONFIG_FIELDS = List.of(
            "ArgsEscaped",
            "Cmd",
            "Domainname",
            "Entrypoint",
            "Env",
            "ExposedPorts",
            "Healthcheck",
            "Hostname",
            "Labels",
            "OnBuild",
            "Shell",
            "StopSignal",
            "StopTimeout",
            "User",
            "Volumes",
            "WorkingDir");

    /// The canonical field names of each JSON object of the configuration, by the object's name in lower case.
    private static final Map<String, List<String>> FIELDS_BY_OBJECT = Map.of(
            ROOT_OBJECT,
            List.of(
                    "architecture",
                    "author",
                    "comment",
                    "config",
                    "container",
                    "container_config",
                    "created",
                    "docker_version",
                    "history",
                    "os",
                    "os.features",
                    "os.version",
                    "rootfs",
                    "variant"),
            "config",
            CONTAINER_CONFIG_FIELDS,
            "container_config",
            CONTAINER_CONFIG_FIELDS,
            "healthcheck",
            List.of("Interval", "Retries", "StartInterval", "StartPeriod", "Test", "Timeout"),
            "history",
            List.of("author", "comment", "created", "created_by", "empty_layer"),
            "rootfs",
            List.of("diff_ids", "type"));

    /// The maximum number of layers in an image. The kernel's overlay file system stacks no more
    /// (`OVL_MAX_STACK`), so a deeper image could never run.
    public static final int LAYERS_MAX = 500;

    private ConfigurationDocument() {}

    /// Parses an image's configuration, and normalizes the field names to the specification's spelling.
    ///
    /// @throws tools.jackson.core.JacksonException if the document is not JSON, is too large, or names more than
    ///     500 layers
    public static JsonNode read(byte[] json) {
        JsonNode document =
                normalizeFieldNames(ROOT_OBJECT, LimitedJson.read("the image's configuration", json, LARGEST_BYTES));
        if (document.path("rootfs").path("diff_ids").size() > LAYERS_MAX) {
            throw new StreamConstraintsException("the image has more than %d layers".formatted(LAYERS_MAX));
        }
        return document;
    }

    /// Returns the JSON with known field names in canonical letter case, recursively. `objectName` selects the
    /// known names.
    private static JsonNode normalizeFieldNames(String objectName, JsonNode node) {
        List<String> names = FIELDS_BY_OBJECT.get(objectName);
        if (names != null && node instanceof ArrayNode list) {
            ArrayNode all = JsonMapper.shared().createArrayNode();
            list.forEach(element -> all.add(normalizeFieldNames(objectName, element)));
            return all;
        }
        if (names == null || !(node instanceof ObjectNode object)) {
            return node;
        }
        ObjectNode result = JsonMapper.shared().createObjectNode();
        object.properties().forEach(entry -> {
            String name = names.stream()
                    .filter(entry.getKey()::equalsIgnoreCase)
                    .findFirst()
                    .orElse(entry.getKey());
            result.set(name, normalizeFieldNames(name.toLowerCase(Locale.ROOT), entry.getValue()));
        });
        return result;
    }
}
