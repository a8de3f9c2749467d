package io.panal.images.debian;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Describes how to build an image from Debian packages.
///
/// @param name the name of the image
/// @param mainPackage the package that determines the image's version
/// @param others the further packages that the program needs; dependencies are added automatically
/// @param leftOut the dependencies to omit, because only the installation needs these packages
/// @param steps the changes to apply after unpacking
/// @param run the default settings for containers
/// @param version the image's version if no package determines the version, as for Java; otherwise empty
record Recipe(
        String name,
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

    /// Returns the whole recipe as a string, including the scripts' content, as the input of the cache key.
    String text() throws IOException {
        StringBuilder text = new StringBuilder(toString());
        for (PackageStep step : steps) {
            if (step instanceof PackageStep.Script script) {
                text.append(script.text());
            }
        }
        return text.toString();
    }

    /// Creates a recipe whose image has the version of the main package.
    Recipe(
            String name,
            String mainPackage,
            List<String> others,
            List<String> leftOut,
            List<PackageStep> steps,
            Run run) {
        this(name, mainPackage, others, leftOut, steps, run, "");
    }

    /// The default container settings that are written to the image's configuration.
    ///
    /// @param environment the environment variables; `%s` in a value stands for the package's upstream version,
    ///     `%2$s` for the major version
    /// @param ports the exposed ports, such as `80/tcp`
    /// @param volumes the paths whose files outlive the container
    /// @param stopSignal the signal that stops the container; empty for the default
    record Run(
            List<String> entrypoint,
            List<String> command,
            Map<String, String> environment,
            List<String> ports,
            List<String> volumes,
            String stopSignal) {
        Run {
            entrypoint = List.copyOf(entrypoint);
            command = List.copyOf(command);
            ports = List.copyOf(ports);
            volumes = List.copyOf(volumes);
        }
    }
}
