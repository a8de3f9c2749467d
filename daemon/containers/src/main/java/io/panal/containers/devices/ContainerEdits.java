package io.panal.containers.devices;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The validated `containerEdits` of a CDI file: the changes that a device requires in a container's OCI runtime
/// specification.
record ContainerEdits(JsonNode tree) {
    /// The keys allowed in a CDI file's `containerEdits`.
    private static final Set<String> FIELDS =
            Set.of("env", "deviceNodes", "hooks", "mounts", "intelRdt", "additionalGids");
    /// The keys allowed in an entry of CDI's `deviceNodes`.
    private static final Set<String> NODE_FIELDS =
            Set.of("path", "hostPath", "type", "major", "minor", "fileMode", "permissions", "uid", "gid");
    /// The keys allowed in an entry of CDI's `hooks`.
    private static final Set<String> HOOK_FIELDS = Set.of("hookName", "path", "args", "env", "timeout");
    /// The OCI hook names that a CDI file may use.
    private static final Set<String> HOOKS =
            Set.of("prestart", "createRuntime", "createContainer", "startContainer", "poststart", "poststop");
    /// The keys allowed in an entry of CDI's `mounts`.
    private static final Set<String> MOUNT_FIELDS = Set.of("hostPath", "containerPath", "options", "type");
    /// The keys allowed in CDI's `intelRdt`, which allocates CPU cache and memory bandwidth.
    private static final Set<String> INTEL_RDT_FIELDS =
            Set.of("closID", "l3CacheSchema", "memBwSchema", "enableCMT", "enableMBM");

    /// Validates and wraps the `containerEdits` object of a CDI file.
    ///
    /// @throws IOException if the edits are invalid; the message gives the reason
    static ContainerEdits of(JsonNode tree) throws IOException {
        CdiFile.rejectUnknownFields(tree, FIELDS);
        validateEnvironment(tree);
        for (JsonNode node : tree.path("deviceNodes")) {
            CdiFile.rejectUnknownFields(node, NODE_FIELDS);
            rejectIf(text(node, "path").isEmpty(), "invalid (empty) device path");
            rejectIf(
                    !text(node, "type").matches("[bcup]?"),
                    "device \"%s\": invalid type \"%s\"".formatted(text(node, "path"), text(node, "type")));
            rejectIf(
                    !text(node, "permissions").matches("[rwm]*"),
                    "device \"%s\": invalid permissions \"%s\""
                            .formatted(text(node, "path"), text(node, "permissions")));
        }
        for (JsonNode hook : tree.path("hooks")) {
            CdiFile.rejectUnknownFields(hook, HOOK_FIELDS);
            rejectIf(
                    !HOOKS.contains(text(hook, "hookName")),
                    "invalid hook name \"%s\"".formatted(text(hook, "hookName")));
            rejectIf(text(hook, "path").isEmpty(), "a hook has no path");
            validateEnvironment(hook);
        }
        for (JsonNode mount : tree.path("mounts")) {
            CdiFile.rejectUnknownFields(mount, MOUNT_FIELDS);
            rejectIf(
                    text(mount, "hostPath").isEmpty()
                            || text(mount, "containerPath").isEmpty(),
                    "a mount has no hostPath or no containerPath");
        }
        CdiFile.rejectUnknownFields(tree.path("intelRdt"), INTEL_RDT_FIELDS);
        return new ContainerEdits(tree);
    }

    private static void rejectIf(boolean wrong, String reason) throws IOException {
        if (wrong) {
            throw new IOException(reason);
        }
    }

    /// Rejects any item of `env` that lacks the form `NAME=value`.
    private static void validateEnvironment(JsonNode tree) throws IOException {
        for (JsonNode variable : tree.path("env")) {
            rejectIf(
                    variable.asString("").indexOf('=') <= 0,
                    "invalid environment variable \"%s\"".formatted(variable.asString("")));
        }
    }

    /// Returns a JSON field as a string; an empty string if missing.
    private static String text(JsonNode tree, String field) {
        return tree.path(field).asString("");
    }

    /// Returns whether these CDI edits change nothing in a container.
    boolean isEmpty() {
        return FIELDS.stream().noneMatch(this::has);
    }

    /// Returns whether these CDI edits have a non-empty section such as `mounts`.
    boolean has(String field) {
        return !tree.path(field).isEmpty();
    }

    /// Returns whether a CDI device's `containerEdits` use a JSON field in any element of the array named `list`.
    boolean has(String list, String field) {
        return tree.path(list).valueStream().anyMatch(element -> element.has(field));
    }

    /// Adds the environment variables, device nodes, mounts, hooks and groups of these edits to an OCI runtime
    /// specification.
    ///
    /// @throws IOException if the host lacks a device
    void apply(ObjectNode specification) throws IOException {
        ObjectNode process = specification.withObjectProperty("process");
        for (JsonNode variable : tree.path("env")) {
            putVariable(process.withArrayProperty("env"), variable);
        }
        for (JsonNode node : tree.path("deviceNodes")) {
            addDevice(specification, node);
        }
        if (has("mounts")) {
            addMounts(specification.withArrayProperty("mounts"));
        }
        for (JsonNode hook : tree.path("hooks")) {
            ObjectNode copy = (ObjectNode) hook.deepCopy();
            copy.remove("hookName");
            specification
                    .withObjectProperty("hooks")
                    .withArrayProperty(text(hook, "hookName"))
                    .add(copy);
        }
        if (has("intelRdt")) {
            specification.withObjectProperty("linux").set("intelRdt", tree.path("intelRdt"));
        }
        for (JsonNode group : tree.path("additionalGids")) {
            ArrayNode groups = process.withObjectProperty("user").withArrayProperty("additionalGids");
            if (group.asLong() != 0) {
                replace(groups, existingGroup -> existingGroup.asLong() == group.asLong(), group);
            }
        }
    }

