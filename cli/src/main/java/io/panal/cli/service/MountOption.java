package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.text.Booleans;
import io.panal.core.text.Sizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Parses `--mount`: `type=volume,source=data,target=/data,readonly`.
final class MountOption {
    private final Arguments arguments;
    private final String flag;

    MountOption(Arguments arguments, String flag) {
        this.arguments = arguments;
        this.flag = flag;
    }

    List<JsonObject> parseAll() throws CommandFailure {
        List<JsonObject> mounts = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            mounts.add(parseMount(value));
        }
        return mounts;
    }

    private CommandFailure invalid(String value, String reason) {
        return arguments.invalid(flag, value, reason);
    }

    private JsonObject parseMount(String value) throws CommandFailure {
        JsonObject mount = JsonObject.empty().put("Type", "volume");
        for (String field : CsvFields.of(value)) {
            String key = KeyValues.key(field).strip().toLowerCase(Locale.ROOT);
            boolean bare = field.indexOf('=') < 0;
            if (bare && !isSwitch(key)) {
                throw invalid(value, "invalid field '" + field + "' must be a key=value pair");
            }
            applyField(value, mount, key, bare ? "true" : KeyValues.value(field));
        }
        check(value, mount);
        return mount;
    }

    private static boolean isSwitch(String key) {
        return switch (key) {
            case "readonly", "ro", "volume-nocopy", "bind-nonrecursive", "bind-create-src" -> true;
            default -> false;
        };
    }

    private void applyField(String whole, JsonObject mount, String key, String text) throws CommandFailure {
        switch (key) {
            case "type" -> mount.put("Type", text.toLowerCase(Locale.ROOT));
            case "source", "src" -> mount.put("Source", resolveSource(text));
            case "target", "dst", "destination" -> mount.put("Target", text);
            case "readonly", "ro" -> putTrue(mount, "ReadOnly", parseBoolean(whole, key, text));
            case "consistency" -> mount.put("Consistency", text.toLowerCase(Locale.ROOT));
            case "bind-propagation" -> mount.make("BindOptions").put("Propagation", text.toLowerCase(Locale.ROOT));
            case "bind-nonrecursive" ->
                putTrue(mount.make("BindOptions"), "NonRecursive", parseBoolean(whole, key, text));
            case "bind-recursive" -> applyBindRecursive(whole, mount.make("BindOptions"), text);
            case "bind-create-src" ->
                putTrue(mount.make("BindOptions"), "CreateMountpoint", parseBoolean(whole, key, text));
            case "volume-subpath" -> volumeOptions(mount).put("Subpath", text);
            case "volume-nocopy" -> putTrue(volumeOptions(mount), "NoCopy", parseBoolean(whole, key, text));
            case "volume-label" -> volumeOptions(mount).make("Labels").put(KeyValues.key(text), KeyValues.value(text));
            case "volume-driver" -> volumeOptions(mount).make("DriverConfig").put("Name", text);
            case "volume-opt" ->
                volumeOptions(mount).make("DriverConfig.Options").put(KeyValues.key(text), KeyValues.value(text));
            case "image-subpath" -> mount.make("ImageOptions").put("Subpath", text);
            case "tmpfs-size" -> mount.make("TmpfsOptions").put("SizeBytes", parseSize(whole, key, text));
            case "tmpfs-mode" -> mount.make("TmpfsOptions").put("Mode", parseOctalMode(whole, key, text));
            default -> throw invalid(whole, "unexpected key '" + key + "' in '" + key + "=" + text + "'");
        }
    }

    /// Makes a mount source such as `./data` absolute, relative to the current directory. Other sources stay
    /// unchanged.
    private static String resolveSource(String text) {
        boolean relative = text.equals(".") || text.equals("..") || text.startsWith("./") || text.startsWith("../");
        return relative ? Path.of(text).toAbsolutePath().normalize().toString() : text;
    }

    private static JsonObject volumeOptions(JsonObject mount) {
        JsonObject options = mount.make("VolumeOptions");
        options.make("DriverConfig");
        return options;
    }

    private static void putTrue(JsonObject tree, String name, boolean value) {
        if (value) {
            tree.put(name, true);
        } else {
            tree.map().remove(name);
        }
    }

    private boolean parseBoolean(String whole, String key, String text) throws CommandFailure {
        return Booleans.parse(text).orElseThrow(() -> invalid(whole, "invalid value for " + key + ": " + text));
    }

    private void applyBindRecursive(String whole, JsonObject options, String text) throws CommandFailure {
        switch (text) {
            case "enabled" -> {}
            case "disabled" -> options.put("NonRecursive", true);
            case "writable" -> options.put("ReadOnlyNonRecursive", true);
            case "readonly" -> options.put("ReadOnlyForceRecursive", true);
            default ->
                throw invalid(
                        whole,
                        "invalid value for bind-recursive: " + text
                                + " (must be \"enabled\", \"disabled\", \"writable\", or \"readonly\")");
        }
    }

    private long parseSize(String whole, String key, String text) throws CommandFailure {
        return Sizes.parse(text).orElseThrow(() -> invalid(whole, "invalid value for " + key + ": " + text));
    }

    private long parseOctalMode(String whole, String key, String text) throws CommandFailure {
        try {
            return Long.parseLong(text, 8);
        } catch (NumberFormatException _) {
            throw invalid(whole, "invalid value for " + key + ": " + text);
        }
    }

    private void check(String value, JsonObject mount) throws CommandFailure {
        String type = mount.text("Type");
        if (type.isEmpty()) {
            throw invalid(value, "type is required");
        }
        if (mount.text("Target").isEmpty()) {
            throw invalid(value, "target is required");
        }
        rejectOptionsOfOtherType(value, mount, "VolumeOptions", "volume", type);
        rejectOptionsOfOtherType(value, mount, "BindOptions", "bind", type);
        rejectOptionsOfOtherType(value, mount, "TmpfsOptions", "tmpfs", type);
        rejectOptionsOfOtherType(value, mount, "ImageOptions", "image", type);
    }

    private void rejectOptionsOfOtherType(String value, JsonObject mount, String options, String kind, String type)
            throws CommandFailure {
        if (mount.has(options) && !type.equals(kind)) {
            throw invalid(value, "cannot mix '" + kind + "-*' options with mount type '" + type + "'");
        }
    }
}
