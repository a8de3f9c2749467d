package io.panal.images.debian;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// How to build an image from packages.
///
/// @param name the name of the image
/// @param mainPackage the package that gives the image its version
/// @param others further packages that the program needs; dependencies are added automatically
/// @param leftOut dependencies that only the installation needs
/// @param steps after unpacking
/// @param run how containers start
/// @param version if it does not come from a package, as for Java; empty for the main package's version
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

    /// The whole recipe as text, including its scripts, to detect changes.
    String text() throws IOException {
        StringBuilder text = new StringBuilder(toString());
        for (PackageStep step : steps) {
            if (step instanceof PackageStep.Script script) {
                text.append(script.text());
            }
        }
        return text.toString();
    }

    /// A recipe for one package.
    Recipe(
            String name,
            String mainPackage,
            List<String> others,
            List<String> leftOut,
            List<PackageStep> steps,
            Run run) {
        this(name, mainPackage, others, leftOut, steps, run, "");
    }

    /// @param volumes paths whose files outlive the container
    /// @param environment `%s` in a value stands for the package's upstream version, `%2$s` for its first number
    /// @param ports such as `80/tcp`
    /// @param stopSignal empty for the default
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
