package io.panal.node.work;

import io.panal.containers.images.ImageSource;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerVolumes;
import io.panal.node.sharing.SharedImages;
import io.panal.volumes.keeper.KeeperHost;
import io.panal.volumes.keeper.VolumeKeeper;
import io.panal.volumes.transfer.CopyRefusedException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Gives the [VolumeKeeper] access to this host's containers, images and transfer port. The keeper manages the
/// service volumes that are bound to this node.
public record VolumeKeeperHost(
        Volumes volumes, ContainerServices host, SharedImages shared, ImageSource images, Path execRoot)
        implements KeeperHost {
    @Override
    public Containers containers() {
        return host.containers();
    }

    @Override
    public Container awaitPendingStart(String id) throws IOException {
        return host.requireSettled(id);
    }

    @Override
    public void create(String name, Map<String, String> labels) throws IOException {
        Volumes.Volume _ = host.volumes().ensure(Volumes.RequestedVolume.of(name), labels);
    }

    @Override
    public void remove(String name) throws IOException {
        host.volumes().remove(name);
    }

    @Override
    public void pull(TaskImage image) throws IOException, InterruptedException {
        String _ = images.ensure(image);
    }

    @Override
    public Socket connect(VolumeOrder.FromNode source, String request) throws IOException {
        try {
            return shared.connectToVolume(source, request);
        } catch (SharedImages.RefusedException refused) {
            throw new CopyRefusedException(String.valueOf(refused.getMessage()));
        }
    }

    @Override
    public void registerKeeper(Optional<VolumeKeeper> keeper) {
        host.volumes().setPinHooks(keeper.map(KeeperHooks::new));
        shared.setVolumes(keeper.map(volumes -> (target, request) -> volumes.respond(target, request)::send));
    }

    /// Forwards the creations and removals of local volumes to the [VolumeKeeper].
    private record KeeperHooks(VolumeKeeper keeper) implements ContainerVolumes.PinnedVolumeHooks {
        @Override
        public Optional<String> removalBlocker(String name) throws IOException {
            return keeper.findRemovalObstacle(name);
        }

        @Override
        public void onUserRemoval(String name) throws IOException {
            keeper.recordRemoval(name);
        }

        @Override
        public void onVolumesChanged() {
            keeper.wakeUp();
        }
    }
}
