package io.panal.core.manager.scheduler;

import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.api.text.Architectures;
import java.util.List;
import java.util.stream.Stream;

/// The scheduler's node filters that do not depend on the node's other tasks: availability, platform and plugins.
public final class Filters {
    private Filters() {}

    /// Returns true if a node can get new tasks: the status is ready, and the availability is active.
    public static boolean acceptsTasks(Node node) {
        return node.status().state() == Node.State.READY && node.spec().availability() == Node.Availability.ACTIVE;
    }

    /// Returns true if the spec's image supports the node's OS and architecture. A spec without platforms matches
    /// every node.
    public static boolean supportsPlatform(TaskSpec spec, Node node) {
        List<TaskSpec.Platform> platforms =
                spec.placement().map(TaskSpec.Placement::platforms).orElse(List.of());
        return platforms.isEmpty()
                || node.description()
                        .filter(description ->
                                platforms.stream().anyMatch(requested -> fits(requested, description.platform())))
                        .isPresent();
    }

    /// Returns true if the node has the volume and log drivers that the spec names. The check is skipped for a
    /// plugin type of which the node reports none, as before the first connection.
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

    /// Returns the volume and log drivers that the spec names.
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

    /// Returns true if a node's OS and CPU architecture match the requested platform. Empty requested fields match
    /// anything.
    private static boolean fits(TaskSpec.Platform requested, TaskSpec.Platform actual) {
        return fits(requested.os(), actual.os())
                && fits(
                        Architectures.toGoName(requested.architecture()),
                        Architectures.toGoName(actual.architecture()));
    }

    /// Returns true if the requested OS or architecture name is empty, or equals the actual name ignoring case.
    private static boolean fits(String requested, String actual) {
        return requested.isEmpty() || requested.equalsIgnoreCase(actual);
    }
}
