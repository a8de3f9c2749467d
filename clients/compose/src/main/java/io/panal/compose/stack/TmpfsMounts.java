package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.ContainerSpec.Mount.TmpfsOptions;
import io.panal.api.reason.PlanText;
import io.panal.compose.specification.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts a compose service's tmpfs mounts, from `volumes` and from `tmpfs` strings such as
/// `/run:size=64m,mode=1777`.
final class TmpfsMounts {
    /// The default tmpfs options, which are omitted from a mount.
    private static final TmpfsOptions NO_OPTIONS = new TmpfsOptions(0, 0, List.of());

    private TmpfsMounts() {}

    /// Converts an item of `volumes` with `type: tmpfs` to a mount.
    static Mount ofVolume(ProjectPart part) {
        ProjectPart tmpfs = part.part("tmpfs");
        var options = new TmpfsOptions(
                tmpfs.size("size").orElse(0L), tmpfs.fileMode("mode").orElse(0), List.of());
        return mount(part.text("target").orElse(""), part.isTrue("read_only"), options);
    }

    /// Returns a mount for each string in the service's `tmpfs` key.
    static List<Mount> plan(ProjectPart service) {
        return service.texts("tmpfs").stream()
                .map(text -> parseMount(text, service))
                .toList();
    }

    /// Parses a tmpfs string such as `/run:size=64m,mode=1777`.
    private static Mount parseMount(String text, ProjectPart service) {
        int colon = text.indexOf(':');
        long size = 0;
        int mode = 0;
        boolean readOnly = false;
        List<List<String>> others = new ArrayList<>();
        for (String option :
                colon < 0 ? new String[0] : text.substring(colon + 1).split(",", -1)) {
            String[] pair = option.split("=", 2);
            switch (pair[0]) {
                case "", "rw" -> {}
                case "ro" -> readOnly = true;
                case "size" ->
                    size = Units.parseBytes(pair[pair.length - 1])
                            .orElseGet(() -> reportInvalidOption(service, option));
                case "mode" ->
                    mode = ProjectPart.parseOctal(pair[pair.length - 1])
                            .orElseGet(() -> (int) reportInvalidOption(service, option));
                default -> others.add(List.of(pair));
            }
        }
        String target = colon < 0 ? text : text.substring(0, colon);
        return mount(target, readOnly, new TmpfsOptions(size, mode, others));
    }

    /// Reports a malformed `size` or `mode` option, and returns 0 as the substitute value.
    private static long reportInvalidOption(ProjectPart service, String option) {
        service.reportError("tmpfs", PlanText.INVALID_TMPFS_OPTION.format(option));
        return 0;
    }

    /// Builds the Engine API's tmpfs mount for the container path `target`.
    private static Mount mount(String target, boolean readOnly, TmpfsOptions options) {
        return new Mount(
                "tmpfs",
                "",
                target,
                readOnly,
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.of(options).filter(tmpfsOptions -> !tmpfsOptions.equals(NO_OPTIONS)),
                Optional.empty());
    }
}
