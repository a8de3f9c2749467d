package io.panal.compose.stack;

import io.panal.api.codec.PackedFiles;
import io.panal.api.model.Node;
import java.util.List;
import java.util.Optional;

/// Gives the stack planner access to the host with the compose file, for relative bind mounts such as
/// `./site:/www`. All path arguments are absolute.
public interface ClientHost {
    /// Reads a file, or a directory recursively, up to a total size. Follows a symlink only if `path` is the
    /// symlink.
    Files readFiles(String path, int atMostBytes);

    /// Finds the swarm node on which the path refers to the same file as on the client.
    Sharing findSharingNode(String path);

    /// Returns whether a file or directory exists at an absolute path on the client's host.
    boolean exists(String path);

    /// Returns the path under which a node is to mount a relative source. A service must keep its files when a
    /// symbolic link to the project's directory is moved on to the next release.
    default String resolveSource(String path) {
        return path;
    }

    /// Returns whether the swarm has the value of a secret from `panal secret set`, so that its file is not read.
    default boolean isSecretStored(String name) {
        return false;
    }

    /// Returns the inode number of a regular file; empty for anything else.
    default Optional<Long> findInode(String path) {
        return Optional.empty();
    }

    /// The result of reading a bind mount's source in order to copy the files to the nodes.
    sealed interface Files {
        /// The complete contents of the mounted file or directory.
        record Whole(PackedFiles files) implements Files {}

        /// The result for a source that cannot be copied to the nodes.
        ///
        /// @param reason the reason for the user, such as `it is larger than 1000KiB`
        record NotCopyable(String reason) implements Files {}
    }

    /// The result of searching for a swarm node that shares a path with the client's host.
    sealed interface Sharing {
        /// Indicates that a swarm node has the same files as the client at a bind mount's source path.
        ///
        /// @param others the other nodes of the swarm
        record WithNode(Node node, List<Node> others) implements Sharing {}

        /// The result if no node shares the path with the client.
        ///
        /// @param reason the reason for the user
        record None(String reason) implements Sharing {}

        /// Reports that it is unknown whether the nodes share the client's files. No node was queried, because
        /// the command works without a swarm.
        record NotChecked() implements Sharing {}
    }
}
