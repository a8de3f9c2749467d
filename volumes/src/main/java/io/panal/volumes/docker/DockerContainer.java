package io.panal.volumes.docker;

import io.panal.core.text.Printable;
import java.util.List;

/// Describes a container of Docker that belongs to no service, so that a move can tell what it would lose.
///
/// @param mounts the names of its volumes, and the sources of its bind mounts
/// @param labels the keys of its labels; the values may be secret
public record DockerContainer(
        String id,
        String name,
        String image,
        boolean isRunning,
        List<String> networks,
        List<String> mounts,
        List<String> labels) {
    private static final int ENTRIES_MAX = 32;

    /// Makes the texts printable, and limits the lists, because they come from another node.
    public DockerContainer {
        id = Printable.line(id);
        name = Printable.line(name);
        image = Printable.line(image);
        networks = sanitize(networks);
        mounts = sanitize(mounts);
        labels = sanitize(labels);
    }

    private static List<String> sanitize(List<String> texts) {
        return texts.stream().limit(ENTRIES_MAX).map(Printable::line).toList();
    }
}
