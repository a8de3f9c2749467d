package io.panal.core.manager.mounts;

import io.panal.api.codec.Since;
import io.panal.api.reason.DataText;

/// A place on a node where a service keeps files.
///
/// @param name the name of a volume, the absolute path on the host, or the ID of a service
/// @param path the relative path in a volume, or the absolute path in a container; empty for a host path
@Since("0.5.0")
public record DataLocation(Kind kind, String name, String path) {
    /// The kind of storage.
    public enum Kind {
        /// A named volume, or a directory in it.
        VOLUME,
        /// A file or directory of the host.
        HOST_PATH,
        /// The anonymous volumes that a service's containers have at or below a path.
        ANONYMOUS
    }

    /// Returns the location of a whole named volume.
    public static DataLocation ofVolume(String name) {
        return new DataLocation(Kind.VOLUME, name, "");
    }

    /// Returns the location of a host's file or directory.
    public static DataLocation ofHostPath(String path) {
        return new DataLocation(Kind.HOST_PATH, path, "");
    }

    /// Returns the words for this location in a message, such as `volume shop_data`.
    String describe() {
        return switch (kind) {
            case VOLUME ->
                path.isEmpty() ? DataText.THE_VOLUME.format(name) : DataText.PATH_IN_VOLUME.format(path, name);
            case HOST_PATH -> DataText.PATH_OF_HOST.format(name);
            case ANONYMOUS ->
                path.equals("/")
                        ? DataText.ITS_ANONYMOUS_VOLUME.format()
                        : DataText.ITS_ANONYMOUS_VOLUME_AT.format(path);
        };
    }
}
