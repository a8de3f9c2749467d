package io.panal.machines.model;

import java.util.ArrayList;
import java.util.List;

/// The options of the daemon in a machine, as set by docker-machine's `--engine-...` flags.
///
/// @param flags the `flag=value` entries, each passed to the daemon as `--flag=value`
/// @param storageDriver the name of the storage driver; empty for the daemon's default
public record EngineOptions(
        List<String> flags,
        List<String> environment,
        List<String> insecureRegistries,
        List<String> labels,
        List<String> registryMirrors,
        String storageDriver) {
    public EngineOptions {
        flags = List.copyOf(flags);
        environment = List.copyOf(environment);
        insecureRegistries = List.copyOf(insecureRegistries);
        labels = List.copyOf(labels);
        registryMirrors = List.copyOf(registryMirrors);
    }

    /// Returns options that leave all daemon settings at the defaults.
    public static EngineOptions none() {
        return new EngineOptions(List.of(), List.of(), List.of(), List.of(), List.of(), "");
    }

    /// Returns these options as command-line arguments in dockerd's format. Environment variables are not
    /// included.
    public List<String> arguments() {
        var arguments = new ArrayList<String>();
        labels.forEach(label -> arguments.addAll(List.of("--label", label)));
        insecureRegistries.forEach(registry -> arguments.addAll(List.of("--insecure-registry", registry)));
        registryMirrors.forEach(mirror -> arguments.addAll(List.of("--registry-mirror", mirror)));
        if (!storageDriver.isEmpty()) {
            arguments.addAll(List.of("--storage-driver", storageDriver));
        }
        flags.forEach(flag -> arguments.add("--" + flag));
        return List.copyOf(arguments);
    }
}
