package io.panal.containers.store;

import io.panal.api.text.StackImageNames;
import io.panal.containerd.content.InfoRequest;
import io.panal.containerd.content.ReadContentRequest;
import io.panal.containerd.images.CreateImageRequest;
import io.panal.containerd.images.DeleteImageRequest;
import io.panal.containerd.images.Image;
import io.panal.containerd.images.UpdateImageRequest;
import io.panal.containerd.snapshots.StatSnapshotRequest;
import io.panal.containerd.types.Descriptor;
import io.panal.containers.plan.ContainersException;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Platform;
import io.panal.kernel.disk.DamagedData;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.SingleUseThread;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Provides this host's images: the names, blobs and unpacked layers that containerd stores. Start at [#find], and
/// at [#beginImport] to add an image.
///
/// Callers resolve short names; this class stores names unchanged. Thread-safe.
public final class ImageStore {
    /// The prefix of the internal image names for results of build steps. No registry has this hostname.
    public static final String BUILD_STEP = "step.build.internal/";

    /// The prefix of the unique name under which a build step's result is stored as an image. A unique name is
    /// needed because the image's other names are cache keys, which another build may reassign at any time.
    public static final String BUILD_RESULT = BUILD_STEP + "result-";

    /// The prefix of the placeholder names for untagged (dangling) images.
    public static final String UNNAMED = "none.build.internal/";

    private static final System.Logger LOG = System.getLogger(ImageStore.class.getName());

    /// Matches a well-formed digest, which is safe to use in the path of a blob's file.
    private static final Pattern DIGEST = Pattern.compile("[a-z0-9]{1,20}:[0-9a-f]{1,200}");

    private final Containerd containerd;
    /// The directory in which containerd (1.0 to 2.1) keeps complete blobs, as files named
    /// `ALGORITHM/HEXADECIMAL`.
    private final Path blobs;
    /// containerd's root directory, whose file system is synced after a layer is unpacked.
    private final Path snapshots;

    /// The incomplete blob downloads, kept so that a pull can resume.
    private final PartialBlobs partial;
    /// Tracks the automatically pulled images, which may be garbage-collected.
    private final CachedImages cached;

    /// The imports in progress. An import relies on existing blobs and layers, so [#evict] removes nothing unless
    /// this set is empty.
    private final Set<ImageImport> activeImports = new HashSet<>();

    /// Serializes the eviction of an image with the start of imports and with image lookups.
    private final ReentrantLock evictionLock = new ReentrantLock();
    /// A cache of containerd's image names and targets, which stays valid because only Panal changes this
    /// namespace.
    private final Map<String, Descriptor> names = new ConcurrentHashMap<>();

    private final ImageMetadataCache metadata;

    /// Opens the store, with half of the daemon's memory account as the limit for cached metadata.
    ///
    /// @param data the same directory as for [ContainerdProcess#start]
    public ImageStore(Containerd containerd, Path data) throws IOException {
        this(containerd, data, MemoryAccount.OF_DAEMON.capacityBytes() / 2);
    }

    /// Opens the store, discards the unfinished imports of a previous daemon, and loads the image names.
    ///
    /// @param cacheBytesMax the memory limit for the cached metadata of all images together
    ImageStore(Containerd containerd, Path data, long cacheBytesMax) throws IOException {
        this.metadata = new ImageMetadataCache(containerd, this, cacheBytesMax);
        this.containerd = containerd;
        this.blobs = data.resolve("containerd/io.containerd.content.v1.content/blobs");
        this.snapshots = data.resolve("containerd");
        this.partial = new PartialBlobs(data.resolve("arriving"));
        this.cached = new CachedImages(data.resolve("cached-images"));
        try {
            ImageImport.deleteStaleLeases(containerd);
        } catch (ContainersException failed) {
            // The daemon must start on a full disk too; the leases also expire by themselves.
            LOG.log(Level.WARNING, () -> "could not end unfinished imports of images reason=" + failed.text());
        }
        new ImageRecords(containerd, image -> names.put(image.getName(), image.getTarget())).readAll();
    }

    /// Starts adding an image. No image is evicted until the caller closes the returned import.
    public ImageImport beginImport() throws ContainersException {
        var imageImport = new ImageImport(containerd, this);
        try (var _ = HeldLock.lock(evictionLock)) {
            activeImports.add(imageImport);
        }
        return imageImport;
    }

