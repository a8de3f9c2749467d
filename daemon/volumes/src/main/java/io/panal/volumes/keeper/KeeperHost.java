package io.panal.volumes.keeper;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Gives the [VolumeKeeper] access to the daemon's volumes, containers, images and connections to other nodes.
public interface KeeperHost {
    /// Returns the store of this host's local volumes.
    Volumes volumes();

    /// Returns the service that manages this host's containers.
    Containers containers();

    /// Returns the daemon's exec root, which is usually in memory and so outlasts a disk's failure.
    Path execRoot();

    /// Returns a container's current state, after waiting for a start that is in progress.
    Container awaitPendingStart(String id) throws IOException;

    /// Checks that no container runs with a volume, after waiting for containers that are starting.
    ///
    /// @throws IOException if such a container runs
    default void requireNoRunningContainer(String name) throws IOException {
        VolumeCopies.requireNoRunningContainer(this, name, _ -> true);
    }

    /// Creates a local volume if missing, and publishes the Engine API event.
    void create(String name, Map<String, String> labels) throws IOException;

    /// Deletes a local volume with all files, and publishes the Engine API event.
    void remove(String name) throws IOException;

    /// Pulls an image, unless this node already has the image.
    void pull(TaskImage image) throws IOException, InterruptedException;

    /// Opens a connection to another node, on which that node sends the requested volume.
    ///
    /// @throws CopyRefusedException with the other node's reason for rejecting the request
    Socket connect(VolumeOrder.FromNode source, String request) throws IOException;

    /// Registers this node's volume controller (the keeper) with the daemon. The keeper responds to other nodes'
    /// requests for volumes, and decides which volumes users may remove.
    ///
    /// @param keeper the keeper; empty to unregister
    void registerKeeper(Optional<VolumeKeeper> keeper);
}
