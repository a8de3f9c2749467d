package io.panal.containers.store;

import io.panal.containerd.snapshots.RemoveSnapshotRequest;
import io.panal.containerd.snapshots.ViewSnapshotRequest;
import io.panal.containerd.types.Mount;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/// Finds the directories of an image's layers, and its users.
public final class LayerFiles {
    private static final int CACHED_IMAGES_MAX = 64;
    private static final int CACHED_LENGTH_MAX = 64 << 10;

    private final Containerd containerd;
    /// By name of the image's topmost snapshot, whose content never changes.
    private final Map<String, Accounts> accounts = new HashMap<>();

    public LayerFiles(Containerd containerd) {
        this.containerd = containerd;
    }

    /// The users and groups of an image. Tasks that start together read them once.
    ///
    /// @param snapshot the image's topmost; empty for an image without layers
    public synchronized Accounts accounts(String snapshot) throws IOException {
        // This also loads the class, which is not possible under the image's root.
        Accounts none = Accounts.none();
        Accounts known = snapshot.isEmpty() ? none : accounts.get(snapshot);
        if (known != null) {
            return known;
        }
        List<Path> layers = layers(snapshot);
        // Only the reading thread sees the mount, so any directory serves as its target.
        Path top = layers.getFirst();
        Accounts read =
                PrivateRoot.runAfterMounting(() -> HostMounts.mountLayers(layers, top), top, () -> Accounts.readFromRoot(Path.of("/")));
        if (accounts.size() >= CACHED_IMAGES_MAX) {
            accounts.clear();
        }
        if (read.passwd().length() + read.group().length() <= CACHED_LENGTH_MAX) {
            accounts.put(snapshot, read);
        }
        return read;
    }

    /// The directories of an image's layers, topmost first.
    public List<Path> layers(String snapshot) throws ContainersException {
        var key = "panal-look-" + UUID.randomUUID();
        var view = ViewSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(key)
                .setParent(snapshot)
                .build();
        var mounts = Containerd.call(() -> containerd.snapshots().view(view)).getMountsList();
        var remove = RemoveSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(key)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.snapshots().remove(remove));
        return mounts.stream().flatMap(LayerFiles::directories).toList();
    }

    /// containerd mounts a single layer by a bind mount, and several layers by an overlay.
    private static Stream<Path> directories(Mount mount) {
        return mount.getOptionsList().stream()
                .filter(option -> option.startsWith("lowerdir="))
                .findFirst()
                .map(option -> Stream.of(option.substring("lowerdir=".length()).split(":")))
                .orElse(Stream.of(mount.getSource()))
                .map(Path::of);
    }
}