    /// Unregisters a finished import, which then no longer blocks the eviction of images.
    void onImportClosed(ImageImport imageImport) {
        try (var _ = HeldLock.lock(evictionLock)) {
            activeImports.remove(imageImport);
        }
    }

    /// Syncs the file system of the unpacked layers to disk. containerd records a layer without an fsync, so a
    /// power failure would leave the layer's files permanently empty.
    void flushLayers() throws ContainersException {
        try (OpenFile directory = OpenFile.directory(snapshots)) {
            // A virtual thread would pin its carrier during the sync, and so stall the layer downloads.
            var _ = SingleUseThread.run(() -> {
                directory.syncFileSystem();
                return directory;
            });
        } catch (IOException failed) {
            throw ContainersException.failure("cannot write a layer to the disk: " + failed.getMessage());
        }
    }

    /// Fsyncs the blob directories. containerd 1.6 fsyncs a blob's content and the database, but not the directory
    /// into which the blob is renamed.
    void flushBlobNames() throws ContainersException {
        try {
            for (Path algorithm : Directories.list(blobs)) {
                DurableFile.flush(algorithm);
            }
        } catch (IOException failed) {
            throw ContainersException.failure("cannot write an image to the disk: " + failed.getMessage());
        }
    }

    /// Returns the tracker of automatically pulled images, which [#evict] may remove.
    public CachedImages cached() {
        return cached;
    }

    /// Removes an automatically pulled image with all its names.
    ///
    /// @return false if the image was used after `lastUse` or now belongs to the user, or if an import is in
    ///     progress
    public boolean evict(String digest, Instant lastUse) throws ContainersException {
        try (var _ = HeldLock.lock(evictionLock)) {
            if (!activeImports.isEmpty() || !cached.isUnusedSince(digest, lastUse)) {
                return false;
            }
            for (String name : namesByDigest().getOrDefault(digest, List.of())) {
                remove(name);
            }
            return true;
        }
    }

    /// Looks up an image name and records a use, which postpones the image's eviction; returns null for an unknown
    /// name.
    private @Nullable Descriptor findAndRecordUse(String name) {
        try (var _ = HeldLock.lock(evictionLock)) {
            var target = names.get(name);
            if (target != null) {
                cached.recordUse(target.getDigest());
            }
            return target;
        }
    }

    /// Returns an image's disk usage in bytes: the blobs by digest, and the unpacked layers by ChainID.
    public Map<String, Long> diskUsageByPart(StoredImage image) throws ContainersException {
        var known = metadata.require(image.digest());
        Map<String, Long> parts = new HashMap<>();
        parts.put(known.descriptor().digest(), known.descriptor().sizeBytes());
        parts.put(
                known.manifest().configuration().digest(),
                known.manifest().configuration().sizeBytes());
        known.manifest().layers().forEach(blob -> parts.put(blob.digest(), blob.sizeBytes()));
        // The prefix keeps the keys distinct, because the lowest layer's ChainID equals the digest of its archive.
        image.layers().forEach(layer -> parts.put("unpacked " + layer.chain(), layer.sizeBytes()));
        return parts;
    }

    /// Returns the estimated heap size of an image's cached metadata.
    public long memoryBytes(StoredImage image) throws ContainersException {
        return metadata.require(image.digest()).memoryBytes();
    }

    /// Returns the total size of all blobs, including incomplete blobs and blobs that only the swarm's registry
    /// uses.
    public long blobBytes() throws IOException {
        return FileTrees.sizeBytes(blobs) + partial.sizeBytes();
    }

    /// Opens a file that receives a blob for an import.
    ///
    /// @param digest the digest of a blob that no other import is writing; empty if not yet known
    BlobFile openBlobFile(ImageImport imageImport, Optional<String> digest) throws IOException {
        Path file = digest.map(partial::acquire).orElseGet(partial::acquireTemporary);
        try {
            return new BlobFile(imageImport, partial, file, blobs);
        } catch (IOException failed) {
            partial.release(file);
            throw failed;
        }
    }

    /// Deletes the partial blobs that failed pulls have left for resuming.
    ///
    /// @return the number of bytes freed
    public long prunePartialBlobs() throws IOException {
        return partial.prune();
    }

