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

/// What [VolumeKeeper] needs of its daemon.
public interface KeeperHost {
    Volumes volumes();

    Containers containers();

    /// Returns the daemon's exec root, which is usually in memory and so outlasts a disk's failure.
    Path execRoot();

    /// A container after its start, if that is under way.
    Container awaitPendingStart(String id) throws IOException;

    /// @throws IOException if a container runs with the volume, after waiting for those that are starting
    default void requireNoRunningContainer(String name) throws IOException {
        VolumeCopies.requireNoRunningContainer(this, name, _ -> true);
    }

    /// Creates a volume unless it exists, with an event.
    void create(String name, Map<String, String> labels) throws IOException;

    /// Deletes a volume with its files, with an event.
    void remove(String name) throws IOException;

    /// Pulls an image unless it is here.
    void pull(TaskImage image) throws IOException, InterruptedException;

    /// Opens the connection on which another node sends a volume.
    ///
    /// @throws CopyRefusedException with that node's reason
    Socket connect(VolumeOrder.FromNode source, String request) throws IOException;

    /// Lets a keeper answer other nodes, and decide which volumes users may remove.
    ///
    /// @param keeper empty ends that
    void registerKeeper(Optional<VolumeKeeper> keeper);
}
