package io.panal.images.registry;

import io.panal.api.model.ImageBudget;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/// Stores a registry's repositories on disk.
///
/// [RegistryContent] is stored by digest, once for all repositories. `repositories/NAME/` contains link files:
/// `_blobs` and `_manifests` by digest, `_tags` by name, `_referrers` by subject. `uploads/` and `drafts/` contain
/// incomplete files. Segments of repository names never begin with an underscore, and therefore cannot collide
/// with the link directories.
final class RegistryStorage {
    /// The idle time after which startup or garbage collection deletes an incomplete blob upload.
    private static final Duration UPLOAD_AGE_MAX = Duration.ofDays(7);

    /// The registry's data directory, with `repositories`, `uploads` and `drafts`.
    private final Path root;
    /// The blobs and manifests by digest, shared by all repositories.
    private final RegistryContent content;
    /// The blob uploads that are not complete yet.
    private final Uploads uploads;
    /// Keeps a blob or manifest from being deleted while being added to a repository. Adding takes the read lock,
    /// and deleting takes the write lock.
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private RegistryStorage(Path root, RegistryContent content) {
        this.root = root;
        this.content = content;
        this.uploads = new Uploads(root.resolve("uploads"));
    }

    /// Opens or creates a registry's directory, and deletes leftover temporary files. Uploads younger than a week
    /// can be resumed.
    static RegistryStorage open(Path root, RegistryContent content) throws IOException {
        FileTrees.delete(root.resolve("drafts"));
        for (String part : List.of("drafts", "uploads", "repositories")) {
            Files.createDirectories(root.resolve(part));
        }
        RegistryStorage storage = new RegistryStorage(root, content);
        storage.uploads.dropOlderThan(Instant.now().minus(UPLOAD_AGE_MAX));
        return storage;
    }

    /// Returns the store of incomplete blob uploads.
    Uploads uploads() {
        return uploads;
    }

    /// Returns the file that holds a blob of the repository.
    ///
    /// @throws RegistryFailure 404 if the repository has no such blob
    Path blob(String repository, Digest digest) throws RegistryFailure {
        Path file = content.file(digest);
        if (!Files.exists(blobLink(repository, digest)) || !Files.exists(file)) {
            throw new RegistryFailure(RegistryFailure.Code.BLOB_UNKNOWN, digest.toString());
        }
        return file;
    }

    /// Links a blob of the repository `from` into another repository, without copying.
    ///
    /// @return false if `from` does not have the blob
    boolean mount(String repository, String from, Digest digest) throws IOException {
        try (var _ = HeldLock.lock(lock.readLock())) {
            if (!Files.exists(blobLink(from, digest)) || !Files.exists(content.file(digest))) {
                return false;
            }
            writeLinkFile(blobLink(repository, digest), "");
            return true;
        }
    }

    /// Turns a finished upload into a blob of the repository.
    ///
    /// @throws RegistryFailure if the content does not match the digest; the upload is then deleted
    void commit(String repository, String upload, Digest digest) throws IOException, RegistryFailure {
        uploads.finish(upload, digest, draft -> {
            try (var _ = HeldLock.lock(lock.readLock())) {
                content.store(draft, digest);
                writeLinkFile(blobLink(repository, digest), "");
            }
        });
    }

    /// Removes a blob from the repository, and deletes the content if no other repository links the blob.
    void deleteBlob(String repository, Digest digest) throws IOException, RegistryFailure {
        blob(repository, digest);
        unlinkBlob(repository, digest);
    }

    /// Removes a blob from a repository, and deletes the content if no repository uses the blob any more.
    private void unlinkBlob(String repository, Digest digest) throws IOException {
        try (var _ = HeldLock.lock(lock.writeLock())) {
            Files.deleteIfExists(blobLink(repository, digest));
            dropIfUnlinked(digest);
        }
    }

    /// Reads a repository's manifest by tag or digest.
    ///
    /// @throws RegistryFailure 404 if the manifest is unknown, 400 for an invalid digest
    Manifest manifest(String repository, String selector) throws IOException, RegistryFailure {
        Digest digest = resolve(repository, selector);
        Path file = manifestLink(repository, digest);
        if (!Files.exists(file) || !Files.exists(content.file(digest))) {
            throw manifestNotFound(selector);
        }
        return Manifest.parse(Files.readAllBytes(content.file(digest)), Files.readString(file));
    }