    /// Returns whether an image name is internal to Panal and hidden from users.
    public static boolean isInternal(String name) {
        return name.startsWith(BUILD_STEP) || name.startsWith(UNNAMED);
    }

    /// Returns an image's layers, lowest first, with OCI media types.
    public List<ImageLayer> layers(StoredImage image) throws ContainersException {
        var manifest = metadata.require(image.digest()).manifest();
        var layers = new ArrayList<ImageLayer>();
        for (int i = 0; i < manifest.layers().size(); i++) {
            var blob = manifest.layers().get(i);
            var unpacked = image.configuration().layers().get(i);
            layers.add(new ImageLayer(blob.mediaType(), blob.digest(), unpacked, blob.sizeBytes()).asOci());
        }
        return List.copyOf(layers);
    }

    /// Returns the descriptor of the manifest for this host's platform, even if the image was pulled through an
    /// index.
    public ImageManifest manifest(StoredImage image) throws ContainersException {
        return metadata.require(image.digest()).descriptor();
    }

    /// Reads the original JSON of an image's configuration from disk; the JSON is not cached.
    public byte[] readConfigurationJson(StoredImage image) throws ContainersException {
        return readChecked(image.configuration().id());
    }

    /// Reads an image's platform, including the variant, from the configuration.
    public Platform platform(StoredImage image) throws ContainersException {
        return Platform.of(ConfigurationDocument.read(readConfigurationJson(image)));
    }

    /// Returns the locally stored images of a multi-platform index, which may be unnamed; empty for an image
    /// without an index.
    public List<StoredImage> platformImages(StoredImage image) throws ContainersException {
        var members = new ArrayList<StoredImage>();
        for (var blob : ImageDocuments.parseIndex(readChecked(image.digest()))) {
            if (size(blob.digest()).isPresent()) {
                members.add(describe(blob.digest()));
            }
        }
        return members;
    }

    /// Returns whether an image has this name. Counts as a use of the image, which postpones eviction.
    public boolean has(String name) {
        return findAndRecordUse(name) != null;
    }

