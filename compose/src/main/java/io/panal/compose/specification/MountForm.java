package io.panal.compose.specification;

import io.panal.compose.specification.ShortForm.Reporter;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Optional;

/// Reads `[SOURCE:]TARGET[:OPTIONS]` for volumes and devices.
///
/// A source that begins with `/`, `.` or `~` is a path of the host. Everything else is the name of a volume, even
/// a single letter.
final class MountForm {
    static final ShortForm VOLUME = new ShortForm("data:/var/lib/data:ro", MountForm::volume);
    static final ShortForm DEVICE = new ShortForm("/dev/ttyUSB0:/dev/ttyS0:rw", MountForm::device);

    private MountForm() {}

    private static Optional<Tree> volume(Tree typed, Reporter complaint) {
        if (!(typed instanceof Scalar scalar) || scalar.isNull()) {
            return Optional.of(typed);
        }
        List<String> parts = List.of(scalar.text().split(":", -1));
        String source = parts.size() > 1 ? parts.getFirst() : "";
        String target = parts.get(parts.size() > 1 ? 1 : 0);
        if (parts.size() > 3 || !target.startsWith("/") || (parts.size() > 1 && source.isEmpty())) {
            complaint.at(scalar.place(), "must be `SOURCE:TARGET:OPTIONS` with a target that begins with `/`");
            return Optional.empty();
        }
        boolean isPath = !source.isEmpty() && "/.~".indexOf(source.charAt(0)) >= 0;
        Mapping mount = Mapping.empty(scalar.place()).plus("type", text(scalar, isPath ? "bind" : "volume"));
        if (!source.isEmpty()) {
            mount = mount.plus("source", text(scalar, source));
        }
        mount = mount.plus("target", text(scalar, target.replaceFirst("(?<=.)/+$", "")));
        if (isPath) {
            mount = mount.plus("bind", Mapping.of("create_host_path", text(scalar, "true")));
        }
        for (String option : parts.size() > 2 ? parts.get(2).split(",", -1) : new String[0]) {
            Optional<Mapping> more = with(mount, option, scalar);
            if (more.isEmpty()) {
                complaint.remark(
                        scalar.place(),
                        "`%s` is not an option of volumes, and has no effect: remove it, or write `ro` or `rw`"
                                .formatted(option));
            }
            mount = more.orElse(mount);
        }
        return Optional.of(mount);
    }

    private static Optional<Mapping> with(Mapping mount, String option, Scalar typed) {
        return switch (option) {
            case "rw" -> Optional.of(mount);
            case "ro" -> Optional.of(mount.plus("read_only", text(typed, "true")));
            case "nocopy" -> Optional.of(within(mount, "volume", "nocopy", text(typed, "true")));
            case "z", "Z" -> Optional.of(within(mount, "bind", "selinux", text(typed, option)));
            case "shared", "rshared", "slave", "rslave", "private", "rprivate" ->
                Optional.of(within(mount, "bind", "propagation", text(typed, option)));
            case "cached", "delegated", "consistent" -> Optional.of(mount.plus("consistency", text(typed, option)));
            default -> Optional.empty();
        };
    }

    private static Mapping within(Mapping mount, String section, String key, Scalar value) {
        return mount.plus(section, mount.below(section).plus(key, value));
    }

    private static Optional<Tree> device(Tree typed, Reporter complaint) {
        if (!(typed instanceof Scalar scalar) || scalar.isNull()) {
            return Optional.of(typed);
        }
        List<String> parts = List.of(scalar.text().split(":", -1));
        if (parts.size() > 3 || parts.getFirst().isEmpty()) {
            complaint.at(scalar.place(), "must be `SOURCE:TARGET:PERMISSIONS`");
            return Optional.empty();
        }
        Mapping device = Mapping.of("source", text(scalar, parts.getFirst()));
        if (parts.size() > 1) {
            device = device.plus("target", text(scalar, parts.get(1)));
        }
        return Optional.of(parts.size() > 2 ? device.plus("permissions", text(scalar, parts.get(2))) : device);
    }

    private static Scalar text(Scalar typed, String text) {
        return Scalar.quoted(typed.place(), text);
    }
}
