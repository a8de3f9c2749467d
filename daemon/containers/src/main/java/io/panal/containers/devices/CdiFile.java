package io.panal.containers.devices;

import io.panal.api.text.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A CDI specification file with devices of one kind, in YAML or JSON. YAML 1.2 includes JSON, so one parser reads
/// both.
///
/// Source: the Container Device Interface's `SPEC.md`, versions 0.3.0 to 1.0.0. The minimum version of each field
/// follows Docker Engine 28.5.
///
/// @param kind the device kind, `VENDOR/CLASS`
/// @param devices the container edits of each device, by device name
/// @param common the edits for every container that gets any of the devices
record CdiFile(Path path, String kind, Map<String, ContainerEdits> devices, ContainerEdits common) {
    /// The supported values of `cdiVersion`, oldest first.
    private static final List<String> VERSIONS =
            List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "1.0.0");
    /// The keys allowed at the top level of a CDI file.
    private static final Set<String> FIELDS = Set.of("cdiVersion", "kind", "annotations", "devices", "containerEdits");
    /// The keys allowed in an entry of a CDI file's `devices`.
    private static final Set<String> DEVICE_FIELDS = Set.of("name", "annotations", "containerEdits");
    /// The regex for a CDI kind, `VENDOR/CLASS`.
    private static final String KIND_PATTERN =
            "[a-zA-Z]([a-zA-Z0-9_.-]*[a-zA-Z0-9])?/[a-zA-Z]([a-zA-Z0-9_.-]*[a-zA-Z0-9])?";
    private static final String DEVICE_NAME_PATTERN = "[a-zA-Z0-9]([a-zA-Z0-9_.:-]*[a-zA-Z0-9])?";

    /// Parses and validates a CDI specification file.
    ///
    /// @throws IOException if the file is invalid; the message gives the reason
    static CdiFile read(Path path) throws IOException {
        JsonNode tree = parseYaml(Utf8.decode(Files.readAllBytes(path), path.toString(), IOException::new));
        rejectUnknownFields(tree, FIELDS);
        String kind = tree.path("kind").asString("");
        if (!kind.matches(KIND_PATTERN)) {
            throw new IOException("invalid kind \"%s\": expected VENDOR/CLASS, such as acme.com/tool".formatted(kind));
        }
        Map<String, ContainerEdits> devices = new LinkedHashMap<>();
        for (JsonNode device : tree.path("devices")) {
            rejectUnknownFields(device, DEVICE_FIELDS);
            String name = device.path("name").asString("");
            ContainerEdits edits = ContainerEdits.of(device.path("containerEdits"));
            if (!name.matches(DEVICE_NAME_PATTERN) || edits.isEmpty()) {
                throw new IOException("invalid device \"%s\": %s"
                        .formatted(name, edits.isEmpty() ? "it changes nothing" : "this name is not allowed"));
            }
            if (devices.put(name, edits) != null) {
                throw new IOException("two devices are named \"%s\"".formatted(name));
            }
        }
        if (devices.isEmpty()) {
            throw new IOException("the file describes no devices");
        }
        CdiFile file = new CdiFile(path, kind, devices, ContainerEdits.of(tree.path("containerEdits")));
        file.validateVersion(tree);
        return file;
    }

    private static JsonNode parseYaml(String text) throws IOException {
        try {
            Object read = new Load(LoadSettings.builder().build()).loadFromString(text);
            JsonNode tree = JsonMapper.shared().valueToTree(read);
            if (tree == null || !tree.isObject()) {
                throw new IOException("the file is not an object in YAML or JSON");
            }
            return tree;
        } catch (YamlEngineException malformed) {
            throw new IOException(String.valueOf(malformed.getMessage()).lines().collect(Collectors.joining(" ")));
        }
    }

    static void rejectUnknownFields(JsonNode tree, Set<String> known) throws IOException {
        for (String field : tree.propertyNames()) {
            if (!known.contains(field)) {
                throw new IOException("unknown field \"%s\"".formatted(field));
            }
        }
    }

    /// Rejects a `cdiVersion` that is unknown, or too old for the features in the file.
    private void validateVersion(JsonNode tree) throws IOException {
        String version = tree.path("cdiVersion").asString("").replaceFirst("^v", "");
        if (!VERSIONS.contains(version)) {
            throw new IOException("invalid version \"%s\": supported are 0.1.0 to 1.0.0".formatted(version));
        }
        String least = minimumVersion(tree);
        if (VERSIONS.indexOf(version) < VERSIONS.indexOf(least)) {
            throw new IOException("the spec version must be at least v" + least);
        }
    }

    /// Returns the oldest CDI version that supports all features used in this file.
    private String minimumVersion(JsonNode tree) {
        List<ContainerEdits> all =
                Stream.concat(devices.values().stream(), Stream.of(common)).toList();
        boolean isAnnotated = !tree.path("annotations").isEmpty()
                || tree.path("devices")
                        .valueStream()
                        .anyMatch(device -> !device.path("annotations").isEmpty());
        if (all.stream().anyMatch(edits -> edits.has("intelRdt") || edits.has("additionalGids"))) {
            return "0.7.0";
        }
        if (isAnnotated || kind.substring(kind.indexOf('/')).contains(".")) {
            return "0.6.0";
        }
        boolean isNumbered = devices.keySet().stream().anyMatch(name -> Character.isDigit(name.charAt(0)));
        if (isNumbered || all.stream().anyMatch(edits -> edits.has("deviceNodes", "hostPath"))) {
            return "0.5.0";
        }
        return all.stream().anyMatch(edits -> edits.has("mounts", "type")) ? "0.4.0" : "0.3.0";
    }
}
