package io.panal.compose.stack;

import io.panal.core.codec.PackedFiles;
import io.panal.core.model.Node;
import java.util.List;

/// The host that has the compose file, for mounts such as `./site:/www`. Paths are absolute.
public interface ClientHost {
    /// Reads a file, or a directory with all that is in it. It follows a link only if the path itself is one.
    Files readFiles(String path, int atMostBytes);

    /// Finds the node for which the path is the same file as for the client.
    Sharing findSharingNode(String path);

    boolean exists(String path);

    sealed interface Files {
        record Whole(PackedFiles files) implements Files {}

        /// @param reason the reason for the user, such as `it is larger than 1000KiB`
        record NotCopyable(String reason) implements Files {}
    }

    sealed interface Sharing {
        /// @param others the other nodes of the swarm
        record WithNode(Node node, List<Node> others) implements Sharing {}

        /// @param reason the reason for the user
        record None(String reason) implements Sharing {}

        /// The command works without a swarm.
        record NotChecked() implements Sharing {}
    }
}
