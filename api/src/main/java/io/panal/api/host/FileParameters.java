package io.panal.api.host;

import java.util.List;

/// The records for the requests about a container's files, except `path`, which may contain arbitrary bytes.
public final class FileParameters {
    private FileParameters() {}

    /// The query parameters of `PUT /containers/X/archive`, which copies files into a container.
    ///
    /// @param noOverwriteDirNonDir whether to reject replacing a file with a directory, or the reverse
    /// @param copyUidGid whether the container's user, if set, becomes the owner of the files
    public record Arrival(
            boolean noOverwriteDirNonDir,
            @Parameter("copyUIDGID") boolean copyUidGid) {}

    /// The body of `POST /panal/containers/X/delete-files`.
    ///
    /// @param paths the files and directories to delete, each absolute and without a symbolic link on its way
    public record Deletion(List<String> paths) {
        public Deletion {
            paths = List.copyOf(paths);
        }
    }
}
