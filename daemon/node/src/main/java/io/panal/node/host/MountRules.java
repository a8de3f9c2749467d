package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.api.model.ContainerSpec.Mount;
import io.panal.containers.plan.ContainersException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Parses and validates the mounts of a create request, independently of the host's state. The messages are
/// dockerd's.
final class MountRules {
    /// The regular expression for a mount propagation mode.
    private static final String PROPAGATION = "r?(private|shared|slave)";
    /// The groups of mutually exclusive `-v` mount options, such as `ro` and `rw`, as regular expressions.
    private static final List<String> OPTION_GROUPS =
            List.of("ro|rw", "z|Z", "nocopy", PROPAGATION, "consistent|cached|delegated");

    private MountRules() {}

    /// Validates all mounts of a request, before the first volume or directory is created.
    static void check(HostConfig.Files files) throws ContainersException {
        for (Mount mount : files.mounts()) {
            check(mount);
        }
        for (String target : files.tmpfs().keySet()) {
            checkTarget(target);
        }
        for (String bind : files.binds()) {
            Mount _ = parse(bind);
        }
        for (String from : files.volumesFrom()) {
            boolean _ = isReadOnlyVolumesFrom(from);
        }
    }

    /// Parses a `-v` value, `[source:]target[:options]`. A source that is not a path is a volume name.
    static Mount parse(String text) throws ContainersException {
        List<String> parts = List.of(text.split(":", -1));
        String unreadable = "invalid volume specification: '%s'".formatted(text);
        if (parts.getFirst().isEmpty() || parts.size() > 3 || (parts.size() == 2 && isValidMode(parts.get(1)))) {
            throw ContainersException.failure(unreadable);
        }
        String mode = parts.size() == 3 ? parts.get(2) : "";
        if (!isValidMode(mode)) {
            throw ContainersException.failure("invalid mode: " + mode);
        }
        Mount mount = parts.size() == 1 ? mount("", text, "") : mount(parts.get(0), parts.get(1), mode);
        try {
            check(mount);
        } catch (ContainersException wrong) {
            throw ContainersException.failure(unreadable + ": " + wrong.text());
        }
        return mount;
    }

