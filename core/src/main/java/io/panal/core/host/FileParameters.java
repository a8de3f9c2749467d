package io.panal.core.host;

/// The records for the query parameters of `docker cp` requests, except `path`, which may contain arbitrary bytes.
public final class FileParameters {
    private FileParameters() {}

    /// The query parameters of `PUT /containers/X/archive`, which copies files into a container.
    ///
    /// @param noOverwriteDirNonDir whether to reject replacing a file with a directory, or the reverse
    /// @param copyUidGid whether the container's user, if set, becomes the owner of the files
    public record Arrival(
            boolean noOverwriteDirNonDir,
            @Parameter("copyUIDGID") boolean copyUidGid) {}
}
