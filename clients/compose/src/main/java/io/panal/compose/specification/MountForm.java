package io.panal.compose.specification;

import io.panal.api.reason.ComposeText;
import io.panal.compose.specification.ShortForm.Reporter;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Optional;

/// Parses the short syntax `[SOURCE:]TARGET[:OPTIONS]` of volumes and devices.
///
/// A source that begins with `/`, `.` or `~` is a host path. Every other source is a volume name, even a single
/// letter.
final class MountForm {
    /// The short syntax `SOURCE:TARGET:OPTIONS` of an item in a service's `volumes`.
    static final ShortForm VOLUME = new ShortForm("data:/var/lib/data:ro", MountForm::expandVolume);
    /// The short syntax `SOURCE:TARGET:PERMISSIONS` of an item in a service's `devices`.
    static final ShortForm DEVICE = new ShortForm("/dev/ttyUSB0:/dev/ttyS0:rw", MountForm::expandDevice);

    private MountForm() {}

    /// Converts a mount such as `data:/data:ro` to Compose's long syntax. Reports invalid input and returns empty.
    private static Optional<Tree> expandVolume(Tree input, Reporter reporter) {
        if (!(input instanceof Scalar scalar) || scalar.isNull()) {
            return Optional.of(input);
        }
        List<String> parts = List.of(scalar.text().split(":", -1));
        String source = parts.size() > 1 ? parts.getFirst() : "";
        String target = parts.get(parts.size() > 1 ? 1 : 0);
        if (parts.size() > 3 || !target.startsWith("/") || (parts.size() > 1 && source.isEmpty())) {
            reporter.error(scalar.place(), ComposeText.NEEDS_MOUNT_FORM.format());
            return Optional.empty();
        }
        boolean isPath = !source.isEmpty() && "/.~".indexOf(source.charAt(0)) >= 0;
        Mapping mount = Mapping.empty(scalar.place()).with("type", scalarAt(scalar, isPath ? "bind" : "volume"));
        if (!source.isEmpty()) {
            mount = mount.with("source", scalarAt(scalar, source));
        }
        mount = mount.with("target", scalarAt(scalar, target.replaceFirst("(?<=.)/+$", "")));
        if (isPath) {
            mount = mount.with("bind", Mapping.of("create_host_path", scalarAt(scalar, "true")));
        }
        for (String option : parts.size() > 2 ? parts.get(2).split(",", -1) : new String[0]) {
            Optional<Mapping> more = withOption(mount, option, scalar);
            if (more.isEmpty()) {
                reporter.warn(scalar.place(), ComposeText.UNKNOWN_MOUNT_OPTION.format(option));
            }
            mount = more.orElse(mount);
        }
        return Optional.of(mount);
    }

    /// Returns the mount with one short-syntax option, such as `ro`, applied; empty for an unknown option.
    private static Optional<Mapping> withOption(Mapping mount, String option, Scalar input) {
        return switch (option) {
            case "rw" -> Optional.of(mount);
            case "ro" -> Optional.of(mount.with("read_only", scalarAt(input, "true")));
            case "nocopy" -> Optional.of(withNestedKey(mount, "volume", "nocopy", scalarAt(input, "true")));
            case "z", "Z" -> Optional.of(withNestedKey(mount, "bind", "selinux", scalarAt(input, option)));
            case "shared", "rshared", "slave", "rslave", "private", "rprivate" ->
                Optional.of(withNestedKey(mount, "bind", "propagation", scalarAt(input, option)));
            case "cached", "delegated", "consistent" -> Optional.of(mount.with("consistency", scalarAt(input, option)));
            default -> Optional.empty();
        };
    }

    /// Returns a copy of the mount with `section.key` set, such as `bind.propagation`.
    private static Mapping withNestedKey(Mapping mount, String section, String key, Scalar value) {
        return mount.with(section, mount.mappingAt(section).with(key, value));
    }

    /// Converts `SOURCE:TARGET:PERMISSIONS` to Compose's long syntax. Reports invalid input and returns empty.
    private static Optional<Tree> expandDevice(Tree input, Reporter reporter) {
        if (!(input instanceof Scalar scalar) || scalar.isNull()) {
            return Optional.of(input);
        }
        List<String> parts = List.of(scalar.text().split(":", -1));
        if (parts.size() > 3 || parts.getFirst().isEmpty()) {
            reporter.error(scalar.place(), ComposeText.NEEDS_DEVICE_FORM.format());
            return Optional.empty();
        }
        Mapping device = Mapping.of("source", scalarAt(scalar, parts.getFirst()));
        if (parts.size() > 1) {
            device = device.with("target", scalarAt(scalar, parts.get(1)));
        }
        return Optional.of(parts.size() > 2 ? device.with("permissions", scalarAt(scalar, parts.get(2))) : device);
    }

    /// Creates a string scalar with the source position of another scalar.
    private static Scalar scalarAt(Scalar origin, String text) {
        return Scalar.ofString(origin.place(), text);
    }
}
