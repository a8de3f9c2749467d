package io.panal.cli.service;

import io.panal.api.text.Booleans;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.MountView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Parses `--mount`: `type=volume,source=data,target=/data,readonly`.
final class MountOption {
    private final Arguments arguments;
    /// The name of the option to parse: `mount` or `mount-add`.
    private final String flag;

    MountOption(Arguments arguments, String flag) {
        this.arguments = arguments;
        this.flag = flag;
    }

    /// Parses each occurrence of the mount option into the Engine API's format.
    List<JsonObject> parseAll() throws CommandFailure {
        List<JsonObject> mounts = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            mounts.add(parseMount(value));
        }
        return mounts;
    }

    /// Returns the usage error for an invalid `--mount` value.
    private CommandFailure invalid(String value, String reason) {
        return arguments.invalid(flag, value, reason);
    }

    private MountView parseMount(String value) throws CommandFailure {
        MountView mount = new MountView(JsonObject.empty().put("Type", "volume"));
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

    /// Returns whether a `--mount` field is boolean, and so may appear without a value.
    private static boolean isSwitch(String key) {
        return switch (key) {
            case "readonly", "ro", "volume-nocopy", "bind-nonrecursive", "bind-create-src" -> true;
            default -> false;
        };
    }

    /// Stores one `key=text` field of `--mount` in the mount's JSON.
    ///
    /// @param whole the complete option value, for error messages
    private void applyField(String whole, MountView mount, String key, String text) throws CommandFailure {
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

    /// Returns the mount's `VolumeOptions`, created with an empty `DriverConfig` if missing.
    private static JsonObject volumeOptions(MountView mount) {
        JsonObject options = mount.make("VolumeOptions");
        options.make("DriverConfig");
        return options;
    }

    /// Sets a JSON field to true, or removes the field if `value` is false.
    private static void putTrue(JsonObject tree, String name, boolean value) {
        if (value) {
            tree.put(name, true);
        } else {
            tree.map().remove(name);
        }
    }

    /// Parses the value `text` of a boolean mount field.
    ///
    /// @param whole the complete option value, for error messages
    private boolean parseBoolean(String whole, String key, String text) throws CommandFailure {
        return Booleans.parse(text).orElseThrow(() -> invalid(whole, "invalid value for " + key + ": " + text));
    }

    /// Translates the value of `bind-recursive` to flags in the mount's `BindOptions`.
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

    /// Parses a size such as `64m` into bytes.
    ///
    /// @param whole the complete option value, for error messages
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

    /// Rejects a mount that lacks a type or target, or has options of another mount type.
    private void check(String value, MountView mount) throws CommandFailure {
        String type = mount.type();
        if (type.isEmpty()) {
            throw invalid(value, "type is required");
        }
        if (mount.target().isEmpty()) {
            throw invalid(value, "target is required");
        }
        rejectOptionsOfOtherType(value, mount, "VolumeOptions", "volume", type);
        rejectOptionsOfOtherType(value, mount, "BindOptions", "bind", type);
        rejectOptionsOfOtherType(value, mount, "TmpfsOptions", "tmpfs", type);
        rejectOptionsOfOtherType(value, mount, "ImageOptions", "image", type);
    }

    /// Rejects options that do not fit the mount's `type`, such as volume options on a bind mount. `options` names
    /// a JSON section that is valid only for mounts of type `kind`.
    private void rejectOptionsOfOtherType(String value, MountView mount, String options, String kind, String type)
            throws CommandFailure {
        if (mount.has(options) && !type.equals(kind)) {
            throw invalid(value, "cannot mix '" + kind + "-*' options with mount type '" + type + "'");
        }
    }
}