    /// Returns the manifest digest for `selector`, which is a tag of the repository or already a digest.
    private Digest resolve(String repository, String selector) throws IOException, RegistryFailure {
        try {
            if (selector.contains(":")) {
                return Digest.parse(selector);
            }
            Path tag = tags(repository).resolve(selector);
            if (!Reference.isTag(selector) || !Files.exists(tag)) {
                throw manifestNotFound(selector);
            }
            return Digest.parse(Files.readString(tag));
        } catch (InvalidReferenceException wrong) {
            throw new RegistryFailure(RegistryFailure.Code.DIGEST_INVALID, selector);
        }
    }

    /// Creates the 404 error for an unknown tag or manifest digest.
    private static RegistryFailure manifestNotFound(String selector) {
        return new RegistryFailure(RegistryFailure.Code.MANIFEST_UNKNOWN, "unknown tag=" + selector);
    }

    /// Stores a manifest, and sets the tag if `selector` is a tag.
    ///
    /// @throws RegistryFailure if a blob or manifest that the manifest references is missing
    void put(String repository, String selector, Manifest manifest, Digest digest) throws IOException, RegistryFailure {
        try (var _ = HeldLock.lock(lock.readLock())) {
            requireReferencedContent(repository, manifest);
            if (!Files.exists(manifestLink(repository, digest)) || !Files.exists(content.file(digest))) {
                content.store(RegistryFiles.writeTemporary(manifest.bytes().toArray(), drafts()), digest);
            }
            writeLinkFile(
                    manifestLink(repository, digest), manifest.descriptor().mediaType());
            Descriptor subject = manifest.subject().orElse(null);
            if (subject != null) {
                writeLinkFile(referrers(repository, subject.digest()).resolve(fileName(digest)), "");
            }
            if (Reference.isTag(selector)) {
                writeLinkFile(tags(repository).resolve(selector), digest.toString());
            }
        }
    }

    /// Rejects a manifest whose configuration, layers or child manifests are missing from the repository.
    private void requireReferencedContent(String repository, Manifest manifest) throws RegistryFailure {
        List<Path> links = new ArrayList<>();
        switch (manifest) {
            case Manifest.Image image -> {
                links.add(blobLink(repository, image.config().digest()));
                image.layers().stream()
                        .filter(layer -> !layer.isForeign())
                        .forEach(layer -> links.add(blobLink(repository, layer.digest())));
            }
            case Manifest.Index index ->
                index.manifests().forEach(one -> links.add(manifestLink(repository, one.digest())));
        }
        for (Path link : links) {
            if (!Files.exists(link)) {
                throw new RegistryFailure(
                        RegistryFailure.Code.MANIFEST_BLOB_UNKNOWN,
                        link.getFileName().toString().replace('-', ':'));
            }
        }
    }

    /// Removes only the tag if `selector` is a tag. For a digest, removes the manifest and all tags that point to
    /// the manifest.
    void deleteManifest(String repository, String selector) throws IOException, RegistryFailure {
        Manifest manifest = manifest(repository, selector);
        try (var _ = HeldLock.lock(lock.writeLock())) {
            if (Reference.isTag(selector)) {
                Files.deleteIfExists(tags(repository).resolve(selector));
                return;
            }
            Digest digest = resolve(repository, selector);
            for (String tag : RegistryFiles.listNames(tags(repository))) {
                if (Files.readString(tags(repository).resolve(tag)).equals(selector)) {
                    Files.deleteIfExists(tags(repository).resolve(tag));
                }
            }
            Files.deleteIfExists(manifestLink(repository, digest));
            Descriptor subject = manifest.subject().orElse(null);
            if (subject != null) {
                Files.deleteIfExists(referrers(repository, subject.digest()).resolve(fileName(digest)));
            }
            dropIfUnlinked(digest);
        }
    }

