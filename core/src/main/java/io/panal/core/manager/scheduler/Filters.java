package io.panal.core.manager.scheduler;

import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import io.panal.core.text.Architectures;
import java.util.List;
import java.util.stream.Stream;

/// Checks the properties of a node that do not depend on its other tasks.
public final class Filters {
    private Filters() {}

    /// Whether a node accepts new tasks at all.
    public static boolean acceptsTasks(Node node) {
        return node.status().state() == Node.State.READY && node.spec().availability() == Node.Availability.ACTIVE;
    }

    /// Whether the image supports the node's platform. A spec without platforms fits everywhere.
    public static boolean supportsPlatform(TaskSpec spec, Node node) {
        List<TaskSpec.Platform> platforms =
                spec.placement().map(TaskSpec.Placement::platforms).orElse(List.of());
        return platforms.isEmpty()
                || node.description()
                        .filter(description -> platforms.stream().anyMatch(requested -> fits(requested, description.platform())))
                        .isPresent();
    }

    /// Whether the node has the volume and log drivers that the spec names. If a node reports no plugins of a
    /// kind, for example because it has not connected yet, this check is skipped.
    public static boolean hasPlugins(TaskSpec spec, Node node) {
        if (spec.logDriver().isEmpty() && spec.mounts().isEmpty()) {
            return true;
        }
        return requiredPlugins(spec).allMatch(requested -> {
            List<String> installed = node.description().map(Node.Description::engine).stream()
                    .flatMap(engine -> engine.plugins().stream())
                    .filter(plugin -> plugin.type().equals(requested.type()))
                    .map(Node.Plugin::name)
                    .toList();
            return installed.isEmpty() || installed.contains(requested.name());
        });
    }

    private static Stream<Node.Plugin> requiredPlugins(TaskSpec spec) {
        Stream<Node.Plugin> volumes = spec.mounts().stream()
                .flatMap(mount -> mount.volumeOptions().stream())
                .flatMap(options -> options.driverConfig().stream())
                .map(driver -> new Node.Plugin("Volume", driver.name()));
        // `none` is part of the engine, not a plugin.
        Stream<Node.Plugin> logs = spec.logDriver().stream()
                .filter(driver -> !driver.name().equals("none"))
                .map(driver -> new Node.Plugin("Log", driver.name()));
        return Stream.concat(volumes, logs).filter(plugin -> !plugin.name().isEmpty());
    }

    private static boolean fits(TaskSpec.Platform requested, TaskSpec.Platform actual) {
        return fits(requested.os(), actual.os())
                && fits(Architectures.toGoName(requested.architecture()), Architectures.toGoName(actual.architecture()));
    }

    private static boolean fits(String requested, String actual) {
        return requested.isEmpty() || requested.equalsIgnoreCase(actual);
    }
}
