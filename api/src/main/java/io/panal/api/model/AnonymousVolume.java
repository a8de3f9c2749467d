package io.panal.api.model;

import io.panal.api.text.Printable;
import java.util.regex.Pattern;

/// An anonymous volume that a task passes on to its successor, as the task's node reports it.
///
/// @param name the volume's name on the node
/// @param path the mount target in the container
/// @param hasFiles whether a container has written to the volume; the image's own files do not count
public record AnonymousVolume(String name, String path, boolean hasFiles) {
    /// Limits the length of a reported name to that of a generated name.
    private static final int NAME_CHARACTERS_MAX = 64;
    /// The length at which a reported path is truncated.
    private static final int PATH_CHARACTERS_MAX = 128;

    /// Matches the paths of caches, logs and temporary files. `/var/lib` is for state, so a `log` there is data.
    private static final Pattern SCRATCH =
            Pattern.compile("(/var)?/run(/.*)?|(?!/var/lib/)(/.*)?/\\.?(caches?|logs?|te?mp)(/.*)?");

    public AnonymousVolume {
        name = Printable.line(name, NAME_CHARACTERS_MAX);
        path = Printable.line(path, PATH_CHARACTERS_MAX);
    }

    /// Returns whether a container path is that of a cache, of logs or of temporary files. Such files are kept
    /// too, but justify no downtime.
    public static boolean isScratch(String path) {
        return SCRATCH.matcher(path).matches();
    }

    /// Returns whether the volume has files that are worth a service's downtime.
    public boolean hasData() {
        return hasFiles && !isScratch(path);
    }
}
