package io.panal.images.debian;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Describes how to build an image from Debian packages.
///
/// @param name the name of the image
/// @param original the public image that the built image stands for
/// @param mainPackage the package that determines the image's version
/// @param others the further packages that the program needs; dependencies are added automatically
/// @param leftOut the dependencies to omit, because only the installation needs these packages
/// @param steps the changes to apply after unpacking
/// @param run the default settings for containers
/// @param version the image's version if no package determines the version, as for Java; otherwise empty
record Recipe(
        String name,
        Original original,
        String mainPackage,
        List<String> others,
        List<String> leftOut,
        List<PackageStep> steps,
        Run run,
        String version) {
    Recipe {
        others = List.copyOf(others);
        leftOut = List.copyOf(leftOut);
        steps = List.copyOf(steps);
    }

    /// Returns all that determines the image's files, including the scripts' content, as the input of a cache key.
    String describeFiles() throws IOException {
        var text = new StringBuilder(
                List.of(original, mainPackage, others, leftOut, steps, version).toString());
        for (PackageStep step : steps) {
            if (step instanceof PackageStep.Script script) {
                text.append(script.text());
            }
        }
        return text.toString();
    }

    /// Creates a recipe whose image has the version of the main package, and lacks the packages that only install.
    Recipe(String name, Original original, String mainPackage, List<String> others, List<PackageStep> steps, Run run) {
        this(name, original, mainPackage, others, Recipes.INSTALL_ONLY_PACKAGES, steps, run, "");
    }

    /// The default container settings that are written to the image's configuration.
    ///
    /// @param environment the environment variables; `%s` in a value stands for the package's upstream version,
    ///     `%2$s` for the major version
    /// @param ports the exposed ports, such as `80/tcp`
    /// @param volumes the paths whose files outlive the container
    /// @param stopSignal the signal that stops the container; empty for the default
    /// @param workingDirectory the directory in which commands start; empty for the root
    record Run(
            List<String> entrypoint,
            List<String> command,
            Map<String, String> environment,
            List<String> ports,
            List<String> volumes,
            String stopSignal,
            String workingDirectory) {
        /// Returns the settings of an image that only has a command and environment variables.
        static Run of(List<String> command, Map<String, String> environment) {
            return new Run(List.of(), command, environment, List.of(), List.of(), "", "");
        }

        Run {
            entrypoint = List.copyOf(entrypoint);
            command = List.copyOf(command);
            // The order is part of the cache key, and `Map.of` has another in each process.
            environment = Collections.unmodifiableMap(new TreeMap<>(environment));
            ports = List.copyOf(ports);
            volumes = List.copyOf(volumes);
        }
    }
}