    /// Returns any name of the image whose manifest or index has this digest; empty if no such image exists.
    public Optional<String> nameOf(String digest) {
        return names.entrySet().stream()
                .filter(entry -> entry.getValue().getDigest().equals(digest))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /// Finds an image by name. Counts as a use of the image, which postpones eviction.
    ///
    /// @throws ContainersException FAILED if the image is damaged; the message includes the remedy
    public Optional<StoredImage> find(String name) throws ContainersException {
        return requireIntact(name, findAndRecordUse(name));
    }

    /// Returns the image for a descriptor, or empty for null; throws if the image is damaged.
    private Optional<StoredImage> requireIntact(String name, @Nullable Descriptor target) throws ContainersException {
        if (target == null) {
            return Optional.empty();
        }
        var damage = findDamage(target.getDigest());
        if (damage.isPresent()) {
            throw ContainersException.failure(
                    "image %s is damaged (%s): remove it with \"docker rmi -f %s\", then pull or build it again"
                            .formatted(name, damage.get(), isInternal(name) ? target.getDigest() : name));
        }
        return Optional.of(describe(target.getDigest()));
    }

    /// Finds an image by name like [#find], but treats a damaged image as absent and records no use. For callers
    /// that must also work after an image's removal.
    public Optional<StoredImage> findIntact(String name) throws ContainersException {
        return isDamaged(name) ? Optional.empty() : requireIntact(name, names.get(name));
    }

    /// Returns whether the name belongs to an image whose manifest, configuration or layers cannot be read.
    public boolean isDamaged(String name) throws ContainersException {
        var target = names.get(name);
        return target != null && findDamage(target.getDigest()).isPresent();
    }

    /// Returns the names of all damaged images, by the digest of the manifest or index.
    public Map<String, List<String>> listDamaged() throws ContainersException {
        var damaged = new TreeMap<String, List<String>>();
        for (var image : namesByDigest().entrySet()) {
            if (findDamage(image.getKey()).isPresent()) {
                damaged.put(image.getKey(), image.getValue());
            }
        }
        return damaged;
    }

    /// Returns the reason why an image cannot be read; empty if the image is intact or was removed concurrently.
    private Optional<String> findDamage(String digest) throws ContainersException {
        try {
            var _ = metadata.require(digest);
            return Optional.empty();
        } catch (ContainersException failed) {
            if (failed.reason() == ContainersException.Reason.UNAVAILABLE) {
                throw failed;
            }
            return nameOf(digest).map(_ -> DamagedData.reason(failed));
        }
    }

    /// Returns all images, sorted by digest. An unreadable image is skipped with a warning in the log.
    public List<StoredImage> list() throws ContainersException {
        var images = new ArrayList<StoredImage>();
        for (var image : namesByDigest().entrySet()) {
            try {
                images.add(describe(image.getKey(), image.getValue()));
            } catch (ContainersException damaged) {
                if (damaged.reason() == ContainersException.Reason.UNAVAILABLE) {
                    throw damaged;
                }
                LOG.log(
                        Level.WARNING,
                        () -> "set aside an image names=%s digest=%s reason=%s"
                                .formatted(image.getValue(), image.getKey(), DamagedData.reason(damaged)));
            }
        }
        return List.copyOf(images);
    }

    /// Adds a name to an image for the user, which exempts the image from eviction. Any other image with that name
    /// loses the name.
    public void tag(String name, String otherName) throws ContainersException {
        var target = requireDescriptor(name);
        cached.untrack(target.getDigest());
        assignName(otherName, target);
    }

    /// Adds a name to an image for the daemon's internal use. Unlike [#tag], leaves an automatically pulled image
    /// evictable.
    public void alias(String name, String otherName) throws ContainersException {
        assignName(otherName, requireDescriptor(name));
    }

    /// Resolves an image name to the manifest or index, and records a use; throws if the name is unknown.
    private Descriptor requireDescriptor(String name) throws ContainersException {
        var target = findAndRecordUse(name);
        if (target == null) {
            throw noSuchImage(name);
        }
        return target;
    }

    /// Removes an image name. Removing the last name also deletes the blobs and layers that nothing else uses.
    ///
    /// @throws ContainersException if the name does not exist
    public void remove(String name) throws ContainersException {
        var target = names.remove(name);
        if (target == null) {
            throw noSuchImage(name);
        }
        if (nameOf(target.getDigest()).isEmpty()) {
            cached.untrack(target.getDigest());
        }
        var request =
                DeleteImageRequest.newBuilder().setName(name).setSync(true).build();
        Containerd.callIgnoringMissing(() -> containerd.images().delete(request));
        metadata.retain(namesByDigest().keySet());
    }

    /// Returns a blob's size in bytes; empty if the blob is missing or incomplete.
    public Optional<Long> size(String digest) throws ContainersException {
        try {
            return Optional.of(sizeOf(digest));
        } catch (ContainersException refused) {
            if (refused.reason() == ContainersException.Reason.MISSING) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Opens a blob for reading from a byte offset.
    ///
    /// Reads containerd's file directly, because streaming over gRPC would dominate the CPU time of both
    /// processes. An open file stays complete even if the blob is deleted.
    public InputStream open(String digest, long offset) throws IOException {
        if (DIGEST.matcher(digest).matches()) {
            try {
                var file = new FileInputStream(
                        blobs.resolve(digest.replace(':', '/')).toFile());
                file.skipNBytes(offset);
                return file;
            } catch (FileNotFoundException _) {
                // containerd reports the reason below.
            }
        }
        var request = ReadContentRequest.newBuilder()
                .setDigest(digest)
                .setOffset(offset)
                .build();
        return new BlobInput(containerd.contentStreams().read(request));
    }

    /// Detects a blob's compression from the magic number, because media types are sometimes wrong.
    public Compression compression(String digest) throws ContainersException {
        try (var in = open(digest, 0)) {
            return Compression.of(in.readNBytes(Compression.MAGIC_BYTES_MAX));
        } catch (ContainersException refused) {
            throw refused;
        } catch (IOException impossible) {
            throw new IllegalStateException("reading a blob failed, but not in containerd", impossible);
        }
    }

    /// Reads a small blob, such as a manifest or configuration, into memory.
    ///
    /// @throws ContainersException if the blob is missing or exceeds 4 MiB
    public byte[] readAll(String digest) throws ContainersException {
        byte[] document;
        try (var in = open(digest, 0)) {
            document = in.readNBytes(ImageDocuments.LARGEST_BYTES + 1);
        } catch (ContainersException refused) {
            throw refused;
        } catch (IOException failed) {
            throw ContainersException.failure("cannot read blob %s: %s".formatted(digest, failed.getMessage()));
        }
        if (document.length > ImageDocuments.LARGEST_BYTES) {
            throw ContainersException.invalid("the image's document %s is larger than 4 MiB".formatted(digest));
        }
        return document;
    }

    /// Returns a blob's size in bytes; throws if the blob is missing.
    long sizeOf(String digest) throws ContainersException {
        var request = InfoRequest.newBuilder().setDigest(digest).build();
        return Containerd.call(
                () -> containerd.content().info(request).getInfo().getSize());
    }

    /// Returns whether containerd has an unpacked layer with this ChainID.
    boolean hasSnapshot(String name) throws ContainersException {
        var request = StatSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(name)
                .build();
        try {
            var _ = Containerd.call(() -> containerd.snapshots().stat(request));
            return true;
        } catch (ContainersException refused) {
            if (refused.reason() == ContainersException.Reason.MISSING) {
                return false;
            }
            throw refused;
        }
    }

    /// Points an image name at a manifest or index, creating or updating containerd's record.
    void assignName(String name, Descriptor target) throws ContainersException {
        var before = names.get(name);
        if (before != null && !before.getDigest().equals(target.getDigest()) && isLastName(name, before)) {
            // As in Docker, an image that loses its last name remains, as `<none>`, because containers may use it.
            assignName(UNNAMED + UUID.randomUUID(), before);
        }
        var image = Image.newBuilder().setName(name).setTarget(target).build();
        var create = CreateImageRequest.newBuilder().setImage(image).build();
        try {
            var _ = Containerd.call(() -> containerd.images().create(create));
        } catch (ContainersException refused) {
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
            var update = UpdateImageRequest.newBuilder().setImage(image);
            update.getUpdateMaskBuilder().addPaths("target");
            var _ = Containerd.call(() -> containerd.images().update(update.build()));
        }
        names.put(name, target);
    }

    /// Returns the image whose manifest or index has this digest, regardless of names.
    ///
    /// @throws ContainersException if the image no longer exists
    public StoredImage describe(String digest) throws ContainersException {
        return describe(digest, namesByDigest().getOrDefault(digest, List.of()));
    }

    /// Returns the stack for which the image with this digest was built; empty for other and unreadable images.
    public String stackOf(String digest) {
        try {
            return metadata.require(digest).configuration().labels().getOrDefault(StackImageNames.STACK_LABEL, "");
        } catch (ContainersException _) {
            return "";
        }
    }

    /// Returns [StoredImage#isSubstitute] of the image with this digest; false if the image is gone or unreadable.
    public boolean isSubstitute(String digest) {
        try {
            // Few images have a single step, and finding an image's names reads all names.
            return metadata.require(digest).configuration().steps() == 1
                    && describe(digest).isSubstitute();
        } catch (ContainersException _) {
            return false;
        }
    }

    /// Combines an image's cached metadata with the given names.
    private StoredImage describe(String digest, List<String> imageNames) throws ContainersException {
        var known = metadata.require(digest);
        return new StoredImage(imageNames, digest, known.layers(), known.created(), known.configuration());
    }

    /// Returns whether a user-visible name is the image's only name, apart from the names of the build cache.
    private boolean isLastName(String name, Descriptor target) {
        return !isInternal(name)
                && namesByDigest().getOrDefault(target.getDigest(), List.of()).stream()
                        .allMatch(other -> other.equals(name) || other.startsWith(BUILD_STEP));
    }

    /// Reads a small blob, and verifies the content against a SHA-256 digest.
    byte[] readChecked(String digest) throws ContainersException {
        var document = readAll(digest);
        if (digest.startsWith("sha256:") && !digest.equals(ImageDocuments.digest(document))) {
            throw ContainersException.failure("blob %s does not match its digest".formatted(digest));
        }
        return document;
    }

    /// Groups all image names by the digest of the manifest or index.
    private Map<String, List<String>> namesByDigest() {
        var byDigest = new TreeMap<String, List<String>>();
        new TreeMap<>(names)
                .forEach((name, target) -> byDigest.computeIfAbsent(target.getDigest(), _ -> new ArrayList<>())
                        .add(name));
        return byDigest;
    }

    private static ContainersException noSuchImage(String name) {
        return ContainersException.missing("No such image: " + name);
    }
}
