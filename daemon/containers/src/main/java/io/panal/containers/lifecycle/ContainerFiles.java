package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerState;
import io.panal.containers.specification.VolumeMounts;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ImageDocuments;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.LayerFiles;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.PrivateRoot;
import io.panal.kernel.time.ActionTimes;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Reads and writes the files of containers and images, and turns a container's changes into a layer.
public final class ContainerFiles {

    private final Containerd containerd;
    private final TrackedContainers tracked;
    private final RootFiles files;
    private final VolumeMounts volumes;
    private final ImageStore images;
    private final ActionTimes times;

    ContainerFiles(
            Containerd containerd,
            TrackedContainers tracked,
            RootFiles files,
            VolumeMounts volumes,
            ImageStore images,
            ActionTimes times) {
        this.containerd = containerd;
        this.tracked = tracked;
        this.files = files;
        this.volumes = volumes;
        this.images = images;
        this.times = times;
    }

    /// Runs work that reads or changes a container's files, including volumes. The working thread's root is the
    /// container's root, so no symlink leads to host files.
    ///
    /// @param work the work, which runs on a dedicated thread
    public <T> T accessFiles(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FileArchive.loadClasses();
        var container = tracked.require(id);
        return volumes.withVolumesMounted(container.view(), () -> files.runInContainer(container, work));
    }

    /// Returns the UID and GID of a container's processes; empty if neither the plan nor the image names a user,
    /// which means root.
    public Optional<TarEntry.Owner> owner(String id) throws IOException {
        var container = tracked.require(id);
        var name = images.nameOf(container.image);
        var image = name.isPresent() ? images.find(name.get()) : Optional.<StoredImage>empty();
        var user = container
                .plan()
                .process()
                .user()
                .or(() -> image.map(stored -> stored.configuration().process().user()))
                .orElse("");
        if (user.isEmpty()) {
            return Optional.empty();
        }
        var accounts = container.state() instanceof ContainerState.Running running
                ? Accounts.readFromProcess(running.pid())
                : new LayerFiles(containerd)
                        .accounts(image.map(ContainerFiles::topChainId).orElse(""));
        var identity = accounts.resolve(user, List.of());
        return Optional.of(new TarEntry.Owner(identity.uid(), identity.gid()));
    }

    /// Runs work on a container's files like [#accessFiles], but read-only and without volumes.
    public <T> T accessLayerFiles(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FileArchive.loadClasses();
        return files.runInLayers(tracked.require(id), work);
    }

    /// Runs work like [#accessFiles], but only on the container's writable layer. The container must be stopped.
    public <T> T accessWritableLayer(String id, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return PrivateRoot.run(files.writable(tracked.require(id).id()).upper(), List.of(), work);
    }

    /// Runs an action with read-only access to an image's file system, as [#accessFiles] does for a container.
    /// Without an image, the file system is empty.
    public <T> T accessImageFiles(Optional<StoredImage> image, NetworkNamespace.NamespaceAction<T> work)
            throws IOException {
        FileArchive.loadClasses();
        return files.runInImage(image.map(ContainerFiles::topChainId).orElse(""), work);
    }

    /// Stores a container's file changes as a new image layer, which the import protects from garbage collection.
    public ImageLayer diffToLayer(String id, ImageImport imageImport) throws IOException {
        var image = images.describe(tracked.require(id).image);
        return files.diffToLayer(id, topChainId(image), imageImport);
    }

    /// Turns an exited container's file changes into an image layer, like [#diffToLayer]. Reuses the container's
    /// files as the unpacked layer, so the container must be removed afterwards.
    public ImageLayer takeChanges(String id, ImageImport imageImport) throws IOException {
        var image = images.describe(tracked.require(id).image);
        var layer = files.diffToLayer(id, topChainId(image), imageImport);
        imageImport.commitSnapshot(id, images.layers(image), layer);
        return layer;
    }

    /// Returns the files that a container has added, modified or deleted, ordered by path, as for `docker diff`.
    public List<FileChange> changedFiles(String id) throws IOException {
        Stopwatch begin = Stopwatch.start();
        List<FileChange> changes = files.writable(tracked.require(id).id()).changes();
        times.recordDuration("changes", begin);
        return changes;
    }

    /// Returns the size in bytes of a container's writable layer.
    public long writtenBytes(String id) throws IOException {
        return files.writable(tracked.require(id)).sizeBytes();
    }

    /// Returns the OCI chain ID that names the snapshot of the image's top layer; an empty string without layers.
    private static String topChainId(StoredImage image) {
        var chain = ImageDocuments.chainIds(image.configuration().layers());
        return chain.isEmpty() ? "" : chain.getLast();
    }
}
