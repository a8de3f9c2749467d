package io.panal.volumes.docker;

import io.panal.api.text.Printable;
import java.util.List;

/// Describes a Docker container that belongs to no service, so that a stack migration can report the effects on
/// such containers.
///
/// @param mounts the names of the container's volumes, and the sources of the bind mounts
/// @param labels the label keys only, because the values may be secret
public record DockerContainer(
        String id,
        String name,
        String image,
        boolean isRunning,
        List<String> networks,
        List<String> mounts,
        List<String> labels) {
    /// The maximum length of a container's reported list of networks, mounts or labels.
    private static final int ENTRIES_MAX = 32;

    /// Makes the strings printable and truncates the lists, because the values come from another node.
    public DockerContainer {
        id = Printable.line(id);
        name = Printable.line(name);
        image = Printable.line(image);
        networks = sanitize(networks);
        mounts = sanitize(mounts);
        labels = sanitize(labels);
    }

    /// Truncates a list to [#ENTRIES_MAX] entries, and converts each entry to one printable line.
    private static List<String> sanitize(List<String> texts) {
        return texts.stream().limit(ENTRIES_MAX).map(Printable::line).toList();
    }
}
