package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.ContainerSpec.Mount.LogDriverLike;
import io.panal.api.model.ContainerSpec.Mount.VolumeOptions;
import io.panal.api.model.Drivers;
import io.panal.api.reason.PlanText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Converts a compose service's `volumes` and `tmpfs` to the mounts of the container spec.
final class TaskMounts {
    /// The default volume options, which are omitted from an anonymous volume's mount.
    private static final VolumeOptions NO_OPTIONS = new VolumeOptions(false, Map.of(), "", Optional.empty());

    private TaskMounts() {}

    /// Converts a compose service's `volumes` and `tmpfs` to the container's mounts.
    static List<Mount> plan(ProjectPart service, Project project, BindMounts binds) {
        List<Mount> planned = new ArrayList<>();
        for (ProjectPart part : service.parts("volumes")) {
            mount(part, project, binds).ifPresent(planned::add);
        }
        planned.addAll(TmpfsMounts.plan(service));
        return planned;
    }

    /// Converts one item of a service's `volumes`. Returns empty after an error, or if copied files replace a bind
    /// mount.
    private static Optional<Mount> mount(ProjectPart part, Project project, BindMounts binds) {
        String type = part.text("type").orElse("volume");
        for (String other : List.of("bind", "volume", "tmpfs")) {
            // The short form's `:z` is a bind option with a warning of its own.
            boolean isOnlySelinux =
                    part.part(other).mapping().entries().keySet().equals(Set.of("selinux"));
            if (!other.equals(type) && part.has(other) && !isOnlySelinux) {
                part.warn(other, PlanText.OPTIONS_OF_OTHER_TYPE.format(type));
            }
        }
        return switch (type) {
            case "bind" -> binds.plan(part);
            case "volume" -> planVolumeMount(part, project);
            case "tmpfs" -> Optional.of(TmpfsMounts.ofVolume(part));
            case String other -> {
                part.reportError("type", PlanText.UNKNOWN_MOUNT_TYPE.format(other));
                yield Optional.empty();
            }
        };
    }

    /// Converts the mount of a named or anonymous volume; empty if the compose file does not define the name.
    private static Optional<Mount> planVolumeMount(ProjectPart part, Project project) {
        ProjectObjects volumes = project.volumes();
        ProjectPart section = part.part("volume");
        String source = part.text("source").orElse("");
        if (source.isEmpty()) {
            var options = new VolumeOptions(
                    section.isTrue("nocopy"),
                    ProjectLabels.ofMount(section, Optional.empty(), project),
                    section.text("subpath").orElse(""),
                    Optional.empty());
            return Optional.of(toVolumeMount(part, "", options));
        }
        return volumes.resolveReference(source, part, "source").map(definition -> {
            Map<String, String> labels = ProjectLabels.ofMount(
                    section, Optional.of(definition).filter(found -> !ProjectObjects.isExternal(found)), project);
            var options = new VolumeOptions(
                    section.isTrue("nocopy"), labels, section.text("subpath").orElse(""), volumeDriver(definition));
            return toVolumeMount(part, volumes.fullName(source), options);
        });
    }

    /// Builds a volume mount. With an empty name, each task gets a new anonymous volume, and empty options are
    /// omitted as in the docker client.
    private static Mount toVolumeMount(ProjectPart part, String name, VolumeOptions options) {
        return new Mount(
                "volume",
                name,
                part.text("target").orElse(""),
                part.isTrue("read_only"),
                "",
                Optional.empty(),
                Optional.of(options).filter(volumeOptions -> !name.isEmpty() || !volumeOptions.equals(NO_OPTIONS)),
                Optional.empty(),
                Optional.empty());
    }

    /// Returns a volume's `driver` and `driver_opts`; empty if neither is set. Reports any driver other than
    /// `local`.
    private static Optional<LogDriverLike> volumeDriver(ProjectPart definition) {
        var driver = new LogDriverLike(definition.text("driver").orElse(""), definition.stringMap("driver_opts"));
        if (!List.of("", Drivers.VOLUME_DRIVER).contains(driver.name())) {
            definition.reportError("driver", PlanText.NO_VOLUME_DRIVER.format(driver.name()));
        }
        return Optional.of(driver)
                .filter(config -> !config.name().isEmpty() || !config.options().isEmpty());
    }
}