    /// Converts the parts of `-v source:target:mode` to a bind or volume mount.
    private static Mount mount(String source, String target, String mode) {
        boolean isBind = source.startsWith("/");
        String propagation = options(mode, PROPAGATION).stream().findFirst().orElse("");
        // With `-v`, dockerd creates a missing directory.
        var bind = new Mount.BindOptions(propagation, false, true, false, false);
        var uncopied = new Mount.VolumeOptions(true, Map.of(), "", Optional.empty());
        return new Mount(
                isBind ? "bind" : "volume",
                source,
                target,
                hasOption(mode, "ro"),
                "",
                isBind || !propagation.isEmpty() ? Optional.of(bind) : Optional.empty(),
                hasOption(mode, "nocopy") ? Optional.of(uncopied) : Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Validates a `--volumes-from` value, and returns whether the value has the option `ro`.
    ///
    /// @param from a container, optionally followed by a colon and options
    static boolean isReadOnlyVolumesFrom(String from) throws ContainersException {
        if (from.isEmpty()) {
            throw ContainersException.invalid("volumes-from specification cannot be an empty string");
        }
        String mode = from.contains(":") ? from.substring(from.indexOf(':') + 1) : "";
        if (!isValidMode(mode) || hasOption(mode, "nocopy|" + PROPAGATION)) {
            throw ContainersException.invalid("invalid mode: " + mode);
        }
        return hasOption(mode, "ro");
    }

    /// Returns whether the options of a `-v` value, such as `ro,z`, are all known and free of conflicts.
    private static boolean isValidMode(String mode) {
        long kinds =
                OPTION_GROUPS.stream().filter(kind -> hasOption(mode, kind)).count();
        return mode.isEmpty() || kinds == mode.split(",", -1).length;
    }

    /// Returns whether any comma-separated option in `mode` matches the regular expression `kind`.
    private static boolean hasOption(String mode, String kind) {
        return !options(mode, kind).isEmpty();
    }

    /// Returns the comma-separated options in `mode` that match the regular expression `kind`.
    private static List<String> options(String mode, String kind) {
        return List.of(mode.split(",", -1)).stream()
                .filter(option -> option.matches(kind))
                .toList();
    }

    /// Rejects a mount destination that is `/` or not a valid absolute path.
    static void checkTarget(String target) throws ContainersException {
        checkPath(target);
        rejectIf(Path.of(target).normalize().getNameCount() == 0, "invalid specification: destination can't be '/'");
    }

    /// Rejects a mount path that is relative, too long or contains a NUL byte.
    private static void checkPath(String path) throws ContainersException {
        rejectIf(!path.startsWith("/"), "invalid mount path: '%s' mount path must be absolute".formatted(path));
        rejectIf(
                path.indexOf(0) >= 0 || path.length() >= 4096,
                "invalid mount path: it contains a zero byte, or has more than 4095 characters");
    }

    /// Validates a mount's type, target, source and options, with dockerd's messages.
    private static void check(Mount mount) throws ContainersException {
        try {
            rejectIf(mount.target().isEmpty(), "field Target must not be empty");
            checkTarget(mount.target());
            rejectIf(!List.of("bind", "volume", "tmpfs", "image").contains(mount.type()), "mount type unknown");
            rejectOptionsOfOtherType(mount, mount.bindOptions(), "bind", "BindOptions");
            rejectOptionsOfOtherType(mount, mount.volumeOptions(), "volume", "VolumeOptions");
            rejectOptionsOfOtherType(mount, mount.imageOptions(), "image", "ImageOptions");
            checkSource(mount);
            String mode =
                    mount.bindOptions().map(Mount.BindOptions::propagation).orElse("");
            rejectIf(!mode.isEmpty() && !mode.matches(PROPAGATION), "invalid propagation mode: " + mode);
        } catch (ContainersException wrong) {
            throw wrong.withContext("invalid mount config for type \"%s\"".formatted(mount.type()));
        }
    }

    /// Validates a mount's source and subpath according to the mount type.
    private static void checkSource(Mount mount) throws ContainersException {
        boolean isNamed = !mount.source().isEmpty();
        String part = mount.volumeOptions()
                .map(Mount.VolumeOptions::subpath)
                .or(() -> mount.imageOptions().map(Mount.ImageOptions::subpath))
                .orElse("");
        switch (mount.type()) {
            case "tmpfs" -> rejectIf(isNamed, "field Source must not be specified");
            case "volume" -> {
                rejectIf(!isNamed && !part.isEmpty(), "must not set Subpath when using anonymous volumes");
                rejectIf(!isNamed && mount.readOnly(), "must not set ReadOnly mode when using anonymous volumes");
            }
            default -> rejectIf(!isNamed, "field Source must not be empty");
        }
        if (mount.type().equals("bind")) {
            checkPath(mount.source());
        }
        rejectIf(
                part.indexOf(0) >= 0
                        || part.startsWith("/")
                        || Path.of(part).normalize().startsWith(".."),
                "subpath must be a relative path within the volume");
    }

    /// Rejects options other than `exec` and `noexec` in `--mount type=tmpfs` of a user's container. A service may
    /// use all options of mount(8), because services have nothing like `--tmpfs`.
    static void checkTmpfsOptions(HostConfig.Files files) throws ContainersException {
        String wrong = "invalid mount config for type \"tmpfs\": invalid option";
        for (Mount mount : files.mounts()) {
            for (List<String> pair :
                    mount.tmpfsOptions().map(Mount.TmpfsOptions::options).orElse(List.of())) {
                rejectIf(pair.isEmpty() || pair.size() > 2, wrong + " array length");
                rejectIf(!pair.getFirst().matches("(no)?exec"), wrong + ": " + pair.getFirst());
            }
        }
    }

    /// Rejects type-specific options, such as `BindOptions`, on a mount of a different type.
    private static void rejectOptionsOfOtherType(Mount mount, Optional<?> options, String type, String field)
            throws ContainersException {
        rejectIf(options.isPresent() && !mount.type().equals(type), "field %s must not be specified".formatted(field));
    }

    private static void rejectIf(boolean wrong, String reason) throws ContainersException {
        if (wrong) {
            throw ContainersException.invalid(reason);
        }
    }
}