    /// Adds a `NAME=value` environment variable to the list, or overwrites the variable of the same name in place.
    private static void putVariable(ArrayNode variables, JsonNode variable) {
        String name = variable.asString().substring(0, variable.asString().indexOf('=') + 1);
        for (int i = 0; i < variables.size(); i++) {
            if (variables.get(i).asString("").startsWith(name)) {
                variables.set(i, variable);
                return;
            }
        }
        variables.add(variable);
    }

    /// Selects the elements of a JSON array that a new element replaces.
    @FunctionalInterface
    private interface DuplicateMatcher {
        /// Returns whether an existing list element of the OCI specification duplicates the element being
        /// added, and so must be removed.
        boolean matches(JsonNode other);
    }

    /// Removes the matching elements from a JSON array, and appends the replacement.
    private static void replace(ArrayNode list, DuplicateMatcher matcher, JsonNode replacement) {
        list.removeIf(matcher::matches);
        list.add(replacement);
    }

    /// Adds a CDI device node to the OCI runtime specification, with a cgroup rule that allows access.
    private static void addDevice(ObjectNode specification, JsonNode requested) throws IOException {
        ObjectNode device = JsonNodeFactory.instance.objectNode();
        device.put("path", text(requested, "path"));
        fillTypeAndNumbers(requested, device);
        String mode = text(requested, "fileMode");
        if (!mode.isEmpty()) {
            // YAML 1.2 reads 0660 as a text, but it is an octal number.
            device.put("fileMode", mode.startsWith("0") ? Integer.parseInt(mode, 8) : Integer.parseInt(mode));
        }
        // If the container's user is not root, the device belongs to that user.
        for (String owner : List.of("uid", "gid")) {
            JsonNode id = specification.path("process").path("user").path(owner);
            if (requested.has(owner) || id.asLong(0) > 0) {
                device.set(owner, requested.has(owner) ? requested.path(owner) : id);
            }
        }
        ObjectNode linux = specification.withObjectProperty("linux");
        replace(
                linux.withArrayProperty("devices"),
                existingDevice -> text(existingDevice, "path").equals(text(requested, "path")),
                device);
        if (text(device, "type").matches("[bc]")) {
            String access = text(requested, "permissions");
            linux.withObjectProperty("resources")
                    .withArrayProperty("devices")
                    .addObject()
                    .put("allow", true)
                    .put("type", text(device, "type"))
                    .put("major", device.path("major").asLong())
                    .put("minor", device.path("minor").asLong())
                    .put("access", access.isEmpty() ? "rwm" : access);
        }
    }

    /// Sets a device's type and major and minor numbers from the CDI file, or otherwise from the host's device
    /// node.
    private static void fillTypeAndNumbers(JsonNode requested, ObjectNode device) throws IOException {
        String type = text(requested, "type");
        if (type.equals("p") || (!type.isEmpty() && requested.path("major").asLong(0) != 0)) {
            device.put("type", type);
            device.put("major", requested.path("major").asLong(0));
            device.put("minor", requested.path("minor").asLong(0));
            return;
        }
        String host = text(requested, requested.has("hostPath") ? "hostPath" : "path");
        Path path = Path.of(host);
        Optional<DeviceNode> node = Files.exists(path) ? DeviceNode.at(path) : Optional.empty();
        if (node.isEmpty()) {
            throw new IOException("failed to inject devices: failed to stat CDI host device \"%s\": %s"
                    .formatted(host, Files.exists(path) ? "not a device node" : "no such file or directory"));
        }
        device.put("type", String.valueOf(node.get().type()));
        device.put("major", node.get().major());
        device.put("minor", node.get().minor());
    }

    /// Adds these edits' mounts, then sorts all mounts by path depth, because a mount must follow the mounts of
    /// its parent directories.
    private void addMounts(ArrayNode mounts) {
        for (JsonNode requested : tree.path("mounts")) {
            ObjectNode mount = JsonNodeFactory.instance.objectNode();
            mount.put("destination", text(requested, "containerPath"));
            mount.put("source", text(requested, "hostPath"));
            mount.put("type", text(requested, "type").isEmpty() ? "bind" : text(requested, "type"));
            ArrayNode options = mount.putArray("options");
            requested.path("options").forEach(options::add);
            boolean isBound =
                    options.valueStream().anyMatch(option -> option.asString("").matches("r?bind"));
            if (text(mount, "type").equals("bind") && !isBound) {
                options.add("rbind");
            }
            String place = text(mount, "destination");
            replace(mounts, existingMount -> text(existingMount, "destination").equals(place), mount);
        }
        List<JsonNode> sorted = new ArrayList<>(mounts.valueStream().toList());
        sorted.sort(Comparator.comparingInt(
                mount -> Path.of(text(mount, "destination")).getNameCount()));
        mounts.removeAll();
        mounts.addAll(sorted);
    }
}
