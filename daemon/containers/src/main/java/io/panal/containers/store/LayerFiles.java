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

/// Locates the directories of an image's unpacked layers, and reads the image's users and groups.
public final class LayerFiles {
    /// The maximum number of images whose users and groups are cached. A full cache is cleared.
    private static final int CACHED_IMAGES_MAX = 64;
    /// Limits the characters of `/etc/passwd` and `/etc/group` that are cached for an image.
    private static final int CACHED_LENGTH_MAX = 64 << 10;

    private final Containerd containerd;
    /// A cache of users and groups, by the name of the image's topmost snapshot, whose content never changes.
    private final Map<String, Accounts> accounts = new HashMap<>();

    /// Creates a reader of containerd's snapshots, with an empty cache.
    public LayerFiles(Containerd containerd) {
        this.containerd = containerd;
    }

    /// Returns the users and groups of an image. The result is cached, so tasks that start together read the files
    /// only once.
    ///
    /// @param snapshot the name of the image's topmost snapshot; empty for an image without layers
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
        Accounts read = PrivateRoot.runAfterMounting(
                () -> HostMounts.mountLayers(layers, top), top, () -> Accounts.readFromRoot(Path.of("/")));
        if (accounts.size() >= CACHED_IMAGES_MAX) {
            accounts.clear();
        }
        if (read.passwd().length() + read.group().length() <= CACHED_LENGTH_MAX) {
            accounts.put(snapshot, read);
        }
        return read;
    }

    /// Returns the host directories of a snapshot's layers, topmost first.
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

    /// Extracts the layer directories from a containerd mount: a bind mount for a single layer, or an overlay for
    /// several.
    private static Stream<Path> directories(Mount mount) {
        return mount.getOptionsList().stream()
                .filter(option -> option.startsWith("lowerdir="))
                .findFirst()
                .map(option -> Stream.of(option.substring("lowerdir=".length()).split(":")))
                .orElse(Stream.of(mount.getSource()))
                .map(Path::of);
    }
}