    /// Returns the sorted tags of a repository.
    ///
    /// @throws RegistryFailure 404 if the repository does not exist
    List<String> listTags(String repository) throws IOException, RegistryFailure {
        if (!Files.isDirectory(manifests(repository))) {
            throw new RegistryFailure(RegistryFailure.Code.NAME_UNKNOWN, repository);
        }
        return RegistryFiles.listNames(tags(repository));
    }

    /// Returns the sorted names of all repositories that have a manifest.
    List<String> listRepositories() throws IOException {
        return repositoriesWith("/_manifests/");
    }

    /// Returns the sorted names of the repositories that have a file in the link directory `links`, such as
    /// `/_blobs/`.
    private List<String> repositoriesWith(String links) throws IOException {
        Path all = root.resolve("repositories");
        try (Stream<Path> files = Files.walk(all)) {
            return files.map(file -> all.relativize(file).toString())
                    .filter(file -> file.contains(links))
                    .map(file -> file.substring(0, file.indexOf(links)))
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /// Returns the manifests that are attached to the manifest `subject` (OCI referrers).
    List<Manifest> listReferrers(String repository, Digest subject) throws IOException, RegistryFailure {
        List<Manifest> found = new ArrayList<>();
        for (String name : RegistryFiles.listNames(referrers(repository, subject))) {
            found.add(manifest(repository, name.replace('-', ':')));
        }
        return found;
    }

    /// A manifest of a repository, with the facts that garbage collection needs.
    ///
    /// @param isReferenced whether the manifest is tagged, is listed in an index, or is attached to another stored
    ///     manifest
    private record StoredManifest(Manifest manifest, Digest digest, boolean isReferenced, Instant pushedAt) {
        /// Returns an image's configuration and layers; nothing for an index.
        Stream<Descriptor> blobs() {
            return manifest instanceof Manifest.Image image
                    ? Stream.concat(Stream.of(image.config()), image.layers().stream())
                    : Stream.empty();
        }
    }

    /// Reads all manifests of a repository for garbage collection, each with the push time and whether still
    /// referenced.
    private List<StoredManifest> listStoredManifests(String repository) throws IOException {
        Set<String> held = new HashSet<>();
        for (String tag : RegistryFiles.listNames(tags(repository))) {
            held.add(Files.readString(tags(repository).resolve(tag)));
        }
        Map<Digest, Manifest> all = new HashMap<>();
        for (String name : RegistryFiles.listNames(manifests(repository))) {
            try {
                all.put(digest(name), manifest(repository, name.replace('-', ':')));
            } catch (RegistryFailure lost) {
                throw new IOException("the manifest %s of %s is missing".formatted(name, repository), lost);
            }
        }
        all.forEach((digest, manifest) -> {
            if (manifest instanceof Manifest.Index index) {
                index.manifests().forEach(part -> held.add(part.digest().toString()));
            }
            if (manifest.subject()
                    .filter(subject -> all.containsKey(subject.digest()))
                    .isPresent()) {
                held.add(digest.toString());
            }
        });
        List<StoredManifest> entries = new ArrayList<>();
        for (var one : all.entrySet()) {
            Instant pushedAt = Files.getLastModifiedTime(manifestLink(repository, one.getKey()))
                    .toInstant();
            entries.add(new StoredManifest(
                    one.getValue(), one.getKey(), held.contains(one.getKey().toString()), pushedAt));
        }
        return entries;
    }

    /// Parses a file name of the form `sha256-HEX` as a digest.
    private static Digest digest(String fileName) throws IOException {
        try {
            return Digest.parse(fileName.replace('-', ':'));
        } catch (InvalidReferenceException stray) {
            throw new IOException("the registry has a file that is no digest: " + fileName, stray);
        }
    }

    /// Lists every manifest of every repository with the sizes of the blobs, for garbage collection.
    List<ImageBudget.Image> images() throws IOException {
        List<ImageBudget.Image> images = new ArrayList<>();
        for (String repository : listRepositories()) {
            for (StoredManifest entry : listStoredManifests(repository)) {
                Map<String, Long> parts = new HashMap<>();
                entry.blobs().forEach(blob -> parts.put(blob.digest().toString(), blob.size()));
                images.add(new ImageBudget.Image(
                        entry.digest().toString(), !entry.isReferenced(), entry.pushedAt(), parts));
            }
        }
        return images;
    }

    /// Deletes the unreferenced manifests among `digests`, all blobs without a manifest, and old uploads. No push
    /// may be in progress.
    ///
    /// @return the digests of the deleted manifests
    List<String> collect(Set<String> digests) throws IOException {
        uploads.dropOlderThan(Instant.now().minus(UPLOAD_AGE_MAX));
        List<String> deleted = new ArrayList<>();
        for (String repository : repositoriesWith("/_blobs/")) {
            Set<String> used = new HashSet<>();
            try {
                for (StoredManifest entry : listStoredManifests(repository)) {
                    if (!entry.isReferenced() && digests.contains(entry.digest().toString())) {
                        deleteManifest(repository, entry.digest().toString());
                        deleted.add(entry.digest().toString());
                    } else {
                        entry.blobs().forEach(blob -> used.add(fileName(blob.digest())));
                    }
                }
                for (String name :
                        RegistryFiles.listNames(repository(repository).resolve("_blobs"))) {
                    if (!used.contains(name)) {
                        unlinkBlob(repository, digest(name));
                    }
                }
            } catch (RegistryFailure lost) {
                throw new IOException("a manifest of %s is missing".formatted(repository), lost);
            }
        }
        return deleted;
    }

    /// Deletes the content of `digest` unless a repository still links the content.
    private void dropIfUnlinked(Digest digest) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("repositories"))) {
            boolean isLinked = files.anyMatch(file ->
                    file.endsWith("_blobs/" + fileName(digest)) || file.endsWith("_manifests/" + fileName(digest)));
            if (!isLinked) {
                content.drop(digest);
            }
        }
    }

    /// Durably writes the small file that records a tag, blob or manifest in a repository, unless unchanged.
    private void writeLinkFile(Path link, String content) throws IOException {
        if (!Files.exists(link) || !Files.readString(link).equals(content)) {
            RegistryFiles.write(link, content.getBytes(StandardCharsets.UTF_8), drafts());
        }
    }

    /// Returns the directory for temporary files that await an atomic rename.
    private Path drafts() {
        return root.resolve("drafts");
    }

    /// Returns the directory with a repository's tags and content references.
    private Path repository(String name) {
        return root.resolve("repositories").resolve(name);
    }

    /// Returns the marker file whose existence makes a blob part of the repository.
    private Path blobLink(String repository, Digest digest) {
        return repository(repository).resolve("_blobs").resolve(fileName(digest));
    }

    /// Returns the directory with a marker file for each manifest of the repository.
    private Path manifests(String repository) {
        return repository(repository).resolve("_manifests");
    }

    /// Returns the file that makes a manifest part of the repository, and holds the media type.
    private Path manifestLink(String repository, Digest digest) {
        return manifests(repository).resolve(fileName(digest));
    }

    /// Returns the directory with a file for each tag, which holds the manifest's digest.
    private Path tags(String repository) {
        return repository(repository).resolve("_tags");
    }

    /// Returns the directory that lists the manifests attached to `subject` (OCI referrers).
    private Path referrers(String repository, Digest subject) {
        return repository(repository).resolve("_referrers").resolve(fileName(subject));
    }

    /// Returns a digest in the form used for file names: `sha256-HEX`.
    private static String fileName(Digest digest) {
        return digest.algorithm() + "-" + digest.hex();
    }

    /// Records that a mirror has fetched this manifest for a tag, in contrast to a user who has pushed it.
    void markFetched(String repository, String tag, Digest manifest) throws IOException {
        writeLinkFile(fetchedLink(repository, tag), manifest.toString());
    }

    /// Returns whether [#markFetched] was last called with this manifest for the tag.
    boolean isFetched(String repository, String tag, Digest manifest) throws IOException {
        Path link = fetchedLink(repository, tag);
        return Files.exists(link) && Files.readString(link).equals(manifest.toString());
    }

    private Path fetchedLink(String repository, String tag) {
        return repository(repository).resolve("_fetched").resolve(tag);
    }
}
